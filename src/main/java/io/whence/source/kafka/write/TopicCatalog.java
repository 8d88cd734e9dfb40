package io.whence.source.kafka.write;

import io.whence.model.TopicId;
import io.whence.source.kafka.replica.FollowedTopic;
import java.util.Optional;

/** The topics that this node serves. Thread-safe. */
public interface TopicCatalog {
  Optional<FollowedTopic> find(String name);

  /**
   * Returns a topic. If this node does not serve the topic, throws the same error as a timestamp
   * lookup on it would.
   */
  FollowedTopic require(String name);

  /**
   * Returns the reason why this server's configuration excludes a topic from being served, or empty
   * if the topic is not excluded. The topic need not exist.
   */
  Optional<String> exclusionCause(String name);

  /** Starts serving a new topic without waiting for the next metadata refresh. */
  void created(String name, TopicId id, int partitionCount);

  /** Stops serving a deleted topic without waiting for the next metadata refresh. */
  void deleted(String name, TopicId id);
}
