package io.whence.service.peer;

/**
 * Receives events about requests to peers (other Whence nodes), in order to record metrics.
 * Implementations are thread-safe.
 */
public interface PeerListener {
  PeerListener NOOP = new PeerListener() {};

  /**
   * Called when a peer request completes. {@code result} is {@code ok}, {@code rejected} or {@code
   * unreachable}.
   */
  default void onRequest(String source, String result, long nanos) {}

  /** Called when a slow request is also sent to other replicas. */
  default void onHedge(String source) {}

  /** Reports the number of partitions in a request that no peer could serve. */
  default void onUnservedPartitions(String source, int partitionCount) {}

  /** Reports the number of nodes that are currently failing their pings. */
  default void onUnreachable(String source, int nodeCount) {}
}
