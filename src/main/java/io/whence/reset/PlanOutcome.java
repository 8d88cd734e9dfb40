package io.whence.reset;

/** The effect of a reset plan on one partition. */
public enum PlanOutcome {
  /** Commits the planned offset. */
  MOVE,
  /** The planned offset equals the committed offset. */
  UNCHANGED,
  /**
   * The requested target does not exist in the partition. The nearest valid offset is planned
   * instead, but it is committed only if the client explicitly accepts it.
   */
  FALLBACK,
  /** The partition is left out of the reset. */
  SKIP,
  /** Planning failed, so the plan cannot be applied. */
  FAILED
}
