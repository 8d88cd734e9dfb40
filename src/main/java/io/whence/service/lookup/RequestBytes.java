package io.whence.service.lookup;

import com.google.protobuf.CodedOutputStream;
import io.whence.v1.ResolveTimestampRequest;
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

  private RequestBytes() {}

  /**
   * Returns the estimated heap size in bytes. The estimate is usually higher than the actual size.
   */
  public static long of(ResolveTimestampRequest request) {
    long partitions = 0;
    long partitionBytes = 0;
    for (TimestampQuery query : request.getQueriesList()) {
      int count = query.getPartitionsCount();
      partitions += count;
      for (int i = 0; i < count; i++) {
        partitionBytes += CodedOutputStream.computeInt32SizeNoTag(query.getPartitions(i));
      }
    }
    return HEAP_BYTES_PER_SERIALIZED_BYTE * (request.getSerializedSize() - partitionBytes)
        + HEAP_BYTES_PER_PARTITION * partitions;
  }
}
