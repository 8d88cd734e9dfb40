package io.whence.log;

import io.whence.log.index.TimestampHealth;

/**
 * Describes a segment for operators.
 *
 * @param nextOffset the offset after its last record
 * @param sizeBytes the size of its .log file
 * @param timestamps statistics about its record timestamps, such as their minimum and maximum
 * @param preloaded whether its timeline (the index that maps the segment's timestamps to offsets)
 *     is loaded in memory
 * @param timelineBytes the memory that the timeline needs, whether or not it is currently loaded
 */
public record SegmentInfo(
    long baseOffset,
    long nextOffset,
    long sizeBytes,
    TimestampHealth timestamps,
    boolean active,
    boolean preloaded,
    long timelineBytes) {}
