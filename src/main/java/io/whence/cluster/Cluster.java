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
  /**
   * The default name of the {@link #stateTopic} is this prefix followed by the Whence cluster's
   * name.
   */
  String STATE_TOPIC_PREFIX = "__whence-state-";

  String name();

  /**
   * Returns the Kafka topic through which the nodes share offset reset plans and commit results.
   */
  default String stateTopic() {
    return STATE_TOPIC_PREFIX + name();
  }

  Member self();

  /**
   * Returns the live members, which are the server processes currently in the Whence cluster,
   * ordered by node ID. Empty until this node has joined.
   */
  List<Member> members();

  /**
   * Returns the live members that host a partition, in order of preference. The list includes
   * previous owners while the partition is being reassigned, and may contain this node or be empty.
   * Repeated calls do not lock or allocate.
   */
  List<Member> replicas(TopicId topic, int partition);

  /**
   * Returns all live members, ranked for a consumer group by rendezvous hashing. The first member
   * owns the group.
   */
  List<Member> owners(String group);

  /**
   * Returns a token that authenticates this node to {@code recipient}. Only that recipient accepts
   * the token.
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
   * Returns whether this node is warming, which means that its replicas have not yet caught up with
   * Kafka. Until they have, the partitions' previous owners may have more complete replicas.
   */
  default boolean isWarming() {
    return nodes().contains(new Node(self(), Node.State.WARMING));
  }
}
