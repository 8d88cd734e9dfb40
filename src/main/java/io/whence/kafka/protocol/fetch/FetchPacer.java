package io.whence.kafka.protocol.fetch;

import io.whence.kafka.Bandwidth;
import java.util.Collection;

/**
 * Applies the bandwidth limit to one broker's fetches. When the limit is exceeded, rate-limited
 * partitions are temporarily omitted from requests. Partitions without a limit are still fetched.
 * Used by the I/O thread only.
 */
final class FetchPacer {
  private long resumeMs;

  /** Returns the milliseconds until a partition may be fetched again. */
  long pauseMs(PartitionFetchState partition, long nowMs) {
    return partition.feed().bandwidth() == Bandwidth.UNLIMITED ? 0 : Math.max(0, resumeMs - nowMs);
  }

  /** Limits the response size to the bytes that the bandwidth limit allows in one second. */
  static int maxBytes(
      Collection<PartitionFetchState.RequestedPartition> requestedPartitions, int maxBytes) {
    long bytes = maxBytes;
    for (PartitionFetchState.RequestedPartition requested : requestedPartitions) {
      bytes = Math.min(bytes, requested.state().feed().bandwidth().bytesPerSecond());
    }
    return (int) bytes;
  }

  /** Counts fetched bytes against the partition's bandwidth limit, which may extend the pause. */
  void received(PartitionFetchState partition, int bytes, long nowMs) {
    resumeMs = Math.max(resumeMs, nowMs + partition.feed().bandwidth().recordDownload(bytes));
  }

  /** Lowers the partitions' bandwidth limits after the broker has throttled a request. */
  static void throttled(Collection<PartitionFetchState.RequestedPartition> requestedPartitions) {
    requestedPartitions.forEach(
        requested -> requested.state().feed().bandwidth().onBrokerThrottle());
  }
}
