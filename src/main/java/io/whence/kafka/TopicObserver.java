package io.whence.kafka;

import io.whence.model.TopicId;

/** Receives each topic in the Metadata responses of a source's raw clients. */
@FunctionalInterface
public interface TopicObserver {
  /** Runs on an I/O thread and must not block. The broker's metadata may be out of date. */
  void observed(String topic, TopicId id, int partitionCount);
}
