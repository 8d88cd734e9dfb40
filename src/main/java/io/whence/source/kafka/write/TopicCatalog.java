package io.whence.source.kafka.write;

import io.whence.model.TopicId;
import io.whence.source.kafka.replica.FollowedTopic;
import java.util.Optional;

/** The topics that this node serves. Thread-safe. */
public interface TopicCatalog {
  Optional<FollowedTopic> find(String name);

  /** Returns a topic, or throws the error that a lookup would get. */
  FollowedTopic require(String name);

  /**
   * Returns why the source's settings exclude a topic name, or empty if they do not. The topic need
   * not exist.
   */
  Optional<String> exclusionCause(String name);

  /** Starts serving a new topic without waiting for the next metadata refresh. */
  void created(String name, TopicId id, int partitionCount);

  /** Stops serving a deleted topic without waiting for the next metadata refresh. */
  void deleted(String name, TopicId id);
}
