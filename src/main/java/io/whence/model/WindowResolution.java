package io.whence.model;

import org.jspecify.annotations.Nullable;

/**
 * The offsets that hold the records of a time window in one partition.
 *
 * @param range the smallest range that holds every visible record of the window; null unless {@code
 *     FOUND}
 * @param recordCount the number of visible records in the range
 * @param outsideCount how many of those have a timestamp outside the window
 * @param firstRecord the first record of the range; null unless {@code FOUND}
 * @param lastRecord the last record of the range; null unless {@code FOUND}
 * @param bounds the log bounds at the time of the lookup
 * @param startCut whether deleted records below the log start could have been in the window
 */
public record WindowResolution(
    Outcome outcome,
    @Nullable OffsetRange range,
    long recordCount,
    long outsideCount,
    @Nullable RecordStamp firstRecord,
    @Nullable RecordStamp lastRecord,
    LogBounds bounds,
    boolean startCut,
    Origin origin) {}
