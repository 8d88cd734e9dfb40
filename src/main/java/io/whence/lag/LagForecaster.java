package io.whence.lag;

import com.google.common.collect.HashBiMap;
import com.google.common.collect.MapMaker;
import io.whence.lag.PartitionProgress.Sample;
import io.whence.model.IsolationLevel;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Holds the progress of one source's groups, within a memory limit. Thread-safe. */
final class LagForecaster {
  /** The estimated heap usage of a group's progress in a partition, with its share of log ends. */
  static final int PARTITION_BYTES = 800;

  private static final int GROUPS_PER_LOG = 6;

  /** Enough log ends to see whether a group keeps up. */
  private static final int SHORT_HISTORY = 4;

  private final int maxPartitions;
  private final ExpiringMap<PartitionKey, PartitionProgress> partitions;
  private final ExpiringMap<Key, TopicProgress> topics;
  private final Map<Log, LogEnds> ends = new MapMaker().weakValues().makeMap();

  private volatile long lastPollMs;

  record Key(String group, String topic, IsolationLevel isolation) {}

  /** It includes the topic ID, so that a recreated topic starts without samples. */
  record Log(TopicPartition partition, @Nullable TopicId topicId, IsolationLevel isolation) {}

  private record PartitionKey(TopicProgress topic, int partition, @Nullable TopicId topicId) {
    PartitionKey(TopicProgress topic, Log log) {
      this(topic, log.partition.partition(), log.topicId);
    }
  }

  LagForecaster(int maxPartitions) {
    this.maxPartitions = maxPartitions;
    partitions = new ExpiringMap<>(maxPartitions);
    topics = new ExpiringMap<>(maxPartitions);
  }

  TopicProgress track(Key key, long allowedMs, long nowMs) {
    return topics.use(key, nowMs, () -> new TopicProgress(allowedMs));
  }

  PartitionProgress track(TopicProgress topic, Log log, Sample sample) {
    return partitions.use(
        new PartitionKey(topic, log),
        sample.timeMs(),
        () -> new PartitionProgress(sample, topic.pace(), ends(log)));
  }

  private LogEnds ends(Log log) {
    int capacity = ends.size() <= maxPartitions / GROUPS_PER_LOG ? LogEnds.CAPACITY : SHORT_HISTORY;
    return ends.computeIfAbsent(log, key -> new LogEnds(capacity));
  }

  /** Returns a topic's progress if the last poll sampled it. */
  @Nullable TopicProgress find(Key key, long nowMs) {
    return topics.get(key, recentMs(nowMs));
  }

  @Nullable PartitionProgress find(TopicProgress topic, Log log, long nowMs) {
    return partitions.get(new PartitionKey(topic, log), recentMs(nowMs));
  }

  private long recentMs(long nowMs) {
    return Math.max(lastPollMs, nowMs - AllowedDelays.DEFAULT_MS);
  }

  /** Returns whether some partitions may be untracked, for lack of memory. */
  boolean endPoll(long timeMs) {
    lastPollMs = timeMs;
    return partitions.isFull();
  }

  /**
   * Forgets the matching topics that had committed offsets before the current poll, and returns
   * their last samples by partition.
   */
  Map<Key, Map<Integer, Sample>> remove(Predicate<Key> filter, long pollMs) {
    Map<TopicProgress, Key> keys =
        HashBiMap.create(
                topics.removeUnused(pollMs, (key, topic) -> topic.hasOffsets() && filter.test(key)))
            .inverse();
    Map<Key, Map<Integer, Sample>> samples = new HashMap<>();
    partitions
        .removeUnused(pollMs, (key, progress) -> keys.containsKey(key.topic))
        .forEach(
            (key, progress) ->
                samples
                    .computeIfAbsent(keys.get(key.topic), topic -> new TreeMap<>())
                    .merge(
                        key.partition,
                        progress.latest(),
                        BinaryOperator.maxBy(Comparator.comparingLong(Sample::timeMs))));
    return samples;
  }
}
