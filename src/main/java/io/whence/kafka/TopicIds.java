package io.whence.kafka;

import io.whence.model.TopicId;
import java.util.UUID;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Uuid;

/**
 * Converts between Kafka's and Whence's topic IDs. For a topic without an ID, Kafka uses the zero
 * UUID and Whence uses a placeholder ID that is derived from the topic name.
 */
public final class TopicIds {
  private TopicIds() {}

  public static TopicId of(TopicDescription topic) {
    return of(topic.name(), topic.topicId());
  }

  public static TopicId of(String topic, Uuid id) {
    return id.equals(Uuid.ZERO_UUID)
        ? TopicId.placeholder(topic)
        : new TopicId(new UUID(id.getMostSignificantBits(), id.getLeastSignificantBits()));
  }

  public static Uuid toKafka(TopicId id) {
    return id.isPlaceholder()
        ? Uuid.ZERO_UUID
        : new Uuid(id.uuid().getMostSignificantBits(), id.uuid().getLeastSignificantBits());
  }
}
