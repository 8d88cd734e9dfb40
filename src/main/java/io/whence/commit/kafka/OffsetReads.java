package io.whence.commit.kafka;

import io.whence.commit.CommittedOffset;
import io.whence.commit.Group;
import io.whence.commit.GroupState;
import io.whence.kafka.Deadline;
import io.whence.kafka.RenewedAdmin;
import io.whence.kafka.protocol.commit.Backoff;
import io.whence.kafka.protocol.commit.OffsetRequests;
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
 * Reads what groups have committed from their coordinators. Waits for answers; throws what Kafka's
 * client throws. Thread safety: thread-safe.
 */
final class OffsetReads {
  /** A transaction that takes longer than this to end may take minutes. */
  static final Duration SETTLING = Duration.ofMillis(250);

  static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /** Nothing is known of the members: that would be another question, and a slow one. */
  private static final GroupState UNTOLD = new GroupState(GroupState.SIMPLE.kind(), -1, -1);

  private final RenewedAdmin admin;
  private final OffsetRequests requests;

  OffsetReads(RenewedAdmin admin, OffsetRequests requests) {
    this.admin = admin;
    this.requests = requests;
  }

  /** Reads all offsets of a group as {@link GroupFetch} does, on the calling thread. */
  Group all(String group, Deadline deadline) {
    return BrokerWait.block(
            Cancellation.NONE,
            wait -> new GroupFetch(admin, deadline.remaining(), wait).run(List.of(group)))
        .group(group);
  }

  /** Reads some partitions; what transactions have yet to decide is undecided. */
  GroupRead stable(String group, Collection<TopicPartition> partitions, Deadline deadline) {
    if (partitions.isEmpty()) {
      return new GroupRead(Group.empty(group), Set.of());
    }
    Map<org.apache.kafka.common.TopicPartition, OffsetAndMetadata> answer =
        fetch(group, partitions, true, deadline);
    Set<TopicPartition> undecided = new HashSet<>(partitions);
    answer.keySet().forEach(partition -> undecided.remove(KafkaTypes.partition(partition)));
    return new GroupRead(group(group, answer), undecided);
  }

  /** Reads some partitions; what transactions have yet to decide is as it was before. */
  Group latest(String group, Collection<TopicPartition> partitions, Deadline deadline) {
    return partitions.isEmpty()
        ? Group.empty(group)
        : group(group, fetch(group, partitions, false, deadline));
  }

  /** Reads some partitions; waits a little for transactions to end, and then does without. */
  Group settled(String group, Collection<TopicPartition> partitions, Deadline deadline) {
    Deadline settling = deadline.within(SETTLING);
    GroupRead read = stable(group, partitions, deadline);
    Backoff backoff = Backoff.forMarkers();
    while (!read.isDecided() && !settling.isOver()) {
      backoff.pause(settling);
      read = stable(group, partitions, deadline);
    }
    return read.isDecided() ? read.group() : latest(group, partitions, deadline);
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
          group, partitions.stream().map(KafkaTypes::kafka).toList(), stable, deadline);
    } catch (GroupIdNotFoundException e) {
      return Map.of(); // It has committed nothing.
    }
  }

  static Group group(
      String name, Map<org.apache.kafka.common.TopicPartition, OffsetAndMetadata> offsets) {
    return group(name, UNTOLD, offsets);
  }

  /** Returns a group with what an answer tells; a partition with nothing is there with null. */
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
