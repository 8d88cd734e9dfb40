package io.whence.remote;

import io.whence.model.RecordStamp;
import org.jspecify.annotations.Nullable;

/**
 * Summarizes the first part of a consumer group's backlog: the records from the group's committed
 * offset up to {@code endOffset}. Only records that a consumer would receive are included.
 * Immutable.
 *
 * @param first the first record in the range, or null if there is none
 * @param maxTimestampMs the largest timestamp in the range, or a negative value if no record has a
 *     timestamp
 */
record UnreadPrefix(
    @Nullable RecordStamp first, long endOffset, long recordCount, long maxTimestampMs) {

  static UnreadPrefix empty(long endOffset) {
    return new UnreadPrefix(null, endOffset, 0, -1);
  }

  static UnreadPrefix of(RecordStamp first) {
    return new UnreadPrefix(first, first.offset() + 1, 1, first.timestampMs());
  }

  /** Returns this summary extended by the records of a scan that started at {@link #endOffset}. */
  UnreadPrefix extendedBy(Scan scan) {
    return new UnreadPrefix(
        first,
        scan.position(),
        recordCount + scan.summary().times().recordCount(),
        Math.max(maxTimestampMs, scan.summary().maxMs()));
  }

  /**
   * Returns a summary that covers only offsets below {@code limit}. If this summary extends
   * further, at most its first record is kept.
   */
  UnreadPrefix truncatedTo(long limit) {
    if (endOffset <= limit) {
      return this;
    }
    return first != null && first.offset() < limit ? of(first) : empty(limit);
  }
}
