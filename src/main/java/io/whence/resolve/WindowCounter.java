package io.whence.resolve;

import io.whence.log.BlockCursor;
import io.whence.model.TimeWindow;
import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;

/** Counts records, and those outside a window. Thread safety: one thread at a time. */
final class WindowCounter implements RangeVisitor {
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
  public boolean visitBlock(BlockCursor block) {
    boolean outside =
        block.timedCount() == 0
            || block.maxMs() < window.fromMs()
            || block.minMs() >= window.toMs();
    boolean inside = !outside && block.minMs() >= window.fromMs() && block.maxMs() < window.toMs();
    if (!outside && !inside) {
      return false;
    }
    recordCount += block.recordCount();
    outsideCount += block.recordCount() - (inside ? block.timedCount() : 0);
    return true;
  }

  @Override
  public void visitRecord(RecordBatch batch, RecordCursor record) {
    recordCount++;
    outsideCount += window.contains(record.timestampMs()) ? 0 : 1;
  }
}
