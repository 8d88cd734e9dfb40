package io.whence.resolve;

import io.whence.log.LogSnapshot;
import io.whence.model.RecordStamp;
import io.whence.model.UnreadRecords;
import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;
import io.whence.timeline.RecordTally;
import io.whence.timeline.SegmentTimeline;
import io.whence.timeline.TimelineHit;
import org.jspecify.annotations.Nullable;

/**
 * Summarizes the visible records from an offset to the log end. A log block whose records are all
 * visible is counted from its index summary, and is read only if it contains the first unread
 * record. Not thread-safe.
 */
final class UnreadCounter implements RangeCounter {
  private long recordCount;
  private @Nullable RecordStamp first;
  private long maxTimestampMs = -1;

  UnreadRecords sum() {
    return new UnreadRecords(recordCount, first, maxTimestampMs);
  }

  @Override
  public boolean visitSummary(long records, long timed, long minMs, long maxMs) {
    if (records == 0) {
      return true;
    }
    if (first == null) {
      return false;
    }
    recordCount += records;
    if (timed > 0) {
      maxTimestampMs = Math.max(maxTimestampMs, maxMs);
    }
    return true;
  }

  @Override
  public void visitTimeline(SegmentTimeline timeline, long startOffset, long endOffset) {
    RecordTally tally = new RecordTally();
    timeline.tally(startOffset, endOffset, tally);
    if (tally.recordCount() > 0 && first == null) {
      TimelineHit hit = new TimelineHit();
      timeline.firstFrom(startOffset, hit);
      first = SegmentSearch.stamp(hit);
    }
    // The range extends to the log end, so the tally's largest timestamp is exact.
    visitSummary(tally.recordCount(), tally.timedCount(), tally.minMs(), tally.maxMs());
  }

  @Override
  public void visitRecord(RecordBatch batch, RecordCursor record) {
    recordCount++;
    maxTimestampMs = Math.max(maxTimestampMs, record.timestampMs());
    if (first == null) {
      first = LogSnapshot.stampOf(batch, record);
    }
  }
}
