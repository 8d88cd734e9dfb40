package io.whence.resolve;

import io.whence.log.LogSnapshot;
import io.whence.log.RecordVisitor;
import io.whence.model.RecordStamp;
import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds the first record with the largest timestamp among the visited records. Records whose timestamp does not exceed an initial threshold are ignored.
 */
final class MaximumFinder implements RecordVisitor {
  private long floorMs;
  private @Nullable RecordStamp found;

  /** Creates a finder that considers only timestamps above {@code initialThresholdMs}. */
  MaximumFinder(long initialThresholdMs) {
    this.floorMs = initialThresholdMs;
  }

  Optional<RecordStamp> found() {
    return Optional.ofNullable(found);
  }

  /** Returns the largest timestamp found, or the initial threshold if no timestamp exceeded it. */
  long floorMs() {
    return floorMs;
  }

  @Override
  public boolean visit(RecordBatch batch, RecordCursor record) {
    if (record.timestampMs() > floorMs) {
      found = LogSnapshot.stampOf(batch, record);
      floorMs = record.timestampMs();
    }
    return true;
  }
}
