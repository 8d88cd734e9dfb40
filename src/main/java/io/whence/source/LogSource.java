package io.whence.source;

import io.smallrye.mutiny.Uni;
import io.whence.cluster.Cluster;
import io.whence.decode.EventTimeSetting;
import io.whence.log.LogSnapshot;
import io.whence.log.LogWatch;
import io.whence.log.StoredRecord;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.remote.Brokers;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A named set of topics and their logs. A source is either a Kafka cluster that Whence replicates,
 * an archive (a broker's log directories, opened read-only) or a set of logs that this server
 * writes itself. Thread-safe.
 *
 * <p>Accessing an unknown topic fails with {@code UNKNOWN_TOPIC}, an unknown partition with {@code
 * UNKNOWN_PARTITION}, and any access before {@link #isReady()} returns true with {@code NOT_READY}.
 * All of these are {@link WhenceException}s.
 */
public interface LogSource {
  String name();

  SourceKind kind();

  /**
   * Returns the event-time setting, or empty if the index stores record timestamps. An event time
   * is a time that is extracted from a record's key, value or header. Records from {@link #read}
   * and {@link #scan} keep their record timestamp.
   */
  default Optional<EventTimeSetting> eventTime() {
    return Optional.empty();
  }

  /** Returns whether the logs are loaded. */
  boolean isReady();

  default SourceHealth health() {
    return SourceHealth.of(isReady() ? SourceHealth.State.READY : SourceHealth.State.LOADING, "");
  }

  /** Returns warnings for the operator, such as unreadable directories. */
  List<String> warnings();

  /** Returns the writer, or empty if the source is read-only. */
  default Optional<SourceWriter> writer() {
    return Optional.empty();
  }

  /**
   * Blocks until a topic change is visible to this node's lookups, or until the timeout expires.
   */
  default void awaitChange(TopicChange change, Duration timeout) {}

  /** Returns all topics, sorted by name. */
  List<TopicInfo> topics();

  TopicInfo topic(String topic);

  /**
   * Refreshes the metadata used by {@link #topic} and {@link #logs} if the metadata is older than
   * {@code check} allows, and completes after the refresh. Call this method only through {@code
   * PartitionLookups}. It does not block.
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

  /**
   * Emits the configuration of existing topics, keyed by Kafka's setting names. A topic's map is
   * empty if Kafka denies DescribeConfigs, and a topic is omitted if its configuration cannot be
   * read now. It does not block.
   */
  default Uni<Map<String, Map<String, String>>> topicConfigs(
      Collection<String> topics, BrokerWait wait) {
    Map<String, Map<String, String>> configs = new HashMap<>();
    for (String name : topics) {
      try {
        configs.put(name, topic(name).config());
      } catch (WhenceException e) {
        // Unless the call was cancelled, the topic was just deleted, so omit it.
        wait.cancellation().check();
      }
    }
    return Uni.createFrom().item(configs);
  }

  /** Starts checking a topic's metadata in the background. It does not block. */
  default void checkTopicSoon(String topic) {}

  /** Returns the logs of a topic. Takes no lock. */
  PartitionLogs logs(String topic);

  default LogSnapshot snapshot(TopicPartition partition) {
    return logs(partition.topic()).snapshot(partition.partition());
  }

  /**
   * Reads the records of a snapshot that are visible at the requested isolation level, including
   * keys and values. The records come from disk or from a broker.
   *
   * @throws WhenceException {@code STALE_TOPIC} if the topic was recreated in Kafka and this source
   *     still has the old topic. After a successful read, the caller must also verify that the
   *     topic ID has not changed.
   */
  default List<StoredRecord> read(LogSnapshot log, ReadRange range, Cancellation cancellation) {
    return log.read(
        range.offset(), range.maxRecords(), range.maxBytes(), range.isolation(), cancellation);
  }

  /**
   * Returns a snapshot for {@link #read}, even if the partition is not indexed. This may wait for
   * brokers.
   */
  default LogSnapshot snapshotForRead(TopicPartition partition, Cancellation cancellation) {
    return snapshot(partition);
  }

  /**
   * Starts a scan of at most one range per partition. No records are read until the first chunk is
   * requested.
   */
  default RecordScan scan(
      List<RecordScan.Range> ranges, IsolationLevel isolation, Cancellation cancellation) {
    return new LocalScan(this, ranges, isolation, cancellation);
  }

  /**
   * Returns logs for DescribeTopic, which needs only the start and end offsets. An unindexed
   * partition gets a snapshot without segments. This may wait for brokers, so call it on a worker
   * thread.
   */
  default PartitionLogs logsForDescribe(
      String topic, List<Integer> partitions, Cancellation cancellation) {
    return logs(topic);
  }

  /**
   * Starts or extends a topic's index, if this source indexes topics only when they are queried (on
   * demand). It is cheap, idempotent and never blocks.
   *
   * @param fromMs the earliest time queried, or {@link Long#MAX_VALUE} to index only new records
   */
  default void requestIndex(String topic, long fromMs) {}

  /**
   * Records that a client queried a topic, which keeps the topic's on-demand index from expiring.
   * If the query must not be served by the brokers ({@code localOnly}) and {@link #countMiss} was
   * called for the topic earlier, this method also starts indexing the topic. Never blocks.
   */
  default void recordQuery(String topic, boolean localOnly) {}

  /**
   * Counts a request that the brokers served because the index did not cover the queried time.
   * Never blocks.
   *
   * @return whether there have been enough such requests to justify {@link #requestIndex}
   */
  default boolean countMiss(String topic, long fromMs) {
    return true;
  }

  /**
   * Returns the interface for managing on-demand indexes; empty unless the source is configured
   * with {@code start=on-demand}.
   */
  default Optional<OnDemandIndex> onDemandIndex() {
    return Optional.empty();
  }

  default Optional<KafkaStatistics> statistics() {
    return Optional.empty();
  }

  /**
   * Returns whether {@link #requestIndex} and {@link #watch} extend the index back to this time.
   */
  default boolean indexesOnDemand(long fromMs) {
    return false;
  }

  /**
   * Returns whether a requested backfill cannot proceed. A backfill downloads older records to
   * extend the index. Listeners registered with {@link #watch} are notified when this becomes true.
   */
  default boolean isBackfillBlocked(TopicPartition partition) {
    return false;
  }

  /**
   * Returns the state of a partition's index; empty if this node does not replicate the partition.
   */
  default Optional<IndexProgress> indexProgress(TopicPartition partition) {
    return Optional.empty();
  }

  /**
   * Returns the progress of the local replicas of the topics that match the filter. The list is
   * empty unless {@link #isFollower} returns true.
   */
  default List<ReplicaProgress> replicas(Predicate<String> topicFilter) {
    return List.of();
  }

  /**
   * Returns the Whence cluster whose nodes share this source; empty if the source is not shared
   * with other nodes.
   */
  default Optional<Cluster> cluster() {
    return Optional.empty();
  }

  /** Returns whether the logs are replicas, which may lag their leaders. */
  default boolean isFollower() {
    return false;
  }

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

  /**
   * Registers a listener that is called when new records arrive whose timestamps may be at or after
   * {@code targetMs}. The listener is also called when the topic is deleted, a transaction
   * completes or a replica recovers from a retriable error. While a replica has a non-retriable
   * error, the listener is called periodically. Take the {@link #snapshot} after registering, so
   * that no record is missed.
   *
   * @param targetMs the timestamp, in epoch milliseconds
   * @param onRecords runs on any thread, possibly before this returns, and must not block
   * @throws WhenceException {@code UNSUPPORTED} if the logs never grow
   */
  default LogWatch watch(TopicPartition partition, long targetMs, Runnable onRecords) {
    throw WhenceException.of(
        ErrorReason.UNSUPPORTED,
        "source '"
            + name()
            + "' is read-only and receives no new records; use a lookup instead of a watch",
        "source",
        name());
  }

  /**
   * Returns an upper bound on the staleness of the logs, which is the time since they were last
   * known to be up to date. The result is 0 for logs that this server writes. For an archive, it is
   * the time since the archive was opened. See {@link PartitionLogs#stalenessMs} for per-partition
   * values.
   */
  long stalenessMs();

  default long stalenessMs(TopicPartition partition) {
    return logs(partition.topic()).stalenessMs(partition.partition(), stalenessMs());
  }
}
