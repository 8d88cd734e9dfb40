package io.whence.remote;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * One partition of a Fetch response. Immutable.
 *
 * @param fetchOffset the requested offset
 * @param bytes record batches; the first may start before the offset and the last may be truncated
 * @param aborted the aborted transactions that overlap them; empty for read uncommitted
 * @param batchBytesHint the largest size among the first batches of all partitions in the response;
 *     0 if the response had no records
 */
public record FetchedBatches(
    long fetchOffset,
    long logStartOffset,
    ByteBuffer bytes,
    List<Aborted> aborted,
    int batchBytesHint) {
  /** An aborted transaction, which ends at its producer's next marker. */
  public record Aborted(long producerId, long firstOffset) {}
}
