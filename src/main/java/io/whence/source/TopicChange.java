package io.whence.source;

import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import java.util.Map;

/**
 * A topic change that Kafka has acknowledged. It is passed to the source directly, so that Whence's
 * replicas do not have to wait for the next poll to discover the change.
 */
public sealed interface TopicChange {
  /** A topic was created. */
  record Created(String topic, TopicId id, int partitionCount) implements TopicChange {}

  /** The topic with this ID no longer exists. */
  record Deleted(String topic, TopicId id) implements TopicChange {}

  /** Log start offsets have advanced. */
  record Trimmed(Map<TopicPartition, Long> logStarts) implements TopicChange {}
}
