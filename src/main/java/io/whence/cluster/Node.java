package io.whence.cluster;

/** A member and its state in one view of the cluster. */
public record Node(Member member, State state) {
  /** All states take part in placement. */
  public enum State {
    /** In the group, but still downloading its partitions. */
    WARMING,
    /** In the group, and has caught up once since it started. */
    WARM,
    /** Left the group recently, and keeps its partitions in case it is only restarting. */
    ABSENT
  }

  public boolean isLive() {
    return state != State.ABSENT;
  }
}
