package io.whence.service.lookup;

import com.google.protobuf.CodedOutputStream;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.TimestampQuery;

/** Estimates a request's heap size from its wire size. Immutable. */
public final class RequestBytes {
  /**
   * Heap bytes per wire byte. Measurements gave 12 for queries with one partition and a timestamp,
   * 20 for minimal queries, and up to 32 for unknown fields.
   */
  private static final int PER_WIRE_BYTE = 20;

  /** Heap bytes per listed partition. Measurements gave less than 6. */
  private static final int PER_PARTITION = 8;

  private RequestBytes() {}

  /** Returns the estimated heap size in bytes. It usually overestimates. */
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
    return PER_WIRE_BYTE * (request.getSerializedSize() - partitionBytes)
        + PER_PARTITION * partitions;
  }
}
