package io.whence.source.kafka.membership;

import io.whence.cluster.Node;
import java.util.List;

/** Receives membership changes. Implementations must not block. */
public interface MembershipEvents {
  /**
   * Called when a node joins, finishes indexing its replicas, leaves or has its partitions
   * reassigned, and when this node rejoins.
   */
  default void membershipChanged(String group, List<Node> nodes) {}

  /**
   * Called when this node cannot join or stay in the group. Consecutive failures with the same
   * cause are reported only once. The node keeps trying to join.
   */
  default void membershipFailed(String group, String problem) {}
}
