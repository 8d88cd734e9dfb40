package io.whence.source.kafka.replica;

import io.whence.source.kafka.replica.StartOffsets.StartPosition;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Finds the offset at which a replica restarts after an out-of-range fetch. It uses the same start
 * setting as a new replica, and has at most one request in flight. Thread-safe.
 */
public final class ResetOffsetLookup {
  private final StartOffsets startOffsets;
  private final ReplicaFetchers fetchers;
  private final AtomicBoolean inFlight = new AtomicBoolean();

  public ResetOffsetLookup(StartOffsets startOffsets, ReplicaFetchers fetchers) {
    this.startOffsets = startOffsets;
    this.fetchers = fetchers;
  }

  StartOffsets startOffsets() {
    return startOffsets;
  }

  /**
   * Looks up the reset offset. On failure, the next out-of-range fetch retries.
   *
   * @param moveTo receives the offset before the fetcher reads the position again
   */
  void lookUp(FollowedPartition partition, Consumer<StartPosition> moveTo) {
    if (!inFlight.compareAndSet(false, true)) {
      return;
    }
    CompletionStage<StartPosition> response =
        Objects.requireNonNull(
            startOffsets.of(List.of(partition.partition())).get(partition.partition()));
    response.whenComplete(
        (startPosition, failure) -> {
          inFlight.set(false);
          if (failure == null) {
            moveTo.accept(startPosition);
          }
          fetchers.reposition(partition);
        });
  }
}
