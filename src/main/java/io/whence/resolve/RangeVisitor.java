package io.whence.resolve;

import io.whence.log.BlockCursor;
import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;

/**
 * Visits the visible records of an offset range. A whole block (about 4 KiB of the log) can be
 * visited through its index summary, without reading its records.
 */
interface RangeVisitor {
  /**
   * Visits a block whose records are all visible and in the range.
   *
   * @return whether the block's summary was sufficient; otherwise its records are visited next
   */
  boolean visitBlock(BlockCursor block);

  /** Visits a record. Both arguments are views that change with the next record. */
  void visitRecord(RecordBatch batch, RecordCursor record);
}
