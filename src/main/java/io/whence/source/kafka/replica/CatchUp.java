package io.whence.source.kafka.replica;

import io.smallrye.mutiny.Uni;
import io.whence.kafka.Deadline;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.Position;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.source.BrokerWait;
import io.whence.source.kafka.fetch.FetchFault;
import io.whence.source.kafka.fetch.FetchedBounds;
import io.whence.source.kafka.fetch.direct.LogEndBatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Confirms that replicas have reached their leaders' high watermarks. It sends one ListOffsets
 * request per leader, shared with concurrent calls, then waits for the running fetchers to reach
 * those offsets. Thread safety: one thread at a time.
 */
public final class CatchUp {
  static final String NOT_NOW = "cannot be fetched: ";
  private static final Position END = new Position.Latest();

  private final Leaders leaders;
  private final Deadline deadline;
  private final BrokerWait wait;
  private final long startNanos = System.nanoTime();

  private final Consumer<LogEndBatch> logEnds;
  private final LogEndBatch batch = new LogEndBatch(this::listWithAdmin);
  private final List<Pending> partitions = new ArrayList<>();
  private final Map<FollowedPartition, LeaderOffset> behind = new HashMap<>();
  private final Map<TopicPartition, WhenceException> failures = new HashMap<>();

  /** {@code before} holds the bounds last fetched before ListOffsets was sent. */
  private record Pending(
      FollowedPartition partition, FetchedBounds before, LogEndBatch.Entry end) {}

  /** {@code leaders} lists the log ends that {@code logEnds} declines. */
  public CatchUp(
      Consumer<LogEndBatch> logEnds, Leaders leaders, Duration timeout, BrokerWait wait) {
    this.logEnds = logEnds;
    this.leaders = leaders;
    this.deadline = Deadline.in(timeout);
    this.wait = wait;
  }

  /**
   * Adds a partition. One that is failing or still in its initial catch-up fails without a request.
   */
  public void add(FollowedPartition partition) {
    add(partition, partition.partition(), partition.topicId());
  }

  /** Takes the name and ID from the caller, whose copies are in the CPU cache. */
  private void add(FollowedPartition partition, TopicPartition name, TopicId id) {
    Optional<FetchFault> fault = partition.fault();
    if (fault.isPresent()) {
      fail(partition, fault.get().reason(), NOT_NOW + fault.get().message());
    } else if (partition.isCaughtUp()) {
      partition
          .bounds()
          .ifPresent(
              bounds ->
                  partitions.add(
                      new Pending(partition, bounds, batch.add(name, id, bounds.leaderEpoch()))));
    } else {
      fail(partition, ErrorReason.NOT_READY, "has not caught up with its leader yet; retry later");
    }
  }

  /**
   * Adds a partition of a topic, or fails it with {@code NOT_FOLLOWED} if the topic is not indexed.
   */
  public void add(FollowedTopic topic, TopicPartition partition) {
    if (topic.hosts(partition.partition())) {
      add(topic.partition(partition.partition()), partition, topic.id());
    } else {
      failures.put(partition, topic.notIndexed(partition.partition()));
    }
  }

  /** Emits the partitions that could not be confirmed. */
  public Uni<Map<TopicPartition, WhenceException>> confirm() {
    if (partitions.isEmpty()) {
      return Uni.createFrom().item(failures);
    }
    return wait.await(deadline.remaining(), this::listOffsets, List::of)
        .invoke(() -> partitions.forEach(this::readEnd))
        .chain(this::awaitFetchers)
        .invoke(() -> behind.forEach(this::complete))
        .replaceWith(failures)
        .onFailure(BrokerWait::isOverloaded)
        .recoverWithItem(
            overload -> {
              partitions.forEach(
                  p -> failures.putIfAbsent(p.end.partition(), (WhenceException) overload));
              return failures;
            });
  }

  private CompletableFuture<Void> listOffsets() {
    logEnds.accept(batch);
    // Overlaps the cache misses of readEnd with each other and with the round trip.
    for (Pending pending : partitions) {
      pending.partition.prefetch();
    }
    return batch.done();
  }

  private void listWithAdmin(List<LogEndBatch.Entry> entries) {
    Map<TopicPartition, Position> positions = new HashMap<>();
    entries.forEach(entry -> positions.put(entry.partition(), END));
    Map<TopicPartition, CompletableFuture<LeaderOffset>> responses;
    try {
      responses = leaders.ask(positions, IsolationLevel.READ_UNCOMMITTED, deadline.remaining());
    } catch (RuntimeException e) {
      entries.forEach(entry -> entry.fail(e));
      return;
    }
    for (LogEndBatch.Entry entry : entries) {
      var unused =
          Objects.requireNonNull(responses.get(entry.partition()))
              .whenComplete(
                  (end, failure) -> {
                    if (failure == null) {
                      entry.complete(end.offset(), end.leaderEpoch());
                    } else {
                      entry.fail(failure);
                    }
                  });
    }
  }

  private void readEnd(Pending pending) {
    FollowedPartition partition = pending.partition;
    if (!pending.end.isDone()) {
      failures.put(partition.partition(), LeaderResponses.timedOut(partition.id(), "ListOffsets"));
      return;
    }
    Throwable failure = pending.end.failure();
    LeaderOffset end = new LeaderOffset(pending.end.offset(), -1, pending.end.leaderEpoch());
    if (failure != null) {
      failures.put(
          partition.partition(), LeaderResponses.failed(partition.id(), "ListOffsets", failure));
    } else if (end.isBefore(pending.before)) {
      fail(
          partition,
          ErrorReason.LEADER_UNAVAILABLE,
          "has an older log end than previously observed, so its leader changed or the topic was recreated; retry");
    } else if (partition.hasReached(end)) {
      partition.completeAsOf(startNanos);
    } else {
      behind.put(partition, end);
    }
  }

  private Uni<?> awaitFetchers() {
    if (behind.isEmpty()) {
      return Uni.createFrom().voidItem();
    }
    List<CompletableFuture<?>> fetches = new ArrayList<>();
    behind.forEach((partition, end) -> fetches.add(partition.whenReached(end)));
    return wait.await(deadline.remaining(), () -> fetches, futures -> futures)
        // Without a permit, only the partitions that are still behind fail.
        .onFailure(BrokerWait::isOverloaded)
        .recoverWithNull()
        .eventually(() -> fetches.forEach(future -> future.complete(null)));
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
