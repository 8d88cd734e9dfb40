package io.whence.reset;

/**
 * How to handle the fallback offsets of a reset plan. When the requested reset target does not
 * exist in a partition, the plan proposes the nearest valid offset instead. That substitute is
 * called a fallback offset.
 */
public enum FallbackChoice {
  /** Rejects the plan unless the client has accepted each fallback offset individually. */
  REFUSE,
  /** Commits all fallback offsets. */
  ACCEPT,
  /** Skips the partitions whose fallback offset the client has not accepted individually. */
  LEAVE_OUT
}
