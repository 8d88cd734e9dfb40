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

  /** Returns zero unless the broker reported a topic ID. */
  Uuid topicId() {
    return topicId;
  }

  /** Returns false if there is no earlier leader, or if the topic was recreated since. */
  public boolean hasSameTopicAs(@Nullable Endpoint earlier) {
    return earlier != null && topicId.equals(earlier.topicId);
  }
}
