package io.whence.source.kafka.replica;

import io.whence.log.LogSnapshot;
import io.whence.model.ErrorReason;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.source.PartitionLogs;
import io.whence.source.TopicInfo;
import java.util.List;
import java.util.Map;

/**
 * A topic of a cluster, with the partitions that are followed. Thread safety: immutable; the
 * partitions are thread-safe.
 *
 * @param source the source name
 * @param name the name
 * @param id tells it from another one of the same name, before or after it
 * @param count the partition count
 * @param partitions all, by number; empty if the topic is not indexed
 */
public record FollowedTopic(
    String source, String name, TopicId id, int count, List<FollowedPartition> partitions)
    implements PartitionLogs {
  public FollowedTopic {
    partitions = List.copyOf(partitions);
  }

  public TopicInfo info() {
    return new TopicInfo(name, id, count, Map.of());
  }

  public boolean isIndexed() {
    return !partitions.isEmpty();
  }

  @Override
  public boolean isLocal(int partition) {
    return partition < partitions.size() && partitions.get(partition).isCaughtUp();
  }

  @Override
  public LogSnapshot snapshot(int partition) {
    return partition(partition).snapshot();
  }

  @Override
  public long stalenessMs(int partition, long ofSource) {
    return isIndexed() ? partition(partition).stalenessMs() : 0;
  }

  /** Returns a partition's replica, or throws {@code NOT_FOLLOWED} if the topic is not indexed. */
  public FollowedPartition partition(int partition) {
    if (partition >= partitions.size()) {
      throw notIndexed(partition);
    }
    return partitions.get(partition);
  }

  /** Returns the error for a request that needs a replica of a topic that has none. */
  public WhenceException notIndexed(int partition) {
    return identify(partition)
        .failure(
            ErrorReason.NOT_FOLLOWED,
            "is not indexed, and this request needs the index; check whence.kafka."
                + source
                + ".start");
  }

  /** Identifies a partition, or throws {@code UNKNOWN_PARTITION}. */
  public ClusterPartition identify(int partition) {
    if (partition >= count) {
      throw WhenceException.of(
          ErrorReason.UNKNOWN_PARTITION,
          "partition "
              + partition
              + " of topic '"
              + name
              + "' does not exist; it has partitions 0 to "
              + (count - 1),
          "topic",
          name,
          "partition",
          partition,
          "partition_count",
          count);
    }
    return new ClusterPartition(source, id, new TopicPartition(name, partition));
  }
}
