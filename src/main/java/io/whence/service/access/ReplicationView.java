package io.whence.service.access;

import io.smallrye.mutiny.Uni;
import io.whence.auth.Permission;
import io.whence.auth.Resource;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.remote.Brokers;
import io.whence.source.BrokerWait;
import io.whence.source.KafkaStatistics;
import io.whence.source.MetadataCheck;
import io.whence.source.PartitionsByTopic;
import io.whence.source.ReplicaProgress;
import io.whence.source.Replication;
import io.whence.source.Replication.Demand;
import io.whence.source.TopicChange;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Restricts a source's {@link Replication} to the topics that one call may access. */
record ReplicationView(String source, Replication replication, CallAccess access)
    implements Replication {
  /**
   * Checks the metadata of the given topics. Topics that the caller may not see are skipped,
   * because any later attempt to read them is denied.
   */
  @Override
  public Uni<Map<String, WhenceException>> checkTopics(
      Collection<String> topics, MetadataCheck check, BrokerWait wait) {
    return replication.checkTopics(topics.stream().filter(this::isVisible).toList(), check, wait);
  }

  @Override
  public Uni<List<String>> listTopicNames(BrokerWait wait) {
    return replication
        .listTopicNames(wait)
        .map(names -> names.stream().filter(this::isVisible).toList());
  }

  @Override
  public void recordDemand(String topic, Demand demand) {
    if (isVisible(topic)) {
      replication.recordDemand(topic, demand);
    }
  }

  @Override
  public void checkTopicSoon(String topic) {
    if (isVisible(topic)) {
      replication.checkTopicSoon(topic);
    }
  }

  /**
   * No permission check is needed, because the write that caused the change was already authorized.
   */
  @Override
  public void awaitChange(TopicChange change, Duration timeout) {
    replication.awaitChange(change, timeout);
  }

  @Override
  public Uni<Map<TopicPartition, WhenceException>> catchUp(
      Collection<TopicPartition> partitions, BrokerWait wait) {
    Map<TopicPartition, WhenceException> failures = new HashMap<>();
    PartitionsByTopic allowed = new PartitionsByTopic();
    PartitionsByTopic.of(partitions)
        .forEachTopic(
            (topic, partitionIds) -> {
              WhenceException denial =
                  access.check(Permission.LOOKUP, Resource.topic(source, topic));
              if (denial == null) {
                allowed.put(topic, partitionIds);
              } else {
                for (int partitionId : partitionIds) {
                  failures.put(new TopicPartition(topic, partitionId), denial);
                }
              }
            });
    return replication.catchUp(allowed, wait).invoke(failures::putAll).replaceWith(failures);
  }

  /**
   * No permission check is needed, because every broker request requires a topic ID, which callers
   * obtain from {@link SourceView#topic} after its permission check.
   */
  @Override
  public Optional<Brokers> brokers() {
    return replication.brokers();
  }

  @Override
  public List<ReplicaProgress> replicas(Predicate<String> selected) {
    return replication.replicas(selected.and(this::isVisible));
  }

  @Override
  public Optional<KafkaStatistics> statistics() {
    return replication
        .statistics()
        .map(statistics -> new StatisticsView(source, statistics, access));
  }

  private boolean isVisible(String topic) {
    return access.allows(Permission.LOOKUP, Resource.topic(source, topic));
  }
}
