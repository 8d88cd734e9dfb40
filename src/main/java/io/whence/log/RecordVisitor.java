package io.whence.log;

import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;

/** Receives records in offset order. */
@FunctionalInterface
public interface RecordVisitor {
  /**
   * Visits a record. Both arguments are reused for later records, so the visitor must not keep
   * references to them.
   *
   * @return whether to continue
   */
  boolean visit(RecordBatch batch, RecordCursor record);
}
