package io.whence.model;

/**
 * The outcome of a lookup in one partition. A record is <i>visible</i> if a consumer with the
 * requested isolation level would receive it. Failures are reported as exceptions, not as outcomes.
 */
public enum Outcome {
  /** The lookup found a match. */
  FOUND,
  /** Every visible record with a timestamp is before the target. */
  AFTER_END,
  /** Every visible record with a timestamp is after the target. */
  BEFORE_START,
  /** There is no visible record. */
  EMPTY,
  /**
   * There are visible records, but none of the records that the lookup examined has a timestamp.
   */
  NO_TIMESTAMP,
  /** There are records before and after the window, and none in it. */
  NONE_IN_WINDOW
}
