package io.whence.model;

/**
 * A position in a log, given as a timestamp or as a named position such as earliest or latest.
 * Timestamps are epoch milliseconds.
 */
public sealed interface Position {

  /** The visible record with the lowest offset whose timestamp is at or after the target. */
  record AtOrAfter(long targetTimestampMs) implements Position {}

  /** The visible record with the highest offset whose timestamp is at or before the target. */
  record AtOrBefore(long targetTimestampMs) implements Position {}

  /**
   * The lowest offset such that every visible record at or after that offset has a timestamp at or
   * after the target.
   */
  record AllAfter(long targetTimestampMs) implements Position {}

  /** The log start offset. */
  record Earliest() implements Position {}

  /** The high watermark or the last stable offset, depending on the isolation level. */
  record Latest() implements Position {}

  /** The visible record with the largest timestamp; the lowest offset on ties. */
  record MaxTimestamp() implements Position {}

  /** A boundary of tiered storage, identified by its special ListOffsets timestamp. */
  record Tiered(long sentinel) implements Position {}
}
