package io.whence.resolve;

import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;
import io.whence.timeline.RecordTally;
import io.whence.timeline.SegmentTimeline;

/**
 * Adds the visited records of an offset range to a {@link RecordTally}, which accumulates record
 * counts and timestamp statistics. For a tally with buckets, the range must end where a segment
 * ends. Not thread-safe.
 */
record TallyCounter(RecordTally tally) implements RangeCounter {
  @Override
  public boolean visitSummary(long recordCount, long timestampedCount, long minMs, long maxMs) {
    return tally.addSummary(recordCount, timestampedCount, minMs, maxMs);
  }

  @Override
  public void visitTimeline(SegmentTimeline timeline, long startOffset, long endOffset) {
    if (tally.hasBuckets()) {
      timeline.countByTime(startOffset, tally);
    } else {
      timeline.tally(startOffset, endOffset, tally);
    }
  }

  @Override
  public void visitRecord(RecordBatch batch, RecordCursor record) {
    tally.add(record.timestampMs(), 1);
  }
}
