package io.whence.kafka.protocol.commit;

import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/** A coordinator or partition leader. Immutable. */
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

  /** Returns whether {@code earlier} is present and has the same topic ID as this endpoint. */
  public boolean hasSameTopicAs(@Nullable Endpoint earlier) {
    return earlier != null && topicId.equals(earlier.topicId);
  }
}
