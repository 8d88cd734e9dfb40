package io.whence.source.kafka.replica;

import com.google.common.collect.Comparators;
import io.smallrye.mutiny.Uni;
import io.whence.kafka.Retries;
import io.whence.log.LogSnapshot;
import io.whence.model.IsolationLevel;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.remote.Brokers;
import io.whence.source.BrokerWait;
import io.whence.source.PartitionLogs;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Provides log snapshots for a topic's partitions. For a partition without a caught-up local
 * replica, the snapshot contains only the start and end offsets that ListOffsets returned.
 * Immutable once emitted.
 */
public final class LeaderBounds implements PartitionLogs {
  private static final Duration CROWDED_WAIT = Duration.ofSeconds(1);

  private final Brokers leaders;
  private final FollowedTopic topic;
  private final BrokerWait wait;
  private final Map<Integer, LogSnapshot> snapshots = new HashMap<>();
  private final Map<Integer, WhenceException> failures = new HashMap<>();

  private LeaderBounds(Brokers leaders, FollowedTopic topic, BrokerWait wait) {
    this.leaders = leaders;
    this.topic = topic;
    this.wait = wait;
  }

  /** Like {@link #query}, for those of the partitions that have no usable replica. */
  public static Uni<PartitionLogs> list(
      Brokers leaders,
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
      Brokers leaders,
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
    Duration limit = wait.isCrowded() ? Comparators.min(timeout, CROWDED_WAIT) : timeout;
    // The requests time out first, with a more specific error.
    return wait.await(
            limit,
            () -> send(partitions, limit.minus(limit.dividedBy(10))),
            sent -> sent.values().stream().flatMap(List::stream).toList())
        .map(this::store);
  }

  private Map<TopicPartition, WhenceException> store(
      Map<TopicPartition, List<CompletableFuture<Brokers.ListedOffset>>> responses) {
    Map<TopicPartition, WhenceException> errors = new HashMap<>();
    responses.forEach(
        (key, offsets) -> {
          try {
            snapshots.put(
                key.partition(), toSnapshot(topic.partitionIdentifier(key.partition()), offsets));
          } catch (WhenceException e) {
            errors.put(key, e);
          }
        });
    return errors;
  }

  /** Requests the log start offsets, last stable offsets and high watermarks, in that order. */
  private Map<TopicPartition, List<CompletableFuture<Brokers.ListedOffset>>> send(
      Collection<TopicPartition> partitions, Duration timeout) {
    Map<TopicPartition, List<CompletableFuture<Brokers.ListedOffset>>> responses = new HashMap<>();
    for (TopicPartition partition : partitions) {
      var all = new Brokers.Target(partition, topic.id(), IsolationLevel.READ_UNCOMMITTED);
      var committed = new Brokers.Target(partition, topic.id(), IsolationLevel.READ_COMMITTED);
      responses.put(
          partition,
          List.of(
              leaders.listOffset(all, Brokers.EARLIEST, timeout),
              leaders.listOffset(committed, Brokers.LATEST, timeout),
              leaders.listOffset(all, Brokers.LATEST, timeout)));
    }
    leaders.flush();
    return responses;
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
      KafkaPartition partition, List<CompletableFuture<Brokers.ListedOffset>> offsets) {
    long[] bounds =
        offsets.stream()
            .mapToLong(each -> LeaderResponses.get(partition, "ListOffsets", each).offset())
            .toArray();
    // A retry can change the order in which the leader reads the offsets.
    long highWatermark = Math.max(bounds[0], Math.max(bounds[1], bounds[2]));
    return LogSnapshot.unindexed(topic.source(), bounds[0], bounds[1], highWatermark);
  }
}
