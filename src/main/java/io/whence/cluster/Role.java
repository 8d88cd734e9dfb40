package io.whence.cluster;

/** A node's role for a partition. */
public enum Role {
  /** Index it. */
  OWNER,
  /** Keep an existing replica, because an owner is absent or still warming up. */
  STANDBY,
  /** Delete any replica, because all owners are warm. */
  NONE
}
