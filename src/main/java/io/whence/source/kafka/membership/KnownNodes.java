package io.whence.source.kafka.membership;

import io.whence.cluster.Member;
import io.whence.cluster.Node;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The Whence nodes in the latest roster (the member list of the last rebalance), plus the nodes
 * that left recently. An absent node keeps its partitions until the reassign delay has elapsed. Not
 * thread-safe.
 */
final class KnownNodes {
  private final long delayNanos;
  private final Map<String, Node> nodes = new TreeMap<>();
  private final Map<String, Long> absentSince = new HashMap<>();

  /**
   * The IDs of nodes that were added by {@link #restore} and have not appeared in a roster since.
   * The other members may already have removed these nodes from the cluster.
   */
  private final Set<String> unconfirmed = new HashSet<>();

  KnownNodes(Duration reassignDelay) {
    this.delayNanos = reassignDelay.toNanos();
  }

  /**
   * Adds a node that was a member before this process restarted. Its reassign delay starts with the
   * next roster.
   */
  void restore(Member member) {
    nodes.put(member.id(), new Node(member, Node.State.ABSENT));
    unconfirmed.add(member.id());
  }

  void update(List<Node> roster, long nowNanos) {
    nodes.replaceAll((id, node) -> new Node(node.member(), Node.State.ABSENT));
    nodes.keySet().forEach(id -> absentSince.putIfAbsent(id, nowNanos));
    for (Node node : roster) {
      String id = node.member().id();
      nodes.put(id, node);
      absentSince.remove(id);
      unconfirmed.remove(id);
    }
  }

  /**
   * Marks all nodes absent after the group leader rejected this node. Their reassign delay starts
   * with the next roster.
   */
  void markAllAbsent() {
    list().forEach(node -> restore(node.member()));
    absentSince.clear();
  }

  void expire(long nowNanos) {
    nodes
        .keySet()
        .removeIf(
            id -> absentSince.containsKey(id) && nowNanos - absentSince.get(id) >= delayNanos);
    absentSince.keySet().retainAll(nodes.keySet());
    unconfirmed.retainAll(nodes.keySet());
  }

  /** Returns whether every restored node has since appeared in a roster or expired. */
  boolean isConfirmed() {
    return unconfirmed.isEmpty();
  }

  List<Node> list() {
    return List.copyOf(nodes.values());
  }
}
