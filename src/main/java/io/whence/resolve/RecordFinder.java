package io.whence.resolve;

import io.whence.log.BlockCursor;
import io.whence.log.LogSnapshot;
import io.whence.log.RecordVisitor;
import io.whence.model.RecordStamp;
import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds the first or the last record that meets a condition within one block (about 4 KiB) of the
 * log. Not thread-safe.
 */
final class RecordFinder implements RecordVisitor {
  /** A condition on a record. */
  @FunctionalInterface
  interface Condition {
    /** Returns whether the record matches. The timestamp is negative if the record has none. */
    boolean test(long offset, long timestampMs);
  }

  private final Condition condition;
  private final boolean stopAtFirst;
  private @Nullable RecordStamp matchingRecord;

  private RecordFinder(Condition condition, boolean stopAtFirst) {
    this.condition = condition;
    this.stopAtFirst = stopAtFirst;
  }

  static Optional<RecordStamp> first(BlockCursor block, Condition condition) {
    return new RecordFinder(condition, true).read(block);
  }

  static Optional<RecordStamp> last(BlockCursor block, Condition condition) {
    return new RecordFinder(condition, false).read(block);
  }

  private Optional<RecordStamp> read(BlockCursor block) {
    block.readRecords(this);
    return Optional.ofNullable(matchingRecord);
  }

  @Override
  public boolean visit(RecordBatch batch, RecordCursor record) {
    if (condition.test(record.offset(), record.timestampMs())) {
      matchingRecord = LogSnapshot.stampOf(batch, record);
      return !stopAtFirst;
    }
    return true;
  }
}
