package io.whence.resolve;

import io.whence.log.BlockCursor;
import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;

/**
 * Visits the visible records of an offset range. A record is <i>visible</i> if a consumer at the
 * requested isolation level can read it. A whole block (about 4 KiB of the log) can be visited
 * through its index summary, without reading its records.
 */
interface RangeVisitor {
  /**
   * Visits a block whose records are all visible and in the range.
   *
   * @return true if the block's summary was sufficient; false to have its records visited
   *     individually
   */
  boolean visitBlock(BlockCursor block);

  /**
   * Visits a record. Both arguments are reused for the next record, so they must not be retained.
   */
  void visitRecord(RecordBatch batch, RecordCursor record);
}
