package io.whence.log;

import io.whence.log.index.SegmentIndex;
import io.whence.log.index.TimestampHealth;
import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.model.LogBounds;
import io.whence.timeline.RecordTally;

/**
 * Computes the timestamp statistics of the stored data records in an offset range, which may be
 * below the log start offset. Reads at most the two blocks that contain the ends of the range.
 */
public final class RangeStatistics {
  private RangeStatistics() {}

  /**
   * Returns the statistics of the records from the first local offset on. The disorder is that of
   * whole segments.
   */
  public static TimestampHealth retained(LogSnapshot log, Cancellation cancellation) {
    return of(log, log.firstOffset(), log.highWatermark(), cancellation);
  }

  static TimestampHealth of(LogSnapshot log, long start, long end, Cancellation cancellation) {
    TimestampHealth total = TimestampHealth.NONE;
    for (int i = 0; i < log.segmentCount() && log.segment(i).index().baseOffset() < end; i++) {
      SegmentIndex segment = log.segment(i).index();
      long from = Math.max(start, segment.baseOffset());
      long to = Math.min(end, segment.nextOffset());
      if (from == segment.baseOffset() && to == segment.nextOffset()) {
        total = total.plus(segment.timestamps());
      } else if (from < to) {
        LogBounds part = new LogBounds(from, to);
        BlockCursor blocks = log.blocks(part, IsolationLevel.READ_UNCOMMITTED, cancellation);
        total = total.plus(summarize(blocks, segment.timestamps().maxDisorderMs()));
      }
    }
    return total;
  }

  private static TimestampHealth summarize(BlockCursor blocks, long disorderMs) {
    RecordTally tally = new RecordTally();
    for (boolean hasBlock = blocks.moveToStart(); hasBlock; hasBlock = blocks.moveToNext()) {
      if (!blocks.isWhollyVisible()
          || !tally.addSummary(
              blocks.recordCount(),
              blocks.timestampedRecordCount(),
              blocks.minMs(),
              blocks.maxMs())) {
        blocks.readRecords(
            (batch, record) -> {
              tally.add(record.timestampMs(), 1);
              return true;
            });
      }
    }
    long untimedCount = tally.recordCount() - tally.timestampedCount();
    return new TimestampHealth(
        tally.recordCount(), untimedCount, tally.minMs(), tally.maxMs(), disorderMs);
  }
}
