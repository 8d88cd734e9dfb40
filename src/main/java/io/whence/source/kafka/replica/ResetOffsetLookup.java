package io.whence.source.kafka.replica;

import io.whence.source.kafka.replica.StartOffsets.StartPosition;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Finds the offset at which a replica restarts after an out-of-range fetch. The offset is chosen by
 * the source's {@code start} setting, as it is for a new replica. At most one request is in flight
 * at a time. Thread-safe.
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
   * Looks up the reset offset. If the lookup fails, it is retried after the next out-of-range
   * fetch.
   *
   * @param onResult is called with the reset offset before the fetcher is notified of the new
   *     position
   */
  void lookUp(FollowedPartition partition, Consumer<StartPosition> onResult) {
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
            onResult.accept(startPosition);
          }
          fetchers.reposition(partition);
        });
  }
}
