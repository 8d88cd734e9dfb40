package io.whence.source.kafka.replica;

import io.whence.kafka.Deadline;
import io.whence.kafka.protocol.logend.LogEndBatch;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.Position;
import io.whence.model.RecoveredFailures;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Lists log end offsets with the admin client, as a fallback for the partitions that {@code
 * LogEndClient} cannot handle. Each instance is used for one request from a Whence client.
 * ListOffsets requests are sent from a worker thread, because recreating the admin client can
 * block. Thread-safe.
 */
final class AdminLogEnds {
  private static final Position END = new Position.Latest();

  private final Leaders leaders;
  private final Deadline deadline;
  private final Executor workers;

  /** The entries that will be sent together in the next ListOffsets call. Guarded by this. */
  private List<Entry> queued = new ArrayList<>();

  private record Entry(LogEndBatch batch, int index) {
    TopicPartition partition() {
      return new TopicPartition(batch.topic(), batch.partition(index));
    }
  }

  AdminLogEnds(Leaders leaders, Deadline deadline, Executor workers) {
    this.leaders = leaders;
    this.deadline = deadline;
    this.workers = workers;
  }

  /**
   * Queues the batch entries (partitions) at the given indexes, and completes them when the
   * ListOffsets response arrives. Does not block.
   */
  void list(LogEndBatch batch, int[] indexes) {
    boolean isScheduled;
    synchronized (this) {
      isScheduled = !queued.isEmpty();
      for (int index : indexes) {
        queued.add(new Entry(batch, index));
      }
    }
    if (!isScheduled) {
      try {
        workers.execute(() -> send(drainQueue()));
      } catch (RejectedExecutionException e) {
        fail(
            drainQueue(),
            WhenceException.of(
                ErrorReason.OVERLOADED, "no worker is free to contact the leaders; retry later"));
      } catch (RuntimeException e) {
        RecoveredFailures.logIfUnexpected("cannot schedule a ListOffsets request", e);
        fail(drainQueue(), e);
      }
    }
  }

  private synchronized List<Entry> drainQueue() {
    List<Entry> entries = queued;
    queued = new ArrayList<>();
    return entries;
  }

  private void send(List<Entry> entries) {
    Map<TopicPartition, Position> positions = new HashMap<>();
    entries.forEach(entry -> positions.put(entry.partition(), END));
    Map<TopicPartition, CompletableFuture<LeaderOffset>> responses;
    try {
      responses =
          leaders.listOffsets(positions, IsolationLevel.READ_UNCOMMITTED, deadline.remaining());
    } catch (RuntimeException e) {
      fail(entries, e);
      return;
    }
    for (Entry entry : entries) {
      var unused =
          Objects.requireNonNull(responses.get(entry.partition()))
              .whenComplete(
                  (end, failure) -> {
                    if (failure == null) {
                      entry.batch.complete(entry.index, end.offset(), end.leaderEpoch());
                    } else {
                      entry.batch.fail(entry.index, failure);
                    }
                  });
    }
  }

  private static void fail(List<Entry> entries, Throwable cause) {
    entries.forEach(entry -> entry.batch.fail(entry.index, cause));
  }
}
