package io.whence.cluster;

import io.whence.model.TopicId;
import java.util.List;
import java.util.Optional;

/**
 * This node's view of the Whence nodes that share a Kafka source. The view can be outdated, so use
 * it only to route requests, never to decide whether a result is correct. Thread-safe; no method
 * blocks.
 */
public interface Cluster {
  /** The state topic's default name is this prefix followed by the Whence cluster's name. */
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
   * Returns the live members that host a partition, in order of preference. The list includes
   * previous owners while the partition is being reassigned, and may contain this node or be empty.
   * Repeated calls do not lock or allocate.
   */
  List<Member> replicas(TopicId topic, int partition);

  /**
   * Returns all live members in rendezvous hashing order; the first one owns the consumer group.
   */
  List<Member> owners(String group);

  /**
   * Returns a token that authenticates this node to {@code recipient}. No other node accepts it.
   */
  String token(Member recipient);

  /** Returns the live member that a token belongs to. */
  Optional<Member> authenticate(String token);

  /** Returns all nodes with their states, including nodes that left recently, ordered by ID. */
  default List<Node> nodes() {
    return members().stream().map(member -> new Node(member, Node.State.WARM)).toList();
  }

  /** Returns why this node is not an active member of the Whence cluster, or empty if it is. */
  default Optional<String> problem() {
    return Optional.empty();
  }

  /** Returns whether this node owns a consumer group. */
  default boolean owns(String group) {
    return owners(group).indexOf(self()) == 0;
  }

  /**
   * Returns whether this node is still catching up, so that previous owners may have more complete
   * replicas.
   */
  default boolean isWarming() {
    return nodes().contains(new Node(self(), Node.State.WARMING));
  }
}
