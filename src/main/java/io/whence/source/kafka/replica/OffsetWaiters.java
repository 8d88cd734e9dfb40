package io.whence.source.kafka.replica;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** The lookups that wait for one replica to reach a leader's end offset. Thread-safe. */
final class OffsetWaiters {
  private final ReplicaState state;
  private final Map<CompletableFuture<Void>, LeaderOffset> awaitedEnds = new ConcurrentHashMap<>();

  private volatile boolean closed;

  OffsetWaiters(ReplicaState state) {
    this.state = state;
  }

  /**
   * Returns a future that completes when the replica reaches {@code end} or the waiters are
   * released, so the caller must check the offset again. To stop waiting, the caller completes the
   * future itself.
   */
  CompletableFuture<Void> add(LeaderOffset end) {
    CompletableFuture<Void> reached = new CompletableFuture<>();
    awaitedEnds.put(reached, end);

    var unused = reached.thenRun(() -> awaitedEnds.remove(reached));
    completeIfReached(reached, end);
    return reached;
  }

  boolean isEmpty() {
    return awaitedEnds.isEmpty();
  }

  /** Returns the highest offset that a lookup is waiting for, or -1. */
  long awaitedOffset() {
    return isEmpty()
        ? -1
        : awaitedEnds.values().stream().mapToLong(LeaderOffset::offset).max().orElse(-1);
  }

  void completeReached() {
    awaitedEnds.forEach(this::completeIfReached);
  }

  void releaseAll() {
    awaitedEnds.keySet().forEach(waiting -> waiting.complete(null));
  }

  /** Releases all present and future waiters. */
  void close() {
    closed = true;
    releaseAll();
  }

  private void completeIfReached(CompletableFuture<Void> reached, LeaderOffset end) {
    if (closed || state.hasReached(end.offset(), end.leaderEpoch())) {
      reached.complete(null);
    }
  }
}
