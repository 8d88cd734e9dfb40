package io.whence.model;

import org.jspecify.annotations.Nullable;

/**
 * The result of looking up a {@link Position} in one partition. A record is <i>visible</i> if a
 * consumer with the requested isolation level would receive it.
 *
 * @param offset the resolved offset; meaningful only if the outcome is {@code FOUND}
 * @param record the record at the offset or the first visible one after it; null if there is no
 *     such record or if the position is {@link Position.Latest}
 * @param boundaryOffset the lowest offset such that no visible record at or after it has a
 *     timestamp before the target. It is set for every outcome of a {@link Position.AllAfter}
 *     lookup, and is 0 for other positions.
 * @param bounds the log bounds at the time of the lookup
 * @param affectedByDeletion whether deleted records below the log start could have changed the
 *     result
 */
public record Resolution(
    Outcome outcome,
    long offset,
    @Nullable RecordStamp record,
    long boundaryOffset,
    LogBounds bounds,
    boolean affectedByDeletion,
    Origin origin) {}
