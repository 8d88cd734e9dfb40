package io.whence.source.kafka.membership;

import io.whence.cluster.Node;
import java.util.List;

/** Receives membership changes. Implementations must not block. */
public interface MembershipEvents {
  /** A node joined, became warm, left or lost its partitions, or this node rejoined. */
  default void membershipChanged(String group, List<Node> nodes) {}

  /** This node is not an active member, for a new reason. It keeps trying to join. */
  default void membershipFailed(String group, String problem) {}
}
