package io.whence.resolve;

import io.whence.model.TimeWindow;
import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;
import io.whence.timeline.RecordTally;
import io.whence.timeline.SegmentTimeline;

/**
 * Counts all visited records, and separately those whose timestamp is outside a window. Not
 * thread-safe.
 */
final class WindowCounter implements RangeCounter {
  private final TimeWindow window;
  private long recordCount;
  private long outsideCount;

  WindowCounter(TimeWindow window) {
    this.window = window;
  }

  long recordCount() {
    return recordCount;
  }

  long outsideCount() {
    return outsideCount;
  }

  void add(long records, long outside) {
    recordCount += records;
    outsideCount += outside;
  }

  @Override
  public boolean visitSummary(long records, long timed, long minMs, long maxMs) {
    boolean outside = timed == 0 || maxMs < window.fromMs() || minMs >= window.toMs();
    boolean inside = !outside && minMs >= window.fromMs() && maxMs < window.toMs();
    if (!outside && !inside) {
      return false;
    }
    recordCount += records;
    outsideCount += records - (inside ? timed : 0);
    return true;
  }

  @Override
  public void visitTimeline(SegmentTimeline timeline, long startOffset, long endOffset) {
    long[] inside = new long[1];
    long widthMs = Math.max(1, window.toMs() - window.fromMs());
    RecordTally tally = new RecordTally(window.fromMs(), window.toMs(), widthMs, inside);
    timeline.tally(startOffset, endOffset, tally);
    add(tally.recordCount(), tally.recordCount() - inside[0]);
  }

  @Override
  public void visitRecord(RecordBatch batch, RecordCursor record) {
    recordCount++;
    outsideCount += window.contains(record.timestampMs()) ? 0 : 1;
  }
}
