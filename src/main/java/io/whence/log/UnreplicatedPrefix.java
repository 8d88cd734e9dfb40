package io.whence.log;

import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;

/**
 * The range {@code [startOffset, endOffset)} of the oldest offsets in the leader's log, which this
 * server has not replicated. The local replica begins at {@code endOffset}. Immutable.
 *
 * @param source the source name, for error messages
 * @param timestampBoundMs an exclusive upper bound on the timestamps in the range; {@link
 *     Long#MAX_VALUE} if no bound is known
 */
public record UnreplicatedPrefix(
    String source, long startOffset, long endOffset, long timestampBoundMs) {
  public UnreplicatedPrefix {
    if (startOffset >= endOffset) {
      throw new IllegalArgumentException("empty range [" + startOffset + ", " + endOffset + ")");
    }
  }

  /** Returns whether the range may contain a record at or after a time. */
  public boolean mayContainAtOrAfter(long timestampMs) {
    return timestampMs < timestampBoundMs || timestampBoundMs == Long.MAX_VALUE;
  }

  WhenceException toException() {
    return WhenceException.of(
        ErrorReason.NOT_FOLLOWED,
        "the result may be in offsets ["
            + startOffset
            + ", "
            + endOffset
            + "), which this server has not replicated. To backfill them, set whence.kafka."
            + source
            + ".start to an earlier time and restart the server. If the topic is indexed on demand,"
            + " query the earlier time instead. The index-retention setting limits the backfill,"
            + " and 'whence describe' shows its progress",
        "first_offset",
        endOffset);
  }
}
