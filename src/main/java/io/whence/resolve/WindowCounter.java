package io.whence.resolve;

import io.whence.model.TimeWindow;
import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;
import io.whence.timeline.SegmentTimeline;

/** Counts records, and those outside a window. Thread safety: one thread at a time. */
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
  public void visitOrdered(SegmentTimeline timeline, long startOffset, long endOffset) {
    long start = timeline.countBelow(startOffset);
    long end = timeline.countBelow(endOffset);
    long inside =
        Math.min(end, timeline.countBefore(window.toMs()))
            - Math.max(start, timeline.countBefore(window.fromMs()));
    add(end - start, end - start - Math.max(0, inside));
  }

  @Override
  public void visitRecord(RecordBatch batch, RecordCursor record) {
    recordCount++;
    outsideCount += window.contains(record.timestampMs()) ? 0 : 1;
  }
}
