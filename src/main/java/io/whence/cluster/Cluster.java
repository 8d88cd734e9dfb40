package io.whence.cluster;

import io.whence.model.TopicId;
import java.util.List;
import java.util.Optional;

/**
 * This node's view of the nodes that share a Kafka source. The view can be outdated, so it may only
 * decide where to send a request, never whether a result is correct. Thread-safe; no method blocks.
 */
public interface Cluster {
  /** Followed by the cluster name, this is the default name of the state topic. */
  String STATE_TOPIC_PREFIX = "__whence-state-";

  String name();

  /** Returns the Kafka topic through which the nodes share reset plans and commit results. */
  default String stateTopic() {
    return STATE_TOPIC_PREFIX + name();
  }

  Member self();

  /** Returns the live members, ordered by ID. Empty until this node has joined. */
  List<Member> members();

  /**
   * Returns the live members that host a partition, best first. The list includes previous owners
   * during a handover, and may contain this node or be empty. Repeated calls do not lock or
   * allocate.
   */
  List<Member> replicas(TopicId topic, int partition);

  /** Returns all live members in rendezvous order; the first one owns the consumer group. */
  List<Member> owners(String group);

  /** Returns a credential of this process that only {@code recipient} accepts. */
  String token(Member recipient);

  /** Returns the live member that a token belongs to. */
  Optional<Member> authenticate(String token);

  /** Returns all nodes with their states, including absent ones, ordered by ID. */
  default List<Node> nodes() {
    return members().stream().map(member -> new Node(member, Node.State.WARM)).toList();
  }

  /** Returns why this node is not an active member of the group; empty if it is. */
  default Optional<String> problem() {
    return Optional.empty();
  }

  /** Returns whether this node owns a consumer group. */
  default boolean owns(String group) {
    return owners(group).indexOf(self()) == 0;
  }

  /** Returns whether previous owners may still have more complete replicas than this node. */
  default boolean isWarming() {
    return nodes().contains(new Node(self(), Node.State.WARMING));
  }
}
