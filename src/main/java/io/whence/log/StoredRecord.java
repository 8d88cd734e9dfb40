package io.whence.log;

import io.whence.model.ErrorReason;
import io.whence.model.HeapShare;
import io.whence.model.RecordStamp;
import io.whence.model.WhenceException;
import io.whence.record.SourceRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A record read from a log. Its key and value may be null; headers keep their order. */
@SuppressWarnings("ArrayRecordComponent")
public record StoredRecord(
    RecordStamp stamp,
    byte @Nullable [] key,
    byte @Nullable [] value,
    List<SourceRecord.Header> headers) {
  /**
   * The maximum size of a record that can be read. A few concurrent reads of larger records could
   * exhaust the heap.
   */
  public static final long MAX_SIZE_BYTES = Math.max(1 << 20, HeapShare.RECORD.bytes());

  /** The approximate heap for the objects of one record or header, including its protobuf form. */
  private static final int OBJECT_BYTES = 128;

  public StoredRecord {
    headers = List.copyOf(headers);
  }

  /** Returns the size of the key, value and headers. */
  public long contentBytes() {
    long size = sizeOf(key) + sizeOf(value);
    for (SourceRecord.Header header : headers) {
      size += header.key().length() + sizeOf(header.value());
    }
    return size;
  }

  private static long sizeOf(byte @Nullable [] bytes) {
    return bytes == null ? 0 : bytes.length;
  }

  /** Estimates the heap that the record occupies. */
  public long heapBytes() {
    return heapBytes(contentBytes(), headers.size()) + OBJECT_BYTES;
  }

  static long heapBytes(long sizeInBytes, int headerCount) {
    return sizeInBytes + (long) OBJECT_BYTES * headerCount;
  }

  /** Throws if a record is above the size limit. Call this before allocating the record. */
  public static void requireReadable(long offset, long sizeInBytes, int headerCount) {
    if (heapBytes(sizeInBytes, headerCount) > MAX_SIZE_BYTES) {
      throw tooLarge(offset, sizeInBytes, headerCount, MAX_SIZE_BYTES);
    }
  }

  static WhenceException tooLarge(long offset, long sizeInBytes, int headerCount, long limitBytes) {
    return WhenceException.of(
        ErrorReason.UNSUPPORTED,
        "the record at offset %s is %s bytes long%s, which exceeds the read limit of %s (1/32 of the heap); read from the next offset, or increase the heap (-Xmx)"
            .formatted(
                offset,
                sizeInBytes,
                sizeInBytes > limitBytes ? "" : " and has " + headerCount + " headers",
                limitBytes),
        "offset",
        offset,
        "limit_bytes",
        limitBytes);
  }
}
