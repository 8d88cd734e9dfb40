package io.whence.source;

import io.smallrye.mutiny.Uni;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.remote.Brokers;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Keeps a source's topics and replicas up to date with Kafka. The default methods describe a source
 * that has the only copy of its logs. Thread-safe.
 */
public interface Replication {
  Replication NONE = new Replication() {};

  /**
   * Refreshes the metadata used by {@link LogSource#topic} and {@link LogSource#logs} if the
   * metadata is older than {@code check} allows, and completes after the refresh. Call this method
   * only through {@code PartitionLookups}. It does not block.
   *
   * @return the topics whose check failed, with the reason
   */
  default Uni<Map<String, WhenceException>> checkTopics(
      Collection<String> topics, MetadataCheck check, BrokerWait wait) {
    return Uni.createFrom().item(Map.of());
  }

  /**
   * Emits the names of Kafka's current topics, to be passed to {@link #checkTopics}. Must be called
   * on a worker thread.
   */
  default Uni<List<String>> listTopicNames(BrokerWait wait) {
    return Uni.createFrom().item(List.of());
  }

  /** The replica freshness that a query requires. */
  enum Demand {
    /** The query confirms the log ends that it depends on. */
    CONFIRMS,
    /** The query skips the confirmation, so it needs the full fetch rate for a while. */
    READS_REPLICA,
    /** The query fails instead of waiting, so the source keeps its full rate until it is closed. */
    FAILS_IF_STALE
  }

  /** Records a query, which makes the source fetch more often. It does not block. */
  default void recordDemand(String topic, Demand demand) {}

  /** Starts checking a topic's metadata in the background. It does not block. */
  default void checkTopicSoon(String topic) {}

  /**
   * Blocks until a topic change is visible to this node's lookups, or until the timeout expires.
   */
  default void awaitChange(TopicChange change, Duration timeout) {}

  /**
   * Completes once the replicas contain all records that their leaders had when this method was
   * called. Call this method only through {@code PartitionLookups}. It does not block.
   *
   * @return the partitions that did not catch up, with the reason
   */
  default Uni<Map<TopicPartition, WhenceException>> catchUp(
      Collection<TopicPartition> partitions, BrokerWait wait) {
    return Uni.createFrom().item(Map.of());
  }

  /**
   * Returns the client that reads unindexed offsets. Call this method only through {@code
   * PartitionLookups}.
   */
  default Optional<Brokers> brokers() {
    return Optional.empty();
  }

  /** Returns the progress of the local replicas of the topics that match the filter. */
  default List<ReplicaProgress> replicas(Predicate<String> topicFilter) {
    return List.of();
  }

  default Optional<KafkaStatistics> statistics() {
    return Optional.empty();
  }
}
