package io.whence.service.lookup;

import com.google.protobuf.CodedOutputStream;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.TimePoint;
import io.whence.v1.TimestampQuery;

/** Estimates the heap size of a parsed request from its serialized size. Immutable. */
public final class RequestBytes {
  /**
   * The estimated heap bytes per serialized byte. The measured ratio was 12 for queries with one
   * partition and a timestamp, 20 for the smallest possible queries, and up to 32 for unknown
   * protobuf fields.
   */
  private static final int HEAP_BYTES_PER_SERIALIZED_BYTE = 20;

  /** The estimated heap bytes per partition number in a query. The measured value was below 6. */
  private static final int HEAP_BYTES_PER_PARTITION = 8;

  /** The first characters of a string count at the full ratio, which covers its two objects. */
  private static final int STRING_HEADER_CHARS = 2;

  private RequestBytes() {}

  /**
   * Returns the estimated heap size in bytes. The estimate is usually higher than the actual size.
   */
  public static long of(ResolveTimestampRequest request) {
    long partitions = 0;
    long partitionBytes = 0;
    long textBytes = 0;
    for (TimestampQuery query : request.getQueriesList()) {
      textBytes += textBytes(query);
      int count = query.getPartitionsCount();
      partitions += count;
      for (int i = 0; i < count; i++) {
        partitionBytes += CodedOutputStream.computeInt32SizeNoTag(query.getPartitions(i));
      }
    }
    return HEAP_BYTES_PER_SERIALIZED_BYTE
            * (request.getSerializedSize() - partitionBytes - textBytes)
        + textBytes
        + HEAP_BYTES_PER_PARTITION * partitions;
  }

  /** Returns the bytes of text that take no more heap than they do in the serialized query. */
  private static long textBytes(TimestampQuery query) {
    TimePoint time =
        switch (query.getPosition().getKindCase()) {
          case AT_OR_BEFORE -> query.getPosition().getAtOrBefore();
          case ALL_AFTER -> query.getPosition().getAllAfter();
          default -> query.getPosition().getAtOrAfter();
        };
    return textBytes(query.getTopic())
        + textBytes(time.getRfc3339())
        + textBytes(time.getLocalTime().getDateTime())
        + textBytes(time.getLocalTime().getZone());
  }

  private static long textBytes(String text) {
    return Math.max(0, text.length() - STRING_HEADER_CHARS);
  }
}
