package io.whence.service.peer;

/** Receives peer events for metrics. Implementations are thread-safe. */
public interface PeerListener {
  PeerListener NOOP = new PeerListener() {};

  /** {@code result} is {@code ok}, {@code rejected} or {@code unreachable}. */
  default void onRequest(String source, String result, long nanos) {}

  /** A slow request was repeated on other replicas. */
  default void onHedge(String source) {}

  /** Counts partitions that no peer could serve. */
  default void onUnserved(String source, int partitions) {}

  /** Reports how many members currently fail their pings. */
  default void onUnreachable(String source, int members) {}
}
