package io.whence.model;

/**
 * Summarizes the timestamps of a set of records. Immutable.
 *
 * @param timestampedCount the number of records that have a timestamp
 * @param minTimestampMs the smallest timestamp, in epoch milliseconds; negative if no record has
 *     one
 */
public record RecordTimes(long recordCount, long timestampedCount, long minTimestampMs) {
  public RecordTimes {
    if (timestampedCount < 0
        || recordCount < timestampedCount
        || (timestampedCount == 0) != (minTimestampMs < 0)) {
      throw new IllegalArgumentException(
          "inconsistent summary: "
              + timestampedCount
              + " of "
              + recordCount
              + " records have timestamps, and the minimum timestamp is "
              + minTimestampMs);
    }
  }

  public boolean allHaveTimestamps() {
    return timestampedCount == recordCount;
  }

  /** Merges two summaries. */
  public RecordTimes merge(RecordTimes other) {
    long min =
        timestampedCount == 0
                || (other.timestampedCount > 0 && other.minTimestampMs < minTimestampMs)
            ? other.minTimestampMs
            : minTimestampMs;
    return new RecordTimes(
        recordCount + other.recordCount, timestampedCount + other.timestampedCount, min);
  }
}
