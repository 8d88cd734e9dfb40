package io.whence.commit.reset;

/** What a plan does to a partition. */
public enum PlanOutcome {
  /** Commits the planned offset. */
  MOVE,
  /** The planned offset is committed already. */
  UNCHANGED,
  /** The target does not resolve. The planned offset is the nearest one, and must be accepted. */
  FALLBACK,
  /** The partition is left out of the reset. */
  SKIP,
  /** Planning failed, so the plan cannot be applied. */
  FAILED
}
