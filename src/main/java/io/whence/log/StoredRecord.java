package io.whence.log;

import io.whence.model.ErrorReason;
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
  public static final long MAX_SIZE_BYTES =
      Math.max(1 << 20, Runtime.getRuntime().maxMemory() / 32);

  public StoredRecord {
    headers = List.copyOf(headers);
  }

  /** Returns the error for a record above the size limit. */
  public static WhenceException tooLarge(long offset, long sizeInBytes, long largestBytes) {
    return WhenceException.of(
        ErrorReason.UNSUPPORTED,
        "the record at offset "
            + offset
            + " is "
            + sizeInBytes
            + " bytes long, which exceeds the read limit of "
            + largestBytes
            + " (1/32 of the heap); read from the next offset, or increase the heap (-Xmx)",
        "offset",
        offset,
        "limit_bytes",
        largestBytes);
  }
}
