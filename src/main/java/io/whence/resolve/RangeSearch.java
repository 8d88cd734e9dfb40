package io.whence.resolve;

import io.whence.model.LogBounds;
import io.whence.model.OffsetRange;
import io.whence.model.Origin;
import io.whence.model.RecordStamp;
import io.whence.model.TimeWindow;
import java.util.Optional;

/**
 * The basic search operations used by time window and offset lookups. They consider only
 * <i>visible</i> records, which a consumer at the requested isolation level can read. The searches
 * silently skip corrupt or unindexed ranges, so the caller must call {@link #requireReadable} for
 * the offsets that its result depends on. Each instance serves one lookup.
 */
interface RangeSearch {
  LogBounds bounds();

  /** Returns where the results come from, such as the in-memory index or a broker. */
  Origin origin();

  /**
   * Throws if {@code [startOffset, endOffset)} may contain an unreadable or unindexed record with a
   * timestamp at or after {@code fromMs}.
   */
  void requireReadable(long startOffset, long endOffset, long fromMs);

  default void requireReadable(long startOffset, long endOffset) {
    requireReadable(startOffset, endOffset, Long.MIN_VALUE);
  }

  default void requireAllReadable() {
    requireReadable(bounds().logStartOffset(), bounds().endOffset());
  }

  /** Finds the first record at or above an offset, with or without a timestamp. */
  Optional<RecordStamp> firstFrom(long startOffset);

  /** Returns whether a deleted record may have had a timestamp at or after the given one. */
  boolean mayHaveDeletedAtOrAfter(long timestampMs);

  /** Returns whether any record has a timestamp at or after the given non-negative timestamp. */
  boolean hasRecordAtOrAfter(long timestampMs);

  boolean hasRecords(boolean timestampedOnly);

  Optional<RecordStamp> firstIn(TimeWindow window);

  Optional<RecordStamp> lastIn(TimeWindow window);

  /**
   * Counts the records in {@code range}, and how many of them have a timestamp outside the window.
   * The range must start at the window's first record and end just after its last record.
   */
  WindowCounter count(OffsetRange range, TimeWindow window);

  /**
   * Returns whether any record has a timestamp before the window. Call this method only for a
   * window that contains no records.
   */
  boolean hasRecordBefore(TimeWindow window);
}
