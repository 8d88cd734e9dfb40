package io.whence.cluster;

/** A Whence node's responsibility for a partition. */
public enum Role {
  /** The node replicates and indexes the partition. */
  OWNER,
  /**
   * The node keeps any existing replica, because one of the partition's owners is offline or still
   * catching up.
   */
  STANDBY,
  /** The node deletes any existing replica, because all owners have caught up. */
  NONE
}
