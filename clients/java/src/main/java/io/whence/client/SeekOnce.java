package io.whence.client;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;

/**
 * Moves each partition of a subscribed consumer to its start offset when it is first assigned. It
 * commits that offset, so that a rebalance before the first record does not lose it. Consumers in
 * one process share one instance. A partition that was added after the lookup starts at its
 * beginning, unless the group has an offset for it. A partition that the program removed from the
 * start offsets is not moved. Only this class needs kafka-clients. Thread-safe.
 */
public final class SeekOnce {
  private final Map<TopicPartition, Long> pending = new ConcurrentHashMap<>();
  private final Map<TopicPartition, Long> committedAtSeek = new ConcurrentHashMap<>();
  private final Map<String, Integer> partitionCounts = new HashMap<>();
  private final boolean keepProgress;

  private SeekOnce(StartOffsets start, boolean keepProgress) {
    start
        .offsets()
        .forEach(
            (id, offset) -> pending.put(new TopicPartition(id.topic(), id.partition()), offset));
    for (TopicPartition id : pending.keySet()) {
      partitionCounts.merge(
          id.topic(), PartitionCounts.including(id.topic(), id.partition()), Math::max);
    }
    this.keepProgress = keepProgress;
  }

  public static SeekOnce to(StartOffsets start) {
    return new SeekOnce(start, false);
  }

  /**
   * Moves a partition only if the group has not committed beyond its start offset. Several
   * instances of a program use this, because processes cannot share an instance.
   */
  public static SeekOnce keepingProgress(StartOffsets start) {
    return new SeekOnce(start, true);
  }

  /** Returns the listener to pass to {@code subscribe}. */
  public ConsumerRebalanceListener listener(Consumer<?, ?> consumer) {
    return new ConsumerRebalanceListener() {
      @Override
      public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        seek(consumer, partitions);
      }

      @Override
      public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}
    };
  }

  /** For an application's own listener: call this from {@code onPartitionsAssigned}. */
  public void seek(Consumer<?, ?> consumer, Collection<TopicPartition> assigned) {
    seekAddedPartitions(consumer, assigned);
    Map<TopicPartition, OffsetAndMetadata> starts = new HashMap<>();
    for (TopicPartition partition : assigned) {
      Long offset = pending.get(partition);
      if (offset != null) {
        starts.put(partition, new OffsetAndMetadata(offset));
      }
    }
    if (starts.isEmpty()) {
      return;
    }
    var committed = consumer.committed(Set.copyOf(starts.keySet()));
    starts.replaceAll(
        (partition, start) -> {
          var current = committed.get(partition);
          long offset = current == null ? -1 : current.offset();
          // If this class's own commit failed earlier, a different offset means that a consumer has
          // made progress.
          boolean progressed = committedAtSeek.computeIfAbsent(partition, key -> offset) != offset;
          return (keepProgress || progressed) && offset > start.offset() ? current : start;
        });
    starts.forEach(consumer::seek);
    try {
      consumer.commitSync(starts);
      pending.keySet().removeAll(starts.keySet());
    } catch (RebalanceInProgressException | CommitFailedException e) {
      // The next assignment seeks again.
    }
  }

  private void seekAddedPartitions(Consumer<?, ?> consumer, Collection<TopicPartition> assigned) {
    for (TopicPartition each : assigned) {
      if (each.partition() >= partitionCounts.getOrDefault(each.topic(), Integer.MAX_VALUE)
          && consumer.committed(Set.of(each)).get(each) == null) {
        consumer.seekToBeginning(Set.of(each));
      }
    }
  }
}
