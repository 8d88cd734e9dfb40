package io.whence.model;

import org.jspecify.annotations.Nullable;

/**
 * The offset that a position resolves to in one partition.
 *
 * @param offset meaningful only when {@code FOUND}
 * @param record the record at the offset or the first visible one after it; null if there is none
 *     and for {@link Position.Latest}
 * @param boundaryOffset for {@link Position.AllAfter}, regardless of the outcome: the lowest offset
 *     from which no visible record is before the target; 0 for other positions
 * @param bounds the log bounds at the time of the lookup
 * @param startCut whether deleted records below the log start could have changed the result
 */
public record Resolution(
    Outcome outcome,
    long offset,
    @Nullable RecordStamp record,
    long boundaryOffset,
    LogBounds bounds,
    boolean startCut,
    Origin origin) {}
