package io.whence.resolve;

import io.whence.model.RecordTimes;
import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;
import io.whence.timeline.SegmentTimeline;
import io.whence.timeline.TimelineHit;

/** Sums up the times of the visible records of a range. Thread safety: single-writer. */
final class TimesCounter implements RangeCounter {
  private long recordCount;
  private long timedCount;
  private long smallestMs = Long.MAX_VALUE;

  RecordTimes sum() {
    return new RecordTimes(recordCount, timedCount, timedCount == 0 ? -1 : smallestMs);
  }

  @Override
  public boolean visitSummary(long records, long timed, long minMs, long maxMs) {
    recordCount += records;
    if (timed > 0) {
      timedCount += timed;
      smallestMs = Math.min(smallestMs, minMs);
    }
    return true;
  }

  @Override
  public void visitOrdered(SegmentTimeline timeline, long startOffset, long endOffset) {
    long records = timeline.countBelow(endOffset) - timeline.countBelow(startOffset);
    TimelineHit first = new TimelineHit();
    if (timeline.firstFrom(startOffset, first)) {
      visitSummary(records, records, first.timestampMs(), Long.MAX_VALUE);
    }
  }

  @Override
  public void visitRecord(RecordBatch batch, RecordCursor record) {
    recordCount++;
    if (record.timestampMs() >= 0) {
      timedCount++;
      smallestMs = Math.min(smallestMs, record.timestampMs());
    }
  }
}
