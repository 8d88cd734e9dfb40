package io.whence.log;

import io.whence.log.index.TimestampHealth;

/**
 * Describes a segment for operators.
 *
 * @param nextOffset the offset after its last record
 * @param sizeBytes the size of its .log file
 * @param preloaded whether its timeline (the segment's exact timestamp index) is in memory
 * @param timelineBytes the memory size of its timeline, even if it is not loaded
 */
public record SegmentInfo(
    long baseOffset,
    long nextOffset,
    long sizeBytes,
    TimestampHealth timestamps,
    boolean active,
    boolean preloaded,
    long timelineBytes) {}
