package io.whence.model;

import org.jspecify.annotations.Nullable;

/**
 * The offset that a position resolves to in one partition.
 *
 * @param offset meaningful only when {@code FOUND}
 * @param record the record at the offset or the first visible one after it; null if there is none
 *     and for {@link Position.Latest}
 * @param boundaryOffset the lowest offset from which no visible record has a timestamp before the
 *     target. It is set for every outcome of a {@link Position.AllAfter} lookup, and is 0 for other
 *     positions.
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
