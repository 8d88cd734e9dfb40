package io.whence.resolve;

import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;
import io.whence.timeline.SegmentTimeline;

/** Counts the visible records of a range. Thread safety: single-writer; one a question. */
final class RecordCounter implements RangeCounter {
  private long recordCount;

  long recordCount() {
    return recordCount;
  }

  @Override
  public boolean visitSummary(long records, long timed, long minMs, long maxMs) {
    recordCount += records;
    return true;
  }

  @Override
  public void visitOrdered(SegmentTimeline timeline, long startOffset, long endOffset) {
    recordCount += timeline.countBelow(endOffset) - timeline.countBelow(startOffset);
  }

  @Override
  public void visitRecord(RecordBatch batch, RecordCursor record) {
    recordCount++;
  }
}
