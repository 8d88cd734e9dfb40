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
 * Summarizes the records that a consumer has yet to read, from its offset to the log end. Where
 * possible, a block (about 4 KiB of the log) is counted from its index summary without being read.
 * The block with the first unread record is not counted this way, because the result includes that
 * record's offset and timestamp, which the summary lacks. Not thread-safe.
 */
final class UnreadCounter implements RangeCounter {
  private long recordCount;
  private @Nullable RecordStamp firstUnread;
  private long maxTimestampMs = -1;

  UnreadRecords summary() {
    return new UnreadRecords(recordCount, firstUnread, maxTimestampMs);
  }

  @Override
  public boolean visitSummary(long records, long timestampedCount, long minMs, long maxMs) {
    if (records == 0) {
      return true;
    }
    if (firstUnread == null) {
      return false; // Finding the first unread record requires more than a summary.
    }
    recordCount += records;
    if (timestampedCount > 0) {
      maxTimestampMs = Math.max(maxTimestampMs, maxMs);
    }
    return true;
  }

  @Override
  public void visitTimeline(SegmentTimeline timeline, long startOffset, long endOffset) {
    RecordTally tally = new RecordTally();
    timeline.tally(startOffset, endOffset, tally);
    if (tally.recordCount() > 0 && firstUnread == null) {
      TimelineHit hit = new TimelineHit();
      timeline.firstFrom(startOffset, hit);
      firstUnread = SegmentSearch.toRecordStamp(hit);
    }

    visitSummary(tally.recordCount(), tally.timestampedCount(), tally.minMs(), tally.maxMs());
  }

  @Override
  public void visitRecord(RecordBatch batch, RecordCursor record) {
    recordCount++;
    maxTimestampMs = Math.max(maxTimestampMs, record.timestampMs());
    if (firstUnread == null) {
      firstUnread = LogSnapshot.stampOf(batch, record);
    }
  }
}
