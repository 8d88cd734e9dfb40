package io.whence.source.kafka;

import io.whence.model.TopicId;
import io.whence.model.WhenceException;
import io.whence.source.kafka.admin.KafkaAdmin;
import io.whence.source.kafka.admin.TopicFilter;
import io.whence.source.kafka.replica.FollowedTopic;
import io.whence.source.kafka.replica.StartOffsetResolver;
import io.whence.source.kafka.write.TopicCatalog;
import java.util.Optional;
import org.apache.kafka.clients.admin.TopicListing;
import org.apache.kafka.common.Uuid;

/**
 * Looks up the topics of a Kafka source by name. If the source does not serve a topic, {@link
 * #require} throws an error that explains why. Thread-safe.
 */
record ServedTopics(
    KafkaTopicCache topics,
    TopicFilter filter,
    TopicRefresh refresh,
    StartOffsetResolver startResolver,
    MetadataChecks checks)
    implements TopicCatalog {
  @Override
  public Optional<FollowedTopic> find(String name) {
    return topics.find(name);
  }

  @Override
  public FollowedTopic require(String name) {
    FollowedTopic topic = topics.find(name).orElseThrow(() -> unknownTopicError(name));
    checks.onTopicQueried(topic);
    WhenceException deletedOrRecreatedError = topic.invalidation();
    if (deletedOrRecreatedError != null) {
      throw deletedOrRecreatedError;
    }
    return topic;
  }

  private WhenceException unknownTopicError(String name) {
    refresh.requireInitialized();
    checks.checkSoon(name);
    return filter.exclusionError(name).orElseGet(() -> refresh.unknownTopicError(name));
  }

  @Override
  public Optional<String> exclusionCause(String name) {
    refresh.requireInitialized();
    return filter.exclusionCause(new TopicListing(name, Uuid.ZERO_UUID, false));
  }

  @Override
  public void created(String name, TopicId id, int partitionCount) {
    if (refresh.isInitialized() && exclusionCause(name).isEmpty()) {
      topics.update(name, new KafkaAdmin.Topic(id, partitionCount), refresh::hasEnded);
      startResolver.lookUpOffsets();
    }
  }

  @Override
  public void deleted(String name, TopicId id) {
    topics.removeDeletedTopic(name, id);
  }
}
