package io.whence.cluster;

/** A Whence node's responsibility for a partition. */
public enum Role {
  /** The node replicates and indexes the partition. */
  OWNER,
  /** The node keeps any existing replica, because an owner is absent or still warming up. */
  STANDBY,
  /** The node deletes any existing replica, because all owners have caught up. */
  NONE
}
