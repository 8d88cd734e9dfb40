package io.whence.resolve;

import io.whence.log.LogSnapshot;
import io.whence.model.RecordStamp;
import io.whence.model.UnreadRecords;
import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;
import io.whence.timeline.SegmentTimeline;
import io.whence.timeline.TimelineHit;
import org.jspecify.annotations.Nullable;

/**
 * Sums up the visible records from an offset to the log end. Of the blocks whose figures would do,
 * only the one with the first record is read. Thread safety: single-writer; one a question.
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
  public void visitOrdered(SegmentTimeline timeline, long startOffset, long endOffset) {
    long records = timeline.countBelow(endOffset) - timeline.countBelow(startOffset);
    if (records > 0 && first == null) {
      TimelineHit hit = new TimelineHit();
      timeline.firstFrom(startOffset, hit);
      first = SegmentSearch.stamp(hit);
    }
    // The range extends to the log end, so it includes the timeline's last record.
    visitSummary(records, records, 0, timeline.maxMs());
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
