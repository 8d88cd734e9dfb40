package io.whence.source.kafka.replica;

import io.smallrye.mutiny.Uni;
import io.whence.kafka.Deadline;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.Position;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.source.BrokerWait;
import io.whence.source.kafka.fetch.FetchFault;
import io.whence.source.kafka.fetch.FetchedBounds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Confirms that replicas have reached their leaders' high watermarks. It sends one ListOffsets
 * request per leader, then waits for the running fetchers to reach those offsets. Thread safety:
 * one thread at a time.
 */
public final class CatchUp {
  static final String NOT_NOW = "cannot be fetched: ";
  private static final Position END = new Position.Latest();

  private final Leaders leaders;
  private final Deadline deadline;
  private final BrokerWait wait;
  private final long startNanos = System.nanoTime();

  /** The bounds last fetched before ListOffsets was sent. */
  private final Map<FollowedPartition, FetchedBounds> partitions = new LinkedHashMap<>();

  private final Map<FollowedPartition, LeaderOffset> ends = new HashMap<>();
  private final Map<TopicPartition, WhenceException> failures = new HashMap<>();

  public CatchUp(Leaders leaders, Duration timeout, BrokerWait wait) {
    this.leaders = leaders;
    this.deadline = Deadline.in(timeout);
    this.wait = wait;
  }

  /**
   * Adds a partition. One that is failing or still in its initial catch-up fails without a request.
   */
  public void add(FollowedPartition partition) {
    Optional<FetchFault> fault = partition.fault();
    if (fault.isPresent()) {
      fail(partition, fault.get().reason(), NOT_NOW + fault.get().message());
    } else if (partition.isCaughtUp()) {
      partition.bounds().ifPresent(bounds -> partitions.put(partition, bounds));
    } else {
      fail(partition, ErrorReason.NOT_READY, "has not caught up with its leader yet; retry later");
    }
  }

  /**
   * Adds a partition of a topic, or fails it with {@code NOT_FOLLOWED} if the topic is not indexed.
   */
  public void add(FollowedTopic topic, TopicPartition partition) {
    if (topic.isIndexed()) {
      add(topic.partition(partition.partition()));
    } else {
      failures.put(partition, topic.notIndexed(partition.partition()));
    }
  }

  /** Emits the partitions that could not be confirmed. */
  public Uni<Map<TopicPartition, WhenceException>> confirm() {
    if (partitions.isEmpty()) {
      return Uni.createFrom().item(failures);
    }
    return wait.await(deadline.remaining(), this::listOffsets, Map::values)
        .invoke(
            responses ->
                partitions.forEach((partition, before) -> readEnd(partition, before, responses)))
        .chain(this::awaitFetchers)
        .invoke(() -> ends.forEach(this::complete))
        .replaceWith(failures)
        .onFailure(BrokerWait::isOverloaded)
        .recoverWithItem(
            overload -> {
              partitions
                  .keySet()
                  .forEach(p -> failures.putIfAbsent(p.partition(), (WhenceException) overload));
              return failures;
            });
  }

  private Map<TopicPartition, CompletableFuture<LeaderOffset>> listOffsets() {
    Map<TopicPartition, Position> positions = new HashMap<>();
    partitions.keySet().forEach(partition -> positions.put(partition.partition(), END));
    return leaders.ask(positions, IsolationLevel.READ_UNCOMMITTED, deadline.remaining());
  }

  private void readEnd(
      FollowedPartition partition,
      FetchedBounds before,
      Map<TopicPartition, CompletableFuture<LeaderOffset>> responses) {
    try {
      LeaderOffset end =
          LeaderResponses.get(partition, "ListOffsets", responses.get(partition.partition()));
      if (end.isBefore(before)) {
        fail(
            partition,
            ErrorReason.LEADER_UNAVAILABLE,
            "has an older log end than previously observed, so its leader changed or the topic was recreated; retry");
      } else {
        ends.put(partition, end);
      }
    } catch (WhenceException e) {
      failures.put(partition.partition(), e);
    }
  }

  private Uni<?> awaitFetchers() {
    List<CompletableFuture<?>> behind = new ArrayList<>();
    ends.forEach(
        (partition, end) -> {
          if (!partition.hasReached(end)) {
            behind.add(partition.whenReached(end));
          }
        });
    return behind.isEmpty()
        ? Uni.createFrom().voidItem()
        : wait.await(deadline.remaining(), () -> behind, futures -> futures)
            // Without a permit, only the partitions that are still behind fail.
            .onFailure(BrokerWait::isOverloaded)
            .recoverWithNull()
            .eventually(() -> behind.forEach(future -> future.complete(null)));
  }

  private void complete(FollowedPartition partition, LeaderOffset end) {
    if (partition.hasReached(end)) {
      partition.completeAsOf(startNanos);
    } else {
      fail(
          partition,
          ErrorReason.LEADER_UNAVAILABLE,
          "did not reach the leader's offset "
              + end.offset()
              + " in time; retry, or check the fetch rate");
    }
  }

  private void fail(FollowedPartition partition, ErrorReason reason, String problem) {
    failures.put(partition.partition(), partition.failure(reason, problem));
  }
}
