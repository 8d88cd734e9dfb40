package io.whence.log;

import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;

/**
 * The beginning of a log of which a copy has nothing: the log elsewhere has records there. Thread
 * safety: immutable.
 *
 * @param source the source name, for error messages
 * @param startOffset where the log begins, inclusive
 * @param endOffset where the copy begins, exclusive end of this; above the start
 * @param belowMs no record of it has a timestamp at or after this, in epoch milliseconds; the
 *     largest long where that is not known
 */
public record UnfollowedHead(String source, long startOffset, long endOffset, long belowMs) {
  /** Rejects one without offsets. */
  public UnfollowedHead {
    if (startOffset >= endOffset) {
      throw new IllegalArgumentException("empty range [" + startOffset + ", " + endOffset + ")");
    }
  }

  /** Returns whether it may have a record at or after a time, for all that is known. */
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
