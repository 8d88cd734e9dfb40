package io.whence.source.kafka;

import io.whence.model.TopicPartition;
import io.whence.source.IndexProgress;
import io.whence.source.Indexing;
import io.whence.source.OnDemandIndex;
import io.whence.source.kafka.replica.FollowedTopic;
import java.util.Optional;

/** The {@link Indexing} of a Kafka source. Thread-safe. */
record KafkaIndexing(KafkaComponents components) implements Indexing {
  @Override
  public void requestIndex(String topic, long fromMs) {
    components
        .topics
        .find(topic)
        .ifPresent(
            replicatedTopic ->
                components.indexer.onDemand().queries().request(replicatedTopic, fromMs));
  }

  @Override
  public void recordQuery(String topic, boolean localOnly) {
    if (components.onDemand.isPresent()) {
      components
          .topics
          .find(topic)
          .ifPresent(
              replicatedTopic ->
                  components.indexer.onDemand().queries().recordQuery(replicatedTopic, localOnly));
    }
  }

  @Override
  public boolean countMiss(String topic, long fromMs) {
    return components.onDemand.isPresent()
        && components
            .topics
            .find(topic)
            .filter(
                replicatedTopic ->
                    components.indexer.onDemand().queries().countMiss(replicatedTopic, fromMs))
            .isPresent();
  }

  @Override
  public Optional<OnDemandIndex> onDemandIndex() {
    return components.onDemand;
  }

  @Override
  public boolean indexesOnDemand(long fromMs) {
    return components.indexDemand.canExtendTo(fromMs);
  }

  @Override
  public boolean isBackfillBlocked(TopicPartition partition) {
    return topicOf(partition)
        .filter(topic -> topic.hasReplica(partition.partition()))
        .map(topic -> components.indexer.isBackfillBlocked(topic.partition(partition.partition())))
        .orElse(false);
  }

  @Override
  public Optional<IndexProgress> indexProgress(TopicPartition partition) {
    return topicOf(partition)
        .map(topic -> components.indexer.progress(topic, partition.partition()));
  }

  private Optional<FollowedTopic> topicOf(TopicPartition partition) {
    return components
        .topics
        .find(partition.topic())
        .filter(topic -> partition.partition() < topic.count());
  }
}
