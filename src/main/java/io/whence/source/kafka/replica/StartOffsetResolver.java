package io.whence.source.kafka.replica;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.whence.kafka.KafkaFault;
import io.whence.model.TopicPartition;
import io.whence.source.kafka.replica.StartOffsets.StartPosition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Passes partitions to the fetchers once their start offset is known. A partition is passed on
 * immediately if its replica already has a position, or if the source is configured with {@code
 * start=earliest}. Any other partition needs a ListOffsets request first. Thread-safe.
 *
 * <p>Invariants: no ListOffsets request is sent for a partition without a leader, each partition
 * has at most one lookup in flight, and a failed lookup is not retried until the next call to
 * {@link #lookUpOffsets}.
 */
public final class StartOffsetResolver implements Follower {
  private final Leaders leaders;
  private final StartOffsets startOffsets;
  private final Follower fetchers;
  private final Executor executor;

  /** The partitions without a start offset. */
  @GuardedBy("this")
  private final Set<FollowedPartition> waiting = new HashSet<>();

  /** The waiting partitions whose lookup is in flight. */
  @GuardedBy("this")
  private final Set<FollowedPartition> inFlight = new HashSet<>();

  @GuardedBy("this")
  private final Set<FollowedPartition> batched = new LinkedHashSet<>();

  @GuardedBy("this")
  private boolean batching;

  /** {@code executor} runs the response handlers, which access files. */
  public StartOffsetResolver(
      Leaders leaders, StartOffsets startOffsets, Follower fetchers, Executor executor) {
    this.leaders = leaders;
    this.startOffsets = startOffsets;
    this.fetchers = fetchers;
    this.executor = executor;
  }

  @Override
  public void follow(FollowedPartition partition) {
    boolean needsStartOffset = partition.needsStartOffset();
    synchronized (this) {
      if (needsStartOffset) {
        waiting.add(partition);
      } else if (batching) {
        batched.add(partition);
      } else {
        fetchers.follow(partition);
      }
    }
  }

  /**
   * Passes on the partitions that {@code opening} follows only when it ends. A fetcher would
   * otherwise request the metadata of all its topics again for each new one.
   */
  public void followTogether(Runnable opening) {
    synchronized (this) {
      batching = true;
    }
    try {
      opening.run();
    } finally {
      synchronized (this) {
        batching = false;
        batched.forEach(fetchers::follow);
        batched.clear();
      }
    }
  }

  @Override
  public void unfollow(FollowedPartition partition) {
    synchronized (this) {
      waiting.remove(partition);
      batched.remove(partition);
    }
    fetchers.unfollow(partition);
  }

  /**
   * Discards the partitions that are waiting for a start offset, so that they are never fetched.
   */
  public synchronized void close() {
    waiting.clear();
    batched.clear();
  }

  /** Looks up the start offsets of the waiting partitions. Does not block. */
  public void lookUpOffsets() {
    List<FollowedPartition> batch;
    synchronized (this) {
      batch = new ArrayList<>(waiting);
      batch.removeAll(inFlight);
      inFlight.addAll(batch);
    }
    if (batch.isEmpty()) {
      return;
    }
    Map<String, CompletableFuture<Map<Integer, Integer>>> leaderIds =
        leaders.leaderIds(
            batch.stream().map(each -> each.partition().topic()).collect(Collectors.toSet()));
    StartOffsets.whenAllDone(leaderIds.values())
        .thenRun(() -> listOffsetsPerLeader(batch, leaderIds))
        .whenComplete(
            (done, failure) -> {
              if (failure != null) {
                batch.forEach(partition -> complete(partition, null, failure));
              }
            });
  }

  /**
   * Makes a separate ListOffsets call for each leader, so that an unresponsive leader delays only
   * its own partitions.
   */
  private void listOffsetsPerLeader(
      List<FollowedPartition> batch,
      Map<String, CompletableFuture<Map<Integer, Integer>>> leaderIds) {
    Map<Integer, List<FollowedPartition>> partitionsByLeader = new HashMap<>();
    for (FollowedPartition partition : batch) {
      TopicPartition topicPartition = partition.partition();
      CompletionStage<Map<Integer, Integer>> topicLeaders =
          Objects.requireNonNull(leaderIds.get(topicPartition.topic()));
      topicLeaders.whenComplete(
          (leaderByPartition, failure) -> {
            Integer leaderId =
                failure == null ? leaderByPartition.get(topicPartition.partition()) : null;
            if (leaderId == null) {
              complete(
                  partition,
                  null,
                  failure == null ? new NoLeaderException(topicPartition) : failure);
            } else {
              partitionsByLeader.computeIfAbsent(leaderId, any -> new ArrayList<>()).add(partition);
            }
          });
    }
    partitionsByLeader.values().forEach(this::listOffsets);
  }

  private void listOffsets(Collection<FollowedPartition> partitions) {
    Map<TopicPartition, CompletableFuture<StartPosition>> startPositions =
        startOffsets.of(partitions.stream().map(FollowedPartition::partition).toList());
    for (FollowedPartition partition : partitions) {
      CompletionStage<StartPosition> response =
          Objects.requireNonNull(startPositions.get(partition.partition()));
      response.whenComplete(
          (startPosition, failure) -> complete(partition, startPosition, failure));
    }
  }

  private void complete(
      FollowedPartition partition,
      @Nullable StartPosition startPosition,
      @Nullable Throwable failure) {
    executor.execute(() -> start(partition, startPosition, failure));
  }

  private synchronized void start(
      FollowedPartition partition,
      @Nullable StartPosition startPosition,
      @Nullable Throwable failure) {
    inFlight.remove(partition);
    if (!waiting.contains(partition)) {
      return; // Its topic was deleted, or the server is shutting down.
    }
    if (failure != null) {
      partition.failed(fault(failure));
    } else if (startPosition != null && partition.beginAt(startPosition)) {
      waiting.remove(partition);
      fetchers.follow(partition);
    }
  }

  private static KafkaFault fault(Throwable failure) {
    KafkaFault fault = KafkaFault.of(failure);
    return new KafkaFault(fault.reason(), "cannot determine the start offset: " + fault.message());
  }

  private static final class NoLeaderException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    NoLeaderException(TopicPartition partition) {
      super("partition " + partition + " has no leader", null, false, false);
    }
  }
}
