package io.whence.cluster;

/** A Whence node and its state in one version of the membership list. */
public record Node(Member member, State state) {
  /** The membership state. Partitions are assigned to nodes in any of these states. */
  public enum State {
    /**
     * The node has joined the Whence cluster, but its replicas are still catching up with Kafka.
     */
    WARMING,
    /**
     * The node has joined the Whence cluster, and its replicas have caught up at least once since
     * startup.
     */
    WARM,
    /**
     * The node left the Whence cluster recently. It keeps its partitions in case it is only
     * restarting.
     */
    ABSENT
  }

  public boolean isLive() {
    return state != State.ABSENT;
  }
}
