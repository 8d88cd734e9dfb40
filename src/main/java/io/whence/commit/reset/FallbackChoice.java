package io.whence.commit.reset;

/** How to handle the fallback offsets of a plan. */
public enum FallbackChoice {
  /** Rejects the plan unless every fallback is accepted individually. */
  REFUSE,
  /** Commits all fallback offsets. */
  ACCEPT,
  /** Skips the partitions whose fallback is not accepted individually. */
  LEAVE_OUT
}
