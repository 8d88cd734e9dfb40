package io.whence.resolve;

import io.whence.model.LogBounds;
import io.whence.model.OffsetRange;
import io.whence.model.Origin;
import io.whence.model.RecordStamp;
import io.whence.model.TimeWindow;
import java.util.Optional;

/**
 * The primitive searches over visible records that window and offset lookups use. The searches skip
 * unreadable ranges, so the caller must call {@link #requireReadable} for the offsets that its
 * result depends on. Each instance serves one lookup.
 */
interface RangeSearch {
  LogBounds bounds();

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

  /** Returns whether the record at an offset is known to be the first visible record. */
  boolean isFirst(long offset);

  /** Returns whether any record has a timestamp at or after the given non-negative timestamp. */
  boolean hasRecordAtOrAfter(long timestampMs);

  boolean hasRecords(boolean timedOnly);

  Optional<RecordStamp> firstIn(TimeWindow window);

  Optional<RecordStamp> lastIn(TimeWindow window);

  /**
   * Counts the records in {@code range}, which must extend from the window's first record through
   * its last.
   */
  WindowCounter count(OffsetRange range, TimeWindow window);

  /**
   * Returns whether any record has a timestamp before the window. The window must contain no
   * records.
   */
  boolean hasRecordBefore(TimeWindow window);
}
