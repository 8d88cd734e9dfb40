package io.whence.source.kafka.replica;

import io.whence.kafka.Deadline;
import io.whence.log.LogSnapshot;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.KafkaWait;
import io.whence.model.Position;
import io.whence.model.TopicPartition;
import io.whence.source.BrokerWait;
import io.whence.source.PartitionLogs;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Provides log snapshots for a topic's partitions. For a partition without a caught-up local
 * replica, the snapshot contains only the start and end offsets that ListOffsets returned.
 * Immutable.
 */
public final class LeaderBounds implements PartitionLogs {
  private final FollowedTopic topic;
  private final Set<Integer> queriedPartitions;
  private final Map<String, CompletableFuture<Map<Integer, Integer>>> leaderIds;

  /**
   * The ListOffsets responses for the log start offsets, last stable offsets and high watermarks,
   * in that order.
   */
  private final List<Map<TopicPartition, CompletableFuture<LeaderOffset>>> offsets;

  private LeaderBounds(
      FollowedTopic topic,
      Set<Integer> queriedPartitions,
      Map<String, CompletableFuture<Map<Integer, Integer>>> leaderIds,
      List<Map<TopicPartition, CompletableFuture<LeaderOffset>>> offsets) {
    this.topic = topic;
    this.queriedPartitions = queriedPartitions;
    this.leaderIds = leaderIds;
    this.offsets = offsets;
  }

  /**
   * Queries the leaders for the offsets of the given partitions that have no caught-up replica.
   * Blocks until the leaders respond or the deadline passes.
   */
  public static PartitionLogs list(
      Leaders leaders,
      FollowedTopic topic,
      List<Integer> partitions,
      Deadline deadline,
      Cancellation cancellation) {
    Set<Integer> partitionsToQuery =
        partitions.stream()
            .filter(number -> number < topic.count())
            .filter(number -> !topic.isLocal(number))
            .collect(Collectors.toSet());
    if (partitionsToQuery.isEmpty()) {
      return topic;
    }
    try (KafkaWait unused = KafkaWait.begin()) {
      var leaderIds =
          BrokerWait.block(
              cancellation,
              wait ->
                  wait.await(
                      deadline.remaining(),
                      () -> leaders.leaderIds(List.of(topic.name())),
                      Map::values));
      Set<Integer> partitionsWithLeader =
          Objects.requireNonNull(leaderIds.get(topic.name()))
              .exceptionally(failure -> Map.of())
              .getNow(Map.of())
              .keySet();
      List<TopicPartition> topicPartitions =
          partitionsToQuery.stream()
              .filter(partitionsWithLeader::contains)
              .map(number -> new TopicPartition(topic.name(), number))
              .toList();
      var offsets =
          BrokerWait.block(
              cancellation,
              wait ->
                  wait.await(
                      deadline.remaining(),
                      () -> send(leaders, topicPartitions, deadline.remaining()),
                      requests ->
                          requests.stream().flatMap(each -> each.values().stream()).toList()));
      return new LeaderBounds(topic, partitionsToQuery, leaderIds, offsets);
    }
  }

  private static List<Map<TopicPartition, CompletableFuture<LeaderOffset>>> send(
      Leaders leaders, List<TopicPartition> partitions, Duration timeout) {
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
    if (!queriedPartitions.contains(number)) {
      return topic.snapshot(number);
    }
    KafkaPartition partition = topic.partitionIdentifier(number);
    LeaderResponses.get(partition, "DescribeTopics", leaderIds.get(topic.name()));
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
