package io.whence.log;

import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;

/** Receives records in offset order. */
@FunctionalInterface
public interface RecordVisitor {
  /**
   * Visits a record. Both arguments are views that change with the next record.
   *
   * @return whether to continue
   */
  boolean visit(RecordBatch batch, RecordCursor record);
}
