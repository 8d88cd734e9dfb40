package io.whence.commit.kafka;

import io.whence.commit.CommittedOffset;
import io.whence.commit.Group;
import io.whence.commit.GroupState;
import io.whence.kafka.Deadline;
import io.whence.kafka.connection.ReconnectingAdmin;
import io.whence.kafka.protocol.commit.Backoff;
import io.whence.kafka.protocol.commit.SharedReads;
import io.whence.model.Cancellation;
import io.whence.model.TopicPartition;
import io.whence.source.BrokerWait;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.errors.GroupIdNotFoundException;

/**
 * Reads committed offsets from group coordinators. Methods block until the coordinator responds,
 * and throw Kafka's exceptions unconverted. Thread-safe.
 */
final class OffsetReads {
  /**
   * How long a read waits for an open transaction to finish. The wait is short, because a
   * transaction that has not finished by then may stay open for minutes.
   */
  static final Duration OPEN_TRANSACTION_WAIT = Duration.ofMillis(250);

  /** The pause before retrying a read that found an open transaction. */
  static final long RETRY_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /** A placeholder group state. Reading the real membership would need a separate, slow request. */
  private static final GroupState UNKNOWN_MEMBERS =
      new GroupState(GroupState.SIMPLE.kind(), -1, -1);

  private final ReconnectingAdmin admin;
  private final SharedReads requests;

  OffsetReads(ReconnectingAdmin admin, SharedReads requests) {
    this.admin = admin;
    this.requests = requests;
  }

  /** Reads all offsets of a group as {@link GroupFetch} does, on the calling thread. */
  Group readAll(String group, Deadline deadline) {
    return BrokerWait.block(
            Cancellation.NONE,
            wait -> new GroupFetch(admin, deadline.remaining(), wait).run(List.of(group)))
        .group(group);
  }

  /** Reads stable offsets, and reports the partitions with an open transaction as pending. */
  StableOffsetsResult readStable(
      String group, Collection<TopicPartition> partitions, Deadline deadline) {
    if (partitions.isEmpty()) {
      return new StableOffsetsResult(Group.empty(group), Set.of());
    }
    Map<org.apache.kafka.common.TopicPartition, OffsetAndMetadata> offsets =
        fetch(group, partitions, true, deadline);
    Set<TopicPartition> pending = new HashSet<>(partitions);
    offsets.keySet().forEach(partition -> pending.remove(KafkaTypes.partition(partition)));
    return new StableOffsetsResult(group(group, offsets), pending);
  }

  /** Reads the last committed offsets, ignoring open transactions. */
  Group readLatest(String group, Collection<TopicPartition> partitions, Deadline deadline) {
    return partitions.isEmpty()
        ? Group.empty(group)
        : group(group, fetch(group, partitions, false, deadline));
  }

  /**
   * Reads stable offsets. If a transaction stays open, returns the offsets that were committed
   * before that transaction instead.
   */
  Group readStableOrLatest(String group, Collection<TopicPartition> partitions, Deadline deadline) {
    Deadline stableDeadline = deadline.within(OPEN_TRANSACTION_WAIT);
    StableOffsetsResult read = readStable(group, partitions, deadline);
    Backoff backoff = Backoff.forTransactionMarkers();
    while (!read.isStable() && !stableDeadline.isExpired()) {
      backoff.pause(stableDeadline);
      read = readStable(group, partitions, deadline);
    }
    return read.isStable() ? read.group() : readLatest(group, partitions, deadline);
  }

  /**
   * Waits until reads return the offsets of a committed transaction, or until the deadline. Its
   * marker can take seconds to arrive if a coordinator moves.
   */
  void awaitCommitMarker(String group, CommitDecision committed, Deadline deadline) {
    // The coordinator applies the marker to all of the group's offsets atomically.
    List<TopicPartition> one = committed.partitions().stream().limit(1).toList();
    Deadline usualArrival = deadline.within(OPEN_TRANSACTION_WAIT);
    Backoff backoff = Backoff.forTransactionMarkers();
    while (!readStable(group, one, deadline).isStable() && !deadline.isExpired()) {
      if (usualArrival.isExpired()
          && committed.isAppliedIn(readLatest(group, committed.partitions(), deadline))) {
        return; // The open transaction is a later one.
      }
      backoff.pause(deadline);
    }
  }

  static ListConsumerGroupOffsetsOptions options(boolean stable, Deadline deadline) {
    return new ListConsumerGroupOffsetsOptions()
        .requireStable(stable)
        .timeoutMs(deadline.remainingMs());
  }

  private Map<org.apache.kafka.common.TopicPartition, OffsetAndMetadata> fetch(
      String group, Collection<TopicPartition> partitions, boolean stable, Deadline deadline) {
    try {
      return requests.fetch(
          group, partitions.stream().map(KafkaTypes::toKafka).toList(), stable, deadline);
    } catch (GroupIdNotFoundException e) {
      return Map.of(); // The group has no offsets.
    }
  }

  static Group group(
      String name, Map<org.apache.kafka.common.TopicPartition, OffsetAndMetadata> offsets) {
    return group(name, UNKNOWN_MEMBERS, offsets);
  }

  /** Converts an OffsetFetch result, in which a partition without an offset maps to null. */
  static Group group(
      String name,
      GroupState state,
      Map<org.apache.kafka.common.TopicPartition, OffsetAndMetadata> offsets) {
    SortedMap<String, SortedMap<Integer, CommittedOffset>> byTopic = new TreeMap<>();
    offsets.forEach(
        (partition, offset) -> {
          if (offset != null) {
            byTopic
                .computeIfAbsent(partition.topic(), topic -> new TreeMap<>())
                .put(partition.partition(), KafkaTypes.committed(offset));
          }
        });
    return Group.of(name, state, byTopic);
  }
}
