package io.whence.model;

import org.jspecify.annotations.Nullable;

/**
 * The offsets that contain the records of a time window in one partition.
 *
 * @param range the smallest range that contains every visible record in the window; null unless
 *     {@code FOUND}
 * @param recordCount the number of visible records in the range
 * @param outsideCount the number of records in the range whose timestamp is outside the window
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
