package io.whence.remote;

import io.whence.model.RecordStamp;
import org.jspecify.annotations.Nullable;

/**
 * Summarizes the visible records from a committed offset up to {@code endOffset}. Immutable.
 *
 * @param first null if the range has no visible record
 * @param maxTimestampMs negative if no record has a timestamp
 */
record UnreadPrefix(
    @Nullable RecordStamp first, long endOffset, long recordCount, long maxTimestampMs) {

  static UnreadPrefix empty(long endOffset) {
    return new UnreadPrefix(null, endOffset, 0, -1);
  }

  static UnreadPrefix of(RecordStamp first) {
    return new UnreadPrefix(first, first.offset() + 1, 1, first.timestampMs());
  }

  /** Appends the progress of a scan that started at {@link #endOffset}. */
  UnreadPrefix with(Scan scan) {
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
  UnreadPrefix below(long limit) {
    if (endOffset <= limit) {
      return this;
    }
    return first != null && first.offset() < limit ? of(first) : empty(limit);
  }
}
