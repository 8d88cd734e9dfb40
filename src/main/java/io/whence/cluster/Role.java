package io.whence.cluster;

/** A Whence node's responsibility for a partition. */
public enum Role {
  /** The node replicates and indexes the partition. */
  OWNER,
  /**
   * The node does not own the partition, but keeps any replica that it already has, because one of
   * the partition's owners is offline or still catching up.
   */
  STANDBY,
  /**
   * The node does not own the partition and deletes any replica that it has, because all owners
   * have caught up.
   */
  NONE
}
