package io.whence.remote;

import io.whence.log.LogSnapshot;
import io.whence.model.ErrorReason;
import io.whence.model.TopicId;
import io.whence.model.WhenceException;
import io.whence.source.PartitionLogs;
import io.whence.source.TopicInfo;
import io.whence.testkit.StubLogSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** A Kafka source whose partitions have no replica, or all the same partial one. */
public final class UnindexedSource extends StubLogSource {
  public final Map<String, Long> requestedIndexes = new HashMap<>();

  private final Brokers brokers;
  private final int partitionCount;
  private final LogSnapshot replica;

  TopicId topicId = new TopicId(new UUID(1, 2));

  public UnindexedSource(Brokers brokers, int partitionCount, LogSnapshot replica) {
    super("cluster");
    this.brokers = brokers;
    this.partitionCount = partitionCount;
    this.replica = replica;
  }

  @Override
  public boolean isFollower() {
    return true;
  }

  @Override
  public Optional<Brokers> brokers() {
    return Optional.of(brokers);
  }

  @Override
  public void requestIndex(String topic, long fromMs) {
    requestedIndexes.merge(topic, fromMs, Math::min);
  }

  @Override
  public TopicInfo topic(String topic) {
    return new TopicInfo(topic, topicId, partitionCount, Map.of());
  }

  @Override
  public PartitionLogs logs(String topic) {
    return partitions(
        partitionCount,
        partition -> {
          if (replica == null) {
            throw WhenceException.of(ErrorReason.NOT_FOLLOWED, "not indexed");
          }
          return replica;
        });
  }
}
