package io.whence.log;

import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;
import java.util.List;

/**
 * Collects copies of the visited records until a limit on their count or total size is reached. Not
 * thread-safe.
 */
final class RecordCollector implements RecordVisitor {
  private final long startOffset;
  private final long maxRecordBytes;
  private final RecordPage page;
  private boolean reachedLargeRecord;

  RecordCollector(long startOffset, int maxRecords, long maxBytes) {
    this(startOffset, maxRecords, maxBytes, StoredRecord.MAX_SIZE_BYTES);
  }

  /**
   * Creates a collector. A record larger than {@code maxRecordBytes} ends the read, or fails the
   * read if it is the first record.
   */
  RecordCollector(long startOffset, int maxRecords, long maxBytes, long maxRecordBytes) {
    this.startOffset = startOffset;
    this.page = new RecordPage(maxRecords, maxBytes);
    this.maxRecordBytes = maxRecordBytes;
  }

  @Override
  public boolean visit(RecordBatch batch, RecordCursor record) {
    if (record.offset() < startOffset) {
      return true;
    }
    int headerCount = record.headerCount();
    if (StoredRecord.heapBytes(record.sizeInBytes(), headerCount) > maxRecordBytes) {
      if (records().isEmpty()) {
        throw StoredRecord.tooLarge(
            record.offset(), record.sizeInBytes(), headerCount, maxRecordBytes);
      }
      reachedLargeRecord = true;
      return false;
    }
    page.add(
        new StoredRecord(
            LogSnapshot.stampOf(batch, record), record.key(), record.value(), record.headers()));
    return !page.isFull();
  }

  boolean isFull() {
    return reachedLargeRecord || page.isFull();
  }

  List<StoredRecord> records() {
    return page.records();
  }

  /**
   * Returns the offset after the last copied record if a limit was reached, and otherwise {@code
   * end}.
   */
  long nextOffset(long end) {
    return isFull() ? records().get(records().size() - 1).stamp().offset() + 1 : end;
  }
}
