package io.whence.log.segment;

import io.whence.log.file.Damage;
import java.util.List;

/**
 * What was found in the directory of a partition.
 *
 * @param segments the segments, by base offset; at least one
 * @param damages what can't be read, by offset
 * @param logStartOffset the earliest offset that a client may read, inclusive
 */
public record LoadedSegments(
    List<LogSegment> segments, List<Damage> damages, long logStartOffset) {}
