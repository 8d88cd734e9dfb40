package io.whence.resolve;

import io.whence.model.TimeWindow;
import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;
import io.whence.timeline.RecordTally;
import io.whence.timeline.SegmentTimeline;

/**
 * Counts the visited records, and how many of them have a timestamp outside a time window. Not
 * thread-safe.
 */
final class WindowCounter implements RangeCounter {
  private final TimeWindow window;
  private final long logStartOffset;
  private long recordCount;
  private long outsideCount;

  /**
   * Creates a counter for an offset range that contains all of the window's records at or above the
   * log start offset.
   */
  WindowCounter(TimeWindow window, long logStartOffset) {
    this.window = window;
    this.logStartOffset = logStartOffset;
  }

  long recordCount() {
    return recordCount;
  }

  long outsideCount() {
    return outsideCount;
  }

  void add(long records, long recordsOutsideWindow) {
    recordCount += records;
    outsideCount += recordsOutsideWindow;
  }

  @Override
  public boolean visitSummary(long records, long timestampedCount, long minMs, long maxMs) {
    boolean allOutsideWindow =
        timestampedCount == 0 || maxMs < window.fromMs() || minMs >= window.toMs();
    boolean allTimestampsInWindow =
        !allOutsideWindow && minMs >= window.fromMs() && maxMs < window.toMs();
    if (!allOutsideWindow && !allTimestampsInWindow) {
      return false;
    }
    recordCount += records;
    outsideCount += records - (allTimestampsInWindow ? timestampedCount : 0);
    return true;
  }

  @Override
  public void visitTimeline(SegmentTimeline timeline, long startOffset, long endOffset) {
    long[] insideCount = new long[1];
    long widthMs = Math.max(1, window.toMs() - window.fromMs());
    // The window has no records outside the offset range, so they can be counted by time alone.
    timeline.countByTime(
        logStartOffset, new RecordTally(window.fromMs(), window.toMs(), widthMs, insideCount));
    long records = timeline.count(startOffset, endOffset);
    add(records, records - insideCount[0]);
  }

  @Override
  public void visitRecord(RecordBatch batch, RecordCursor record) {
    recordCount++;
    outsideCount += window.contains(record.timestampMs()) ? 0 : 1;
  }
}
