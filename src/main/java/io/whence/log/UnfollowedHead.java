package io.whence.log;

import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;

/**
 * The leader's offsets {@code [startOffset, endOffset)} that precede a partial replica. They are
 * the oldest part, or head, of the leader's log, and this server has not replicated them. Thread
 * safety: immutable.
 *
 * @param source the source name, for error messages
 * @param belowMs all timestamps in the range are below this; {@link Long#MAX_VALUE} if no bound is
 *     known
 */
public record UnfollowedHead(String source, long startOffset, long endOffset, long belowMs) {
  public UnfollowedHead {
    if (startOffset >= endOffset) {
      throw new IllegalArgumentException("empty range [" + startOffset + ", " + endOffset + ")");
    }
  }

  /** Returns whether the range may contain a record at or after a time. */
  public boolean mayHave(long timestampMs) {
    return timestampMs < belowMs || belowMs == Long.MAX_VALUE;
  }

  WhenceException asFailure() {
    return WhenceException.of(
        ErrorReason.NOT_FOLLOWED,
        "the result may be in offsets ["
            + startOffset
            + ", "
            + endOffset
            + "), which this server does not follow. To backfill them, set whence.kafka."
            + source
            + ".start earlier and restart, or with on-demand, query that time. index-retention limits"
            + " the backfill, and whence describe shows its progress",
        "first_offset",
        endOffset);
  }
}
