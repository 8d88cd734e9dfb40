package io.whence.kafka.protocol.commit;

import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * The broker to which a request is sent: a coordinator or a partition leader. For a partition
 * leader, the endpoint also holds the topic ID. Immutable.
 */
public final class Endpoint {
  private final Node node;
  private final Uuid topicId;

  Endpoint(Node node, Uuid topicId) {
    this.node = node;
    this.topicId = topicId;
  }

  Node node() {
    return node;
  }

  /** Returns the topic ID, or the zero UUID if the broker reported none. */
  Uuid topicId() {
    return topicId;
  }

  /** Returns whether {@code other} is not null and has the same topic ID as this endpoint. */
  public boolean hasSameTopicAs(@Nullable Endpoint other) {
    return other != null && topicId.equals(other.topicId);
  }
}
