package io.whence.kafka;

import io.whence.model.TopicId;

/**
 * A listener for topic metadata. Whenever a {@code BrokerClient} receives a Metadata response, the
 * listener is called once for each topic that has no error.
 */
@FunctionalInterface
public interface TopicObserver {
  /**
   * Receives the metadata of one topic, which may be out of date. This method runs on an I/O thread
   * and must not block.
   */
  void onTopicMetadata(String topic, TopicId id, int partitionCount);
}
