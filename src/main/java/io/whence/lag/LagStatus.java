package io.whence.lag;

/** The state of a group's committed offset in one partition. */
public enum LagStatus {
  /** There are no unread records. */
  CAUGHT_UP,
  /** There are unread records. */
  BEHIND,
  /** The offset is below the log start offset. The lag is counted from the log start. */
  BELOW_START,
  /** The offset is beyond the log end. The lag is 0. */
  AHEAD_OF_END,
  /** The group has no committed offset. The lag is unknown. */
  NO_OFFSET,
  /** The topic was recreated after the commit. The lag is unknown. */
  STALE_TOPIC,
  /** The topic does not exist. The lag is unknown. */
  UNKNOWN_TOPIC,
  /** The partition does not exist. The lag is unknown. */
  UNKNOWN_PARTITION,
  /** The lookup failed. The lag is unknown. */
  FAILED;

  /** Returns whether the lag has a value, which may be 0. */
  public boolean isKnown() {
    return switch (this) {
      case CAUGHT_UP, BEHIND, BELOW_START, AHEAD_OF_END -> true;
      case NO_OFFSET, STALE_TOPIC, UNKNOWN_TOPIC, UNKNOWN_PARTITION, FAILED -> false;
    };
  }
}
