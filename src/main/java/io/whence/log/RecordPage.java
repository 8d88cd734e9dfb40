package io.whence.log;

import java.util.ArrayList;
import java.util.List;

/**
 * Consecutive records, up to a count and a total size. The first record is always accepted. Not
 * thread-safe.
 */
public final class RecordPage {
  private final int maxRecords;
  private final long maxBytes;
  private final List<StoredRecord> records = new ArrayList<>();
  private long bytes;

  /** The heap that the records occupy beyond their contents, which many small headers inflate. */
  private long overheadBytes;

  private boolean full;

  /** Creates a page. {@code maxBytes} limits the keys, values and headers. */
  public RecordPage(int maxRecords, long maxBytes) {
    this.maxRecords = maxRecords;
    this.maxBytes = maxBytes;
  }

  /** Adds a record if it fits. Once one does not fit, the page is full. */
  public void add(StoredRecord record) {
    long size = record.contentBytes();
    if (full || (!records.isEmpty() && bytes + size > maxBytes)) {
      full = true;
      return;
    }
    records.add(record);
    bytes += size;
    overheadBytes += record.heapBytes() - size;
    full =
        records.size() >= maxRecords
            || bytes >= maxBytes
            || overheadBytes >= StoredRecord.MAX_SIZE_BYTES;
  }

  public boolean isFull() {
    return full;
  }

  public List<StoredRecord> records() {
    return records;
  }
}
