package io.whence.resolve;

import io.whence.log.BlockCursor;
import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;

/** Visits the visible records of an offset range, as whole blocks where their summaries suffice. */
interface RangeVisitor {
  /**
   * Visits a block whose records are all visible and in the range.
   *
   * @return whether its summary suffices; otherwise its records are visited next
   */
  boolean visitBlock(BlockCursor block);

  /** Visits a record. Both arguments are views that change with the next record. */
  void visitRecord(RecordBatch batch, RecordCursor record);
}
