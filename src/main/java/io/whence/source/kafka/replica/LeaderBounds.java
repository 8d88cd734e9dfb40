package io.whence.source.kafka.replica;

import io.smallrye.mutiny.Uni;
import io.whence.kafka.Deadline;
import io.whence.kafka.Retries;
import io.whence.log.LogSnapshot;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.Position;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.source.BrokerWait;
import io.whence.source.PartitionLogs;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Provides log snapshots for a topic's partitions. For a partition without a caught-up local
 * replica, the snapshot contains only the start and end offsets that ListOffsets returned.
 * Immutable once emitted.
 */
public final class LeaderBounds implements PartitionLogs {
  private final Leaders leaders;
  private final FollowedTopic topic;
  private final BrokerWait wait;
  private final Map<Integer, LogSnapshot> snapshots = new HashMap<>();
  private final Map<Integer, WhenceException> failures = new HashMap<>();

  private LeaderBounds(Leaders leaders, FollowedTopic topic, BrokerWait wait) {
    this.leaders = leaders;
    this.topic = topic;
    this.wait = wait;
  }

  /** Like {@link #query}, for those of the partitions that have no usable replica. */
  public static Uni<PartitionLogs> list(
      Leaders leaders,
      FollowedTopic topic,
      List<Integer> partitions,
      Retries<TopicPartition> retries,
      BrokerWait wait) {
    List<Integer> remote =
        partitions.stream()
            .filter(
                number ->
                    number < topic.count()
                        && (!topic.isLocal(number) || topic.partition(number).prefersBrokers(true)))
            .distinct()
            .toList();
    return remote.isEmpty()
        ? Uni.createFrom().item(topic)
        : query(leaders, topic, remote, retries, wait);
  }

  /** Queries the leaders for the bounds of existing partitions, and waits out elections. */
  public static Uni<PartitionLogs> query(
      Leaders leaders,
      FollowedTopic topic,
      List<Integer> partitions,
      Retries<TopicPartition> retries,
      BrokerWait wait) {
    LeaderBounds bounds = new LeaderBounds(leaders, topic, wait);
    List<TopicPartition> keys =
        partitions.stream().map(number -> new TopicPartition(topic.name(), number)).toList();
    return retries
        .run(keys, wait.cancellation(), wait::backOff, bounds::attempt)
        .invoke(errors -> errors.forEach((key, e) -> bounds.failures.put(key.partition(), e)))
        .replaceWith(bounds);
  }

  private Uni<Map<TopicPartition, WhenceException>> attempt(
      Collection<TopicPartition> partitions, Duration timeout) {
    Deadline deadline = Deadline.in(timeout);
    return wait.await(timeout, () -> leaders.leaderIds(List.of(topic.name())), Map::values)
        .map(responses -> Objects.requireNonNull(responses.get(topic.name())))
        .chain(
            response -> {
              // A response that arrives after the wait must not change the outcome halfway.
              var leaderIds =
                  response.isDone() ? response : new CompletableFuture<Map<Integer, Integer>>();
              Set<Integer> led =
                  leaderIds.exceptionally(failure -> Map.of()).getNow(Map.of()).keySet();
              List<TopicPartition> queried =
                  partitions.stream().filter(each -> led.contains(each.partition())).toList();
              return wait.await(
                      deadline.remaining(),
                      () -> send(queried, deadline.remaining()),
                      sent -> sent.stream().flatMap(each -> each.values().stream()).toList())
                  .map(offsets -> store(partitions, leaderIds, offsets));
            });
  }

  private Map<TopicPartition, WhenceException> store(
      Collection<TopicPartition> partitions,
      CompletableFuture<Map<Integer, Integer>> leaderIds,
      List<Map<TopicPartition, CompletableFuture<LeaderOffset>>> offsets) {
    Map<TopicPartition, WhenceException> errors = new HashMap<>();
    for (TopicPartition key : partitions) {
      try {
        KafkaPartition partition = topic.partitionIdentifier(key.partition());
        LeaderResponses.get(partition, "DescribeTopics", leaderIds);
        snapshots.put(key.partition(), toSnapshot(partition, offsets));
      } catch (WhenceException e) {
        errors.put(key, e);
      }
    }
    return errors;
  }

  /** Requests the log start offsets, last stable offsets and high watermarks, in that order. */
  private List<Map<TopicPartition, CompletableFuture<LeaderOffset>>> send(
      List<TopicPartition> partitions, Duration timeout) {
    Map<TopicPartition, Position> starts = new HashMap<>();
    Map<TopicPartition, Position> ends = new HashMap<>();
    for (TopicPartition partition : partitions) {
      starts.put(partition, new Position.Earliest());
      ends.put(partition, new Position.Latest());
    }
    return List.of(
        leaders.listOffsets(starts, IsolationLevel.READ_UNCOMMITTED, timeout),
        leaders.listOffsets(ends, IsolationLevel.READ_COMMITTED, timeout),
        leaders.listOffsets(ends, IsolationLevel.READ_UNCOMMITTED, timeout));
  }

  @Override
  public int count() {
    return topic.count();
  }

  @Override
  public LogSnapshot snapshot(int number) {
    WhenceException failure = failures.get(number);
    if (failure != null) {
      throw failure;
    }
    LogSnapshot listed = snapshots.get(number);
    return listed == null ? topic.snapshot(number) : listed;
  }

  private LogSnapshot toSnapshot(
      KafkaPartition partition,
      List<Map<TopicPartition, CompletableFuture<LeaderOffset>>> offsets) {
    if (!offsets.get(0).containsKey(partition.partition())) {
      throw partition.failure(ErrorReason.LEADER_UNAVAILABLE, "has no leader; retry later");
    }
    long[] bounds =
        offsets.stream()
            .mapToLong(
                each ->
                    LeaderResponses.get(partition, "ListOffsets", each.get(partition.partition()))
                        .offset())
            .toArray();
    return LogSnapshot.unindexed(
        topic.source(), bounds[0], bounds[1], Math.max(bounds[0], bounds[2]));
  }
}
