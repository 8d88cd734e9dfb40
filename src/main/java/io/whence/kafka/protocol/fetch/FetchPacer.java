package io.whence.kafka.protocol.fetch;

import io.whence.kafka.Bandwidth;
import java.util.Collection;

/**
 * Applies the bandwidth limit to one broker's fetches. Limited partitions are left out during a
 * pause, while the others continue. Used by the I/O thread only.
 */
final class FetchPacer {
  private long resumeMs;

  /** Returns the milliseconds until a partition may be fetched again. */
  long pauseMs(PartitionFetchState partition, long nowMs) {
    return partition.feed().bandwidth() == Bandwidth.UNLIMITED ? 0 : Math.max(0, resumeMs - nowMs);
  }

  /** Caps a response at one second of the limit. */
  static int maxBytes(Collection<PartitionFetchState.Ticket> requested, int maxBytes) {
    long bytes = maxBytes;
    for (PartitionFetchState.Ticket ticket : requested) {
      bytes = Math.min(bytes, ticket.state().feed().bandwidth().bytesPerSecond());
    }
    return (int) bytes;
  }

  void received(PartitionFetchState partition, int bytes, long nowMs) {
    resumeMs = Math.max(resumeMs, nowMs + partition.feed().bandwidth().charge(bytes));
  }

  static void throttled(Collection<PartitionFetchState.Ticket> requested) {
    requested.forEach(ticket -> ticket.state().feed().bandwidth().throttled());
  }
}
