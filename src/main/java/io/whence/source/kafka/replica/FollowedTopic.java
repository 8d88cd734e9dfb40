package io.whence.source.kafka.replica;

import io.whence.log.LogSnapshot;
import io.whence.model.ErrorReason;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.source.PartitionLogs;
import io.whence.source.TopicInfo;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A Kafka topic and the local replicas of the partitions that this Whence node follows
 * (replicates). The replicas form the topic's index, so a partition with a replica is also called
 * indexed. Immutable; the replicas are thread-safe.
 */
public final class FollowedTopic implements PartitionLogs {
  private final String source;
  private final String name;
  private final TopicId id;
  private final int count;
  private final TopicStatus status;
  private final List<FollowedPartition> partitions;

  /**
   * The replicas by partition number. An element is null if this node has no replica of that
   * partition.
   */
  private final FollowedPartition[] replicasByPartition;

  /** The state of each replica, indexed like {@link #replicasByPartition}. */
  private final ReplicaState[] states;

  /** Creates a topic with {@code count} partitions, some or all of which may have no replica. */
  public FollowedTopic(
      String source, String name, TopicId id, int count, List<FollowedPartition> replicas) {
    this(source, name, id, count, replicas, new TopicStatus(System.nanoTime()));
  }

  /**
   * Creates a topic that shares {@code status} with other instances that have the same topic ID and
   * partition count.
   */
  public FollowedTopic(
      String source,
      String name,
      TopicId id,
      int count,
      List<FollowedPartition> replicas,
      TopicStatus status) {
    this.status = status;
    this.source = source;
    this.name = name;
    this.id = id;
    this.count = count;
    this.replicasByPartition = new FollowedPartition[replicas.isEmpty() ? 0 : count];
    this.states = new ReplicaState[replicasByPartition.length];
    for (FollowedPartition replica : replicas) {
      replicasByPartition[replica.partition().partition()] = replica;
      states[replica.partition().partition()] = replica.state();
    }
    this.partitions = Arrays.stream(replicasByPartition).filter(Objects::nonNull).toList();
  }

  public String source() {
    return source;
  }

  public String name() {
    return name;
  }

  public TopicId id() {
    return id;
  }

  @Override
  public int count() {
    return count;
  }

  public TopicStatus status() {
    return status;
  }

  @Override
  public @Nullable WhenceException invalidation() {
    return status.invalidation();
  }

  /**
   * Returns the error that requests fail with after Kafka has reported a different topic ID for
   * this topic name.
   */
  public WhenceException topicRecreatedError(TopicId newId) {
    return WhenceException.of(
        ErrorReason.STALE_TOPIC,
        "topic '" + name + "' was deleted and recreated; retry to use the new topic",
        "source",
        source,
        "topic",
        name,
        "topic_id",
        newId);
  }

  /**
   * Returns the error that requests fail with after Kafka has reported that the topic does not
   * exist.
   */
  public WhenceException topicDeletedError() {
    return WhenceException.of(
        ErrorReason.UNKNOWN_TOPIC,
        "topic '" + name + "' was deleted",
        "source",
        source,
        "topic",
        name);
  }

  /** Returns the local replicas, in partition order. */
  public List<FollowedPartition> partitions() {
    return partitions;
  }

  /** Returns whether this node has a replica of a partition, caught up or not. */
  public boolean hasReplica(int partition) {
    return partition >= 0 && partition < states.length && states[partition] != null;
  }

  /** Returns the state of a partition's replica. This node must have a replica of the partition. */
  ReplicaState state(int partition) {
    return states[partition];
  }

  public TopicInfo info() {
    return new TopicInfo(name, id, count, Map.of());
  }

  /** Returns whether this node has a replica of any partition. */
  public boolean isIndexed() {
    return !partitions.isEmpty();
  }

  @Override
  public boolean isLocal(int partition) {
    return hasReplica(partition) && states[partition].isCaughtUp();
  }

  @Override
  public boolean isFailing(int partition) {
    return hasReplica(partition) && states[partition].fault != null;
  }

  @Override
  public LogSnapshot snapshot(int partition) {
    return partition(partition).snapshot();
  }

  @Override
  public long stalenessMs(int partition, long sourceStalenessMs) {
    return hasReplica(partition) ? partition(partition).stalenessMs() : 0;
  }

  @Override
  public PartitionLogs asOfNow() {
    return new PointInTimeView(this, System.nanoTime());
  }

  /** A view of the topic that computes all ages and staleness values from one clock reading. */
  private record PointInTimeView(FollowedTopic topic, long nanos) implements PartitionLogs {
    @Override
    public int count() {
      return topic.count;
    }

    @Override
    public long partitionListAgeMs() {
      return topic.status.ageMs(nanos);
    }

    @Override
    public long compactionCheckAgeMs(int partition) {
      return topic.hasReplica(partition) && topic.states[partition].mayBeCompacted
          ? topic.replicasByPartition[partition].compaction().ageMs(nanos)
          : NO_AGE;
    }

    @Override
    public @Nullable WhenceException invalidation() {
      return topic.invalidation();
    }

    @Override
    public @Nullable LogSnapshot peek(int partition) {
      return topic.hasReplica(partition) ? topic.states[partition].peek() : null;
    }

    @Override
    public boolean isLocal(int partition) {
      return topic.isLocal(partition);
    }

    @Override
    public boolean isFailing(int partition) {
      return topic.isFailing(partition);
    }

    @Override
    public LogSnapshot snapshot(int partition) {
      LogSnapshot usable =
          topic.hasReplica(partition) ? topic.states[partition].usableSnapshot(nanos) : null;
      return usable == null ? topic.partition(partition).snapshot(nanos) : usable;
    }

    @Override
    public long stalenessMs(int partition, long sourceStalenessMs) {
      return topic.hasReplica(partition) ? topic.states[partition].stalenessMs(nanos) : 0;
    }
  }

  /** Returns a partition's replica, or throws {@code NOT_FOLLOWED} if this node has none. */
  public FollowedPartition partition(int partition) {
    if (!hasReplica(partition)) {
      throw notIndexedError(partition);
    }
    return replicasByPartition[partition];
  }

  /** Returns the error for a request that needs a partition's replica when this node has none. */
  public WhenceException notIndexedError(int partition) {
    KafkaPartition identifier = partitionIdentifier(partition);
    WhenceException cause = status.openFailure();
    if (cause != null) {
      return identifier
          .failure(cause.reason(), "is not indexed: " + cause.getMessage())
          .asReplicaFailure();
    }
    return identifier.failure(
        ErrorReason.NOT_FOLLOWED,
        isIndexed()
            ? "is indexed by other nodes of the cluster, or is queued for indexing; check it with"
                + " whence describe"
            : "is not indexed, and this request needs the index; check whence.kafka."
                + source
                + ".start, or run whence index start");
  }

  /**
   * Returns the full identifier of a partition, or throws {@code UNKNOWN_PARTITION} if it does not
   * exist.
   */
  public KafkaPartition partitionIdentifier(int partition) {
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
    return new KafkaPartition(source, id, new TopicPartition(name, partition));
  }
}
