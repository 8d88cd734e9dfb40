package io.whence.resolve;

import io.whence.log.LogSnapshot;
import io.whence.log.RecordVisitor;
import io.whence.model.RecordStamp;
import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds the first record with the largest timestamp in a block, provided that this timestamp is
 * above a given floor.
 */
final class MaximumFinder implements RecordVisitor {
  private long floorMs;
  private @Nullable RecordStamp found;

  /** Considers only timestamps above {@code floorMs}. */
  MaximumFinder(long floorMs) {
    this.floorMs = floorMs;
  }

  Optional<RecordStamp> found() {
    return Optional.ofNullable(found);
  }

  /** Returns the largest timestamp found, or the initial floor if no timestamp exceeded it. */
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
