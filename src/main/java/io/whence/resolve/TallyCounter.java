package io.whence.resolve;

import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;
import io.whence.timeline.RecordTally;
import io.whence.timeline.SegmentTimeline;

/** Adds the visible records of a range to a tally. Not thread-safe. */
record TallyCounter(RecordTally tally) implements RangeCounter {
  @Override
  public boolean visitSummary(long records, long timed, long minMs, long maxMs) {
    return tally.addSummary(records, timed, minMs, maxMs);
  }

  @Override
  public void visitTimeline(SegmentTimeline timeline, long startOffset, long endOffset) {
    timeline.tally(startOffset, endOffset, tally);
  }

  @Override
  public void visitRecord(RecordBatch batch, RecordCursor record) {
    tally.add(record.timestampMs(), 1);
  }
}
