package io.whence.source;

import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import java.util.Map;

/**
 * A change that Kafka has acknowledged, and that replicas would otherwise discover only by polling.
 */
public sealed interface TopicChange {
  /** A topic was created. */
  record Created(String topic, TopicId id, int partitionCount) implements TopicChange {}

  /** The topic with this ID no longer exists. */
  record Deleted(String topic, TopicId id) implements TopicChange {}

  /** Log start offsets have advanced. */
  record Trimmed(Map<TopicPartition, Long> logStarts) implements TopicChange {}
}
