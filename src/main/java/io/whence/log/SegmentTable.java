package io.whence.log;

import io.whence.log.index.TimelineSlot;
import io.whence.log.index.TimestampHealth;
import java.util.List;

/**
 * The sealed (no longer active) segments of a log, with cumulative minimum and maximum timestamps
 * that allow a binary search by time. Log snapshots share one table until the segments change.
 * Immutable.
 */
public final class SegmentTable {
  static final SegmentTable EMPTY = new SegmentTable(List.of());

  private final SegmentView[] segments;

  /** The segments' slots, which save a lookup one CPU cache miss. */
  private final TimelineSlot[] slots;

  /**
   * For each segment, the maximum timestamp across that segment and all earlier segments. The first
   * segment is excluded, because its timestamp range may include deleted records.
   */
  private final long[] maxMsUpTo;

  /** For each segment, the minimum timestamp across that segment and all later segments. */
  private final long[] minMsFrom;

  /** The index of the last segment that has timestamps, or -1 if there is none. */
  private final int lastWithTimestamps;

  private final long untimedCount;

  public SegmentTable(List<SegmentView> segments) {
    this.segments = segments.toArray(SegmentView[]::new);
    this.slots = segments.stream().map(SegmentView::slot).toArray(TimelineSlot[]::new);
    this.maxMsUpTo = new long[this.segments.length];
    this.minMsFrom = new long[this.segments.length];
    long maxMs = Long.MIN_VALUE;
    long untimed = 0;
    for (int i = 0; i < this.segments.length; i++) {
      // The first segment's timestamp range may include deleted records.
      maxMs = i == 0 ? maxMs : Math.max(maxMs, timestamps(i).maxMs());
      maxMsUpTo[i] = maxMs;
      untimed += timestamps(i).withoutTimestampCount();
    }
    untimedCount = untimed;
    int candidate = this.segments.length - 1;
    while (candidate >= 0 && timestamps(candidate).maxTimestampMs().isEmpty()) {
      candidate--;
    }
    lastWithTimestamps = candidate;
    long minMs = Long.MAX_VALUE;
    for (int i = this.segments.length - 1; i >= 0; i--) {
      minMs = Math.min(minMs, timestamps(i).minMs());
      minMsFrom[i] = minMs;
    }
  }

  private TimestampHealth timestamps(int segment) {
    return segments[segment].index().timestamps();
  }

  /** Returns a table without the segments that end at or before the given offset. */
  SegmentTable startingAt(long offset) {
    int skipped = 0;
    while (skipped < segments.length && segments[skipped].index().nextOffset() <= offset) {
      skipped++;
    }
    return skipped == 0
        ? this
        : new SegmentTable(List.of(segments).subList(skipped, segments.length));
  }

  int count() {
    return segments.length;
  }

  /** Counts the records without a timestamp, including deleted ones. */
  long untimedCount() {
    return untimedCount;
  }

  SegmentView segment(int i) {
    return segments[i];
  }

  TimelineSlot slot(int i) {
    return slots[i];
  }

  /**
   * Returns the largest timestamp in all segments but the first, or {@link Long#MIN_VALUE} if there
   * is none.
   */
  long maxMsAfterFirst() {
    return segments.length == 0 ? Long.MIN_VALUE : maxMsUpTo[segments.length - 1];
  }

  /**
   * Returns the index of the earliest segment with a record at or after the given timestamp, or the
   * segment count if there is none. The first segment is not considered.
   */
  int firstWithRecordAtOrAfter(long timestampMs) {
    int low = Math.min(1, segments.length);
    int length = segments.length - low;
    while (length > 0) {
      int half = length >>> 1;
      if (maxMsUpTo[low + half] < timestampMs) {
        low += half + 1;
        length -= half + 1;
      } else {
        length = half;
      }
    }
    return low;
  }

  /**
   * Returns the index of the last segment with a record at or before the given timestamp, or -1 if
   * there is none.
   */
  int lastWithRecordAtOrBefore(long timestampMs) {
    int low = -1;
    int high = lastWithTimestamps;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (minMsFrom[middle] <= timestampMs) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }
}
