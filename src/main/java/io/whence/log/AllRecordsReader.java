package io.whence.log;

import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;

/**
 * Passes all data records of a log to a visitor, starting at a given offset, until the visitor
 * returns false. Records of aborted and open transactions are included. Not thread-safe.
 */
final class AllRecordsReader implements RecordVisitor {
  private final long fromOffset;
  private final RecordVisitor visitor;
  private boolean stopped;

  AllRecordsReader(long fromOffset, RecordVisitor visitor) {
    this.fromOffset = fromOffset;
    this.visitor = visitor;
  }

  void readFrom(LogSnapshot log, Cancellation cancellation) {
    BlockCursor blocks = log.blocks(IsolationLevel.READ_UNCOMMITTED, cancellation);
    boolean hasBlock = blocks.moveToOffset(fromOffset);
    while (hasBlock && !stopped) {
      blocks.readRecords(this);
      hasBlock = blocks.moveToNext();
    }
  }

  @Override
  public boolean visit(RecordBatch batch, RecordCursor record) {
    if (record.offset() < fromOffset) {
      return true;
    }
    stopped = !visitor.visit(batch, record);
    return !stopped;
  }
}
