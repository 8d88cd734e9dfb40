package io.whence.commit.reset;

/**
 * How to handle the fallback offsets of a reset plan. A fallback offset is the nearest valid
 * offset, planned when the requested target does not exist in a partition.
 */
public enum FallbackChoice {
  /** Rejects the plan unless the client has accepted each fallback offset individually. */
  REFUSE,
  /** Commits all fallback offsets. */
  ACCEPT,
  /** Skips the partitions whose fallback offset the client has not accepted individually. */
  LEAVE_OUT
}
