package io.whence.resolve;

import io.whence.model.LogBounds;
import io.whence.model.OffsetRange;
import io.whence.model.Origin;
import io.whence.model.RecordStamp;
import io.whence.model.TimeWindow;
import java.util.Optional;

/**
 * The searches over visible records from which window and offset lookups are built. They skip
 * unreadable ranges, so the caller states which offsets its result depends on. An instance serves
 * one lookup.
 */
interface RangeSearch {
  LogBounds bounds();

  Origin origin();

  /**
   * Fails if {@code [startOffset, endOffset)} may have an unknown record at or after {@code
   * fromMs}.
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

  /** Returns whether it is certain that no visible record precedes the one at an offset. */
  boolean isFirst(long offset);

  /** Returns whether a record is at or after a non-negative timestamp. */
  boolean hasRecordAtOrAfter(long timestampMs);

  boolean hasRecords(boolean timedOnly);

  Optional<RecordStamp> firstIn(TimeWindow window);

  Optional<RecordStamp> lastIn(TimeWindow window);

  /** Counts the range from a window's first record through its last. */
  WindowCounter count(OffsetRange range, TimeWindow window);

  /** Returns whether a timestamp precedes a window that has no records. */
  boolean hasRecordBefore(TimeWindow window);
}
