package io.whence.model;

/**
 * A position in a log, given as a timestamp or as a named position such as earliest or latest.
 * Timestamps are epoch milliseconds. A record is <i>visible</i> if a consumer with the requested
 * isolation level would receive it.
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

  /**
   * A tiered storage offset, such as the earliest local offset, identified by the special negative
   * timestamp that requests it in ListOffsets.
   */
  record Tiered(long sentinel) implements Position {}
}
