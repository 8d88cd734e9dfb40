package io.whence.resolve;

import io.whence.log.LogSnapshot;
import io.whence.log.RecordVisitor;
import io.whence.model.RecordStamp;
import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds the first record with the largest timestamp among the visited records. Records whose
 * timestamp does not exceed an initial threshold are ignored.
 */
final class MaxTimestampFinder implements RecordVisitor {
  private long maxTimestampMs;
  private @Nullable RecordStamp maxRecord;

  /** Creates a finder that considers only timestamps above {@code initialThresholdMs}. */
  MaxTimestampFinder(long initialThresholdMs) {
    this.maxTimestampMs = initialThresholdMs;
  }

  Optional<RecordStamp> maxRecord() {
    return Optional.ofNullable(maxRecord);
  }

  /** Returns the largest timestamp found, or the initial threshold if no timestamp exceeded it. */
  long maxTimestampMs() {
    return maxTimestampMs;
  }

  @Override
  public boolean visit(RecordBatch batch, RecordCursor record) {
    if (record.timestampMs() > maxTimestampMs) {
      maxRecord = LogSnapshot.stampOf(batch, record);
      maxTimestampMs = record.timestampMs();
    }
    return true;
  }
}
