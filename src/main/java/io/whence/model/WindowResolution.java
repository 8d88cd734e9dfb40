package io.whence.model;

import org.jspecify.annotations.Nullable;

/**
 * The result of looking up a time window in one partition: the offset range that contains the
 * records of the window. A record is <i>visible</i> if a consumer with the requested isolation
 * level would receive it.
 *
 * @param range the smallest range that contains every visible record in the window; null unless the
 *     outcome is {@code FOUND}
 * @param recordCount the number of visible records in the range
 * @param outsideCount the number of records in the range whose timestamp is outside the window
 * @param firstRecord the first record of the range; null unless the outcome is {@code FOUND}
 * @param lastRecord the last record of the range; null unless the outcome is {@code FOUND}
 * @param bounds the log bounds at the time of the lookup
 * @param affectedByDeletion whether deleted records below the log start could have been in the
 *     window
 * @param origin where the result came from, such as the in-memory index or a broker
 */
public record WindowResolution(
    Outcome outcome,
    @Nullable OffsetRange range,
    long recordCount,
    long outsideCount,
    @Nullable RecordStamp firstRecord,
    @Nullable RecordStamp lastRecord,
    LogBounds bounds,
    boolean affectedByDeletion,
    Origin origin) {}
