package io.whence.model;

/**
 * Summarizes the timestamps of a set of records. Immutable.
 *
 * @param timedCount the number of records that have a timestamp
 * @param minTimestampMs the smallest timestamp, in epoch milliseconds; negative if no record has
 *     one
 */
public record RecordTimes(long recordCount, long timedCount, long minTimestampMs) {
  public RecordTimes {
    if (timedCount < 0 || recordCount < timedCount || (timedCount == 0) != (minTimestampMs < 0)) {
      throw new IllegalArgumentException(
          "inconsistent summary: " + timedCount + " of " + recordCount + " records have timestamps, and the minimum timestamp is " + minTimestampMs);
    }
  }

  public boolean allHaveTimestamps() {
    return timedCount == recordCount;
  }

  /** Merges two summaries. */
  public RecordTimes with(RecordTimes other) {
    long min =
        timedCount == 0 || (other.timedCount > 0 && other.minTimestampMs < minTimestampMs)
            ? other.minTimestampMs
            : minTimestampMs;
    return new RecordTimes(recordCount + other.recordCount, timedCount + other.timedCount, min);
  }
}
