package io.whence.lag;

/** The conditions behind the group alerts, which docs/lag.md defines. */
public enum LagRule {
  STALLED,
  STOPPED,
  GROWING,
  BEHIND,
  NO_COMMIT,
  NEAR_RETENTION
}
