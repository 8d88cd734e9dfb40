package io.whence.service.lookup;

import io.smallrye.mutiny.Uni;
import io.whence.log.LogSnapshot;
import io.whence.model.ErrorReason;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.remote.Brokers;
import io.whence.source.BrokerWait;
import io.whence.source.PartitionLogs;
import io.whence.source.TopicInfo;
import io.whence.testkit.StubLogSource;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** A source with topics of any size, whose logs the test supplies. Thread safety: single-writer. */
public final class SharedLogs extends StubLogSource {
  private final Map<String, PartitionLogs> topics = new TreeMap<>();
  private @Nullable Leaders leaders;
  private long stalenessMs = 5;

  private @Nullable Brokers brokers;

  int topicLookups;
  int confirmations;

  /** If set, confirmations complete only after this future. */
  @Nullable CompletableFuture<Void> roundTrip;

  public SharedLogs() {
    super("shared");
  }

  /** Simulates partition leaders, which may be ahead of the replicas. */
  @FunctionalInterface
  interface Leaders {
    /** Brings the replicas up to date, and returns the partitions that failed. */
    Map<TopicPartition, WhenceException> follow(Collection<TopicPartition> partitions);
  }

  /** Turns the source into a follower of these leaders. */
  void follow(Leaders newLeaders) {
    leaders = newLeaders;
  }

  /** Sets the staleness of all logs. */
  void stalenessMs(long newStalenessMs) {
    stalenessMs = newStalenessMs;
  }

  void useBrokers(Brokers newBrokers) {
    brokers = newBrokers;
  }

  @Override
  public Optional<Brokers> brokers() {
    return Optional.ofNullable(brokers);
  }

  @Override
  public TopicInfo topic(String topic) {
    return new TopicInfo(topic, new TopicId(new UUID(1, 2)), logs(topic).count(), Map.of());
  }

  @Override
  public boolean isFollower() {
    return leaders != null;
  }

  @Override
  public Uni<Map<TopicPartition, WhenceException>> catchUp(
      Collection<TopicPartition> partitions, BrokerWait wait) {
    confirmations++;
    Leaders current = Objects.requireNonNull(leaders);
    CompletableFuture<Void> response = roundTrip;
    return response == null
        ? Uni.createFrom().item(current.follow(partitions))
        : wait.await(Duration.ofHours(1), () -> response, List::of)
            .map(done -> current.follow(partitions));
  }

  /** Adds or replaces a topic. */
  public void put(String topic, int partitionCount, IntFunction<LogSnapshot> logs) {
    topics.put(
        topic,
        partitions(
            partitionCount,
            partition -> {
              if (partition >= partitionCount) {
                throw WhenceException.of(
                    ErrorReason.UNKNOWN_PARTITION,
                    "no partition " + partition,
                    "partition",
                    partition);
              }
              return logs.apply(partition);
            }));
  }

  void put(String topic, PartitionLogs logs) {
    topics.put(topic, logs);
  }

  @Override
  public PartitionLogs logs(String topic) {
    topicLookups++;
    PartitionLogs logs = topics.get(topic);
    if (logs == null) {
      throw WhenceException.of(ErrorReason.UNKNOWN_TOPIC, "no topic '" + topic + "'");
    }
    return logs;
  }

  @Override
  public List<TopicInfo> topics() {
    return topics.keySet().stream().map(this::topic).toList();
  }

  @Override
  public long stalenessMs() {
    return stalenessMs;
  }
}
