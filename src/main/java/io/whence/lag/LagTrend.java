package io.whence.lag;

/** How offset lag has changed recently. */
public enum LagTrend {
  /** There are too few samples. */
  UNKNOWN,
  /** The lag is shrinking. */
  CATCHING_UP,
  /** The lag is about constant, or there is none. */
  STEADY,
  /** The group is committing, but the lag is growing. */
  FALLING_BEHIND,
  /** There are unread records, and the committed offset is not moving. */
  STALLED
}
