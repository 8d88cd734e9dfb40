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
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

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
   * is a time that is extracted from a record's key, value or header. Records from {@link
   * #readWhenAvailable} and {@link #scan} keep their record timestamp.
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

  /** Returns the connection to Kafka, or {@link Replication#NONE} if the logs are not replicas. */
  default Replication replication() {
    return Replication.NONE;
  }

  /**
   * Returns the control of partial indexes, or {@link Indexing#NONE} if all records are indexed.
   */
  default Indexing indexing() {
    return Indexing.NONE;
  }

  /** Returns all topics, sorted by name. */
  List<TopicInfo> topics();

  TopicInfo topic(String topic);

  /**
   * Emits the sizes of logs in bytes, by topic and partition, and omits those that the source
   * cannot determine. It does not block.
   */
  default Uni<Map<String, Map<Integer, Long>>> logSizes(
      Collection<String> topics, BrokerWait wait) {
    Map<String, Map<Integer, Long>> sizes = new HashMap<>();
    for (String name : topics) {
      try {
        PartitionLogs logs = logs(name);
        for (int partition = 0; partition < logs.count(); partition++) {
          var log = logs.peek(partition);
          if (log != null) {
            sizes.computeIfAbsent(name, key -> new HashMap<>()).put(partition, log.sizeBytes());
          }
        }
      } catch (WhenceException e) {
        wait.cancellation().check(); // Otherwise the topic was just deleted.
      }
    }
    return Uni.createFrom().item(sizes);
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

  /** Returns the logs of a topic. Takes no lock. */
  PartitionLogs logs(String topic);

  default LogSnapshot snapshot(TopicPartition partition) {
    return logs(partition.topic()).snapshot(partition.partition());
  }

  /**
   * Reads the records of a snapshot that are visible at the requested isolation level, including
   * keys and values. The records come from disk or from a broker. Call it on a worker; it holds no
   * thread during a leader election.
   *
   * @throws WhenceException {@code STALE_TOPIC} if the topic was recreated in Kafka and this source
   *     still has the old topic. After a successful read, the caller must also verify that the
   *     topic ID has not changed.
   */
  default Uni<List<StoredRecord>> readWhenAvailable(
      LogSnapshot log, ReadRange range, BrokerWait wait) {
    return Uni.createFrom()
        .item(
            log.read(
                range.offset(),
                range.maxRecords(),
                range.maxBytes(),
                range.isolation(),
                wait.cancellation()));
  }

  /** Returns a snapshot for {@link #readWhenAvailable}, even if the partition is not indexed. */
  default Uni<LogSnapshot> snapshotForRead(TopicPartition partition, BrokerWait wait) {
    return Uni.createFrom().item(snapshot(partition));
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
   * partition gets a snapshot without segments.
   */
  default Uni<PartitionLogs> logsForDescribe(
      String topic, List<Integer> partitions, BrokerWait wait) {
    return Uni.createFrom().item(logs(topic));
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
}
