package io.whence.source;

import io.whence.model.TopicId;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The metadata of a topic.
 *
 * @param id null if the log does not record a topic ID
 * @param partitionCount the highest partition number plus one
 * @param config the topic's settings, keyed by Kafka's setting names; empty if the source does not
 *     know them
 */
public record TopicInfo(
    String name, @Nullable TopicId id, int partitionCount, Map<String, String> config) {
  public TopicInfo {
    config = Map.copyOf(config);
  }

  public Optional<TopicId> topicId() {
    return Optional.ofNullable(id);
  }
}
