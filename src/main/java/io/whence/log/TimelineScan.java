package io.whence.log;

import io.whence.log.index.TimestampHealth;
import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;
import io.whence.timeline.SegmentTimeline;
import io.whence.timeline.SegmentTimelineBuilder;

/**
 * Builds a {@linkplain SegmentTimeline timeline} from the records of an offset range that are
 * visible at an isolation level. Not thread-safe.
 */
public final class TimelineScan implements RecordVisitor {
  private final long startOffset;
  private final long endOffset;
  private final SegmentTimelineBuilder timeline;
  private long recordCount;
  private long timestampedCount;
  private long minMs = Long.MAX_VALUE;
  private long maxMs = Long.MIN_VALUE;
  private boolean reachedEnd;

  private TimelineScan(long startOffset, long endOffset, SegmentTimelineBuilder timeline) {
    this.startOffset = startOffset;
    this.endOffset = endOffset;
    this.timeline = timeline;
  }

  /**
   * Scans a range into a new timeline.
   *
   * @throws io.whence.model.WhenceException {@code DAMAGED_LOG} or {@code STORAGE_ERROR}
   */
  public static TimelineScan of(
      LogSnapshot log, IsolationLevel isolation, long startOffset, long endOffset) {
    return of(log, isolation, startOffset, endOffset, new SegmentTimelineBuilder());
  }

  /**
   * Scans a range and appends its records to a timeline.
   *
   * @throws io.whence.model.WhenceException {@code DAMAGED_LOG} or {@code STORAGE_ERROR}; some
   *     records may already have been appended
   */
  public static TimelineScan of(
      LogSnapshot log,
      IsolationLevel isolation,
      long startOffset,
      long endOffset,
      SegmentTimelineBuilder timeline) {
    return of(log, isolation, startOffset, endOffset, timeline, Cancellation.NONE);
  }

  public static TimelineScan of(
      LogSnapshot log,
      IsolationLevel isolation,
      long startOffset,
      long endOffset,
      SegmentTimelineBuilder timeline,
      Cancellation cancellation) {
    TimelineScan scan = new TimelineScan(startOffset, endOffset, timeline);
    BlockCursor blocks = log.blocks(isolation, cancellation);
    boolean hasBlock = startOffset < endOffset && blocks.moveToOffset(startOffset);
    while (hasBlock && !scan.reachedEnd && blocks.startOffset() < endOffset) {
      blocks.readRecords(scan);
      hasBlock = blocks.moveToNext();
    }
    return scan;
  }

  @Override
  public boolean visit(RecordBatch batch, RecordCursor record) {
    reachedEnd = record.offset() >= endOffset;
    if (!reachedEnd && record.offset() >= startOffset) {
      timeline.beginBatch(record.offset(), batch.timestampType(), batch.partitionLeaderEpoch());
      timeline.addRecord(record.offset(), record.timestampMs());
      count(record.timestampMs());
    }
    return !reachedEnd;
  }

  private void count(long timestampMs) {
    recordCount++;
    if (timestampMs >= 0) {
      timestampedCount++;
      minMs = Math.min(minMs, timestampMs);
      maxMs = Math.max(maxMs, timestampMs);
    }
  }

  public SegmentTimeline timeline() {
    return timeline.build();
  }

  /**
   * Returns the record counts and timestamp range of the scan. The scan does not measure how far
   * timestamps are out of order, so that field of the result is always 0.
   */
  public TimestampHealth timestampHealth() {
    return new TimestampHealth(recordCount, recordCount - timestampedCount, minMs, maxMs, 0);
  }
}
