package io.whence.resolve;

import io.whence.log.BlockCursor;
import io.whence.log.LogSnapshot;
import io.whence.model.RecordStamp;
import io.whence.model.TimestampSurvey;
import io.whence.model.UnusualRecords;
import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;
import org.jspecify.annotations.Nullable;

/**
 * Finds records whose timestamps are in the future, missing or out of order. A block (about 4 KiB
 * of the log) is not read if its index summary shows that it has no such records. Not thread-safe.
 */
final class TimestampSurveyor implements RangeVisitor {
  private final long nowMs;
  private final AnomalyCollector future = new AnomalyCollector();
  private final AnomalyCollector missing = new AnomalyCollector();
  private final AnomalyCollector outOfOrder = new AnomalyCollector();
  private long recordCount;
  private long maxTimestampMs = -1;
  private long maxOutOfOrderMs;

  TimestampSurveyor(long nowMs) {
    this.nowMs = nowMs;
  }

  TimestampSurvey survey() {
    return new TimestampSurvey(
        recordCount, future.records(), missing.records(), outOfOrder.records(), maxOutOfOrderMs);
  }

  @Override
  public boolean visitBlock(BlockCursor block) {
    if (block.recordCount() == 0) {
      return true;
    }
    boolean hasNoAnomaly =
        block.timestampedRecordCount() == block.recordCount()
            && block.maxMs() <= nowMs
            && block.minMs() >= maxTimestampMs
            && block.isInOrder();
    if (hasNoAnomaly) {
      recordCount += block.recordCount();
      maxTimestampMs = block.maxMs();
    }
    return hasNoAnomaly;
  }

  @Override
  public void visitRecord(RecordBatch batch, RecordCursor record) {
    recordCount++;
    long timestampMs = record.timestampMs();
    if (timestampMs < 0) {
      missing.add(batch, record);
      return;
    }
    if (timestampMs > nowMs) {
      future.add(batch, record);
    }
    if (timestampMs < maxTimestampMs) {
      outOfOrder.add(batch, record);
      maxOutOfOrderMs = Math.max(maxOutOfOrderMs, maxTimestampMs - timestampMs);
    }
    maxTimestampMs = Math.max(maxTimestampMs, timestampMs);
  }

  /** Collects the records with one kind of timestamp anomaly. */
  private static final class AnomalyCollector {
    private long count;
    private @Nullable RecordStamp first;
    private @Nullable RecordStamp last;

    void add(RecordBatch batch, RecordCursor record) {
      RecordStamp stamp = LogSnapshot.stampOf(batch, record);
      first = first == null ? stamp : first;
      last = stamp;
      count++;
    }

    UnusualRecords records() {
      return new UnusualRecords(count, first, last);
    }
  }
}
