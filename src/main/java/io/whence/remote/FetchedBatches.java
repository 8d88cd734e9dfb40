package io.whence.remote;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * The data that a Fetch response returned for one partition. Immutable.
 *
 * @param fetchOffset the requested offset
 * @param bytes record batches; the first may start before the offset and the last may be truncated
 * @param aborted the aborted transactions that overlap the batches; empty for {@code
 *     read_uncommitted}
 * @param batchBytesHint a hint for sizing the next fetch. The first batches of all partitions in
 *     the response are compared, and this is the size of the largest one, or 0 if the response had
 *     no records
 */
public record FetchedBatches(
    long fetchOffset,
    long logStartOffset,
    ByteBuffer bytes,
    List<Aborted> aborted,
    int batchBytesHint) {
  /** An aborted transaction, which ends at its producer's next transaction marker. */
  public record Aborted(long producerId, long firstOffset) {}
}
