package io.whence.log;

import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;
import io.whence.record.SourceRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects copies of the visited records until a limit on their count or total size is reached. Not
 * thread-safe.
 */
final class RecordCollector implements RecordVisitor {
  private final long startOffset;
  private final int maxRecords;
  private final long maxBytes;
  private final long maxRecordBytes;
  private final List<StoredRecord> records = new ArrayList<>();
  private long bytes;
  private boolean full;

  RecordCollector(long startOffset, int maxRecords, long maxBytes) {
    this(startOffset, maxRecords, maxBytes, StoredRecord.MAX_SIZE_BYTES);
  }

  /**
   * Creates a collector. A record larger than {@code maxRecordBytes} ends the read, or fails the
   * read if it is the first record.
   */
  RecordCollector(long startOffset, int maxRecords, long maxBytes, long maxRecordBytes) {
    this.startOffset = startOffset;
    this.maxRecords = maxRecords;
    this.maxBytes = maxBytes;
    this.maxRecordBytes = maxRecordBytes;
  }

  @Override
  public boolean visit(RecordBatch batch, RecordCursor record) {
    if (record.offset() < startOffset) {
      return true;
    }
    if (record.sizeInBytes() > maxRecordBytes) {
      if (records.isEmpty()) {
        throw StoredRecord.tooLarge(record.offset(), record.sizeInBytes(), maxRecordBytes);
      }
      full = true;
      return false;
    }
    StoredRecord storedRecord =
        new StoredRecord(
            LogSnapshot.stampOf(batch, record), record.key(), record.value(), record.headers());
    long size = sizeOf(storedRecord);
    if (!records.isEmpty() && bytes + size > maxBytes) {
      full = true;
      return false;
    }
    records.add(storedRecord);
    bytes += size;
    full = records.size() >= maxRecords || bytes >= maxBytes;
    return !full;
  }

  boolean isFull() {
    return full;
  }

  List<StoredRecord> records() {
    return records;
  }

  /**
   * Returns the offset after the last copied record if a limit was reached, and otherwise {@code
   * end}.
   */
  long nextOffset(long end) {
    return full ? records.get(records.size() - 1).stamp().offset() + 1 : end;
  }

  private static long sizeOf(StoredRecord record) {
    long size = sizeOf(record.key()) + sizeOf(record.value());
    for (SourceRecord.Header header : record.headers()) {
      size += header.key().length() + sizeOf(header.value());
    }
    return size;
  }

  private static long sizeOf(byte @Nullable [] bytes) {
    return bytes == null ? 0 : bytes.length;
  }
}
