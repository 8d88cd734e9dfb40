package io.whence.reset;

import io.smallrye.mutiny.Uni;
import io.whence.log.LogSnapshot;
import io.whence.model.ErrorReason;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.source.BrokerWait;
import io.whence.source.PartitionLogs;
import io.whence.source.TopicInfo;
import io.whence.testkit.StubLogSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** A source whose logs change only when a test replaces them. Thread-safe. */
public class FixedLogs extends StubLogSource {
  private final Map<TopicPartition, LogSnapshot> logs = new ConcurrentHashMap<>();
  private final Map<String, TopicInfo> topics = new ConcurrentHashMap<>();
  private final Map<TopicPartition, RuntimeException> failures = new ConcurrentHashMap<>();
  private final Map<TopicPartition, WhenceException> behind = new ConcurrentHashMap<>();

  public FixedLogs() {
    super("fixed");
  }

  /** Sets a partition's log. The highest partition number determines the partition count. */
  public FixedLogs put(TopicPartition partition, LogSnapshot log, @Nullable TopicId id) {
    logs.put(partition, log);
    topics.merge(
        partition.topic(),
        new TopicInfo(partition.topic(), id, partition.partition() + 1, Map.of()),
        (old, added) ->
            new TopicInfo(
                old.name(), id, Math.max(old.partitionCount(), added.partitionCount()), Map.of()));
    return this;
  }

  /** Makes reads of a partition fail. */
  public FixedLogs fail(TopicPartition partition, RuntimeException failure) {
    failures.put(partition, failure);
    return this;
  }

  void remove(String topic) {
    topics.remove(topic);
  }

  @Override
  public List<TopicInfo> topics() {
    return List.copyOf(topics.values());
  }

  @Override
  public TopicInfo topic(String topic) {
    TopicInfo info = topics.get(topic);
    if (info == null) {
      throw WhenceException.of(ErrorReason.UNKNOWN_TOPIC, "no topic '" + topic + "'");
    }
    return info;
  }

  @Override
  public PartitionLogs logs(String topic) {
    return partitions(
        topic(topic).partitionCount(), partition -> log(new TopicPartition(topic, partition)));
  }

  /** Makes a partition's replica lag behind its leader. */
  public FixedLogs behind(TopicPartition partition, WhenceException failure) {
    behind.put(partition, failure);
    return this;
  }

  @Override
  public Uni<Map<TopicPartition, WhenceException>> catchUp(
      Collection<TopicPartition> partitions, BrokerWait wait) {
    return Uni.createFrom().item(Map.copyOf(behind));
  }

  @Override
  public boolean isFollower() {
    return true;
  }

  private LogSnapshot log(TopicPartition partition) {
    RuntimeException failure = failures.get(partition);
    if (failure != null) {
      throw failure;
    }
    LogSnapshot log = logs.get(partition);
    if (log == null) {
      throw WhenceException.of(ErrorReason.UNKNOWN_PARTITION, "no partition " + partition);
    }
    return log;
  }
}
