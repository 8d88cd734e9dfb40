package io.whence.log;

import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;

/**
 * Passes all data records of a log to a visitor, starting at a given offset, until the visitor
 * returns false. Records of aborted and open transactions are included. Not thread-safe.
 */
final class AllRecordsReader {
  private final LogSnapshot log;
  private final BlockCursor blocks;
  private final long startOffset;
  private boolean stopped;

  AllRecordsReader(LogSnapshot log, long fromOffset, Cancellation cancellation) {
    this.log = log;
    this.blocks = log.blocks(IsolationLevel.READ_UNCOMMITTED, cancellation);
    this.startOffset = Math.max(fromOffset, log.logStartOffset());
  }

  void read(RecordVisitor visitor) {
    if (startOffset >= log.highWatermark()) {
      return;
    }
    log.requireReadable(startOffset, log.highWatermark(), IsolationLevel.READ_UNCOMMITTED);
    boolean hasBlock = blocks.moveToOffset(startOffset);
    while (hasBlock && !stopped) {
      blocks.readRecords((batch, record) -> visit(batch, record, visitor));
      hasBlock = blocks.moveToNext();
    }
  }

  void readWithOutcomes(OutcomeVisitor visitor) {
    read((batch, record) -> visitor.visit(batch, record, blocks.outcomeOf(batch)));
  }

  private boolean visit(RecordBatch batch, RecordCursor record, RecordVisitor visitor) {
    stopped = record.offset() >= startOffset && !visitor.visit(batch, record);
    return !stopped;
  }
}
