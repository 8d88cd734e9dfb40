package io.whence.kafka;

import io.whence.model.TopicId;

/**
 * A listener that is notified of each topic in the Metadata responses that a source's {@code
 * BrokerClient}s receive.
 */
@FunctionalInterface
public interface TopicObserver {
  /** Runs on an I/O thread and must not block. The broker's metadata may be out of date. */
  void observed(String topic, TopicId id, int partitionCount);
}
