package io.whence.model;

import org.jspecify.annotations.Nullable;

/**
 * The record at an offset, or the next one after it.
 *
 * @param outcome {@code FOUND}, {@code NO_TIMESTAMP} (the record exists but has no timestamp),
 *     {@code AFTER_END} or {@code EMPTY}
 * @param exact whether the record is at exactly the requested offset
 * @param record null unless {@code FOUND} or {@code NO_TIMESTAMP}
 * @param bounds the log bounds at the time of the lookup
 * @param startCut whether the requested offset is below the log start
 */
public record OffsetResolution(
    Outcome outcome,
    boolean exact,
    @Nullable RecordStamp record,
    LogBounds bounds,
    boolean startCut,
    Origin origin) {}
