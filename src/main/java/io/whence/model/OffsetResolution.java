package io.whence.model;

import org.jspecify.annotations.Nullable;

/**
 * The result of a lookup by offset: the record at that offset or, if there is none, the next
 * record.
 *
 * @param outcome {@code FOUND}, {@code NO_TIMESTAMP} (the record exists but has no timestamp),
 *     {@code AFTER_END} or {@code EMPTY}
 * @param exact whether the record is at exactly the requested offset
 * @param record null unless the outcome is {@code FOUND} or {@code NO_TIMESTAMP}
 * @param bounds the log bounds at the time of the lookup
 * @param belowLogStart whether the requested offset is below the log start offset
 */
public record OffsetResolution(
    Outcome outcome,
    boolean exact,
    @Nullable RecordStamp record,
    LogBounds bounds,
    boolean belowLogStart,
    Origin origin) {}
