package io.whence.log.index;

import java.util.OptionalLong;

/**
 * Statistics about the timestamps of the data records in a segment or log. Immutable.
 *
 * @param recordCount the number of data records
 * @param withoutTimestampCount the number of data records that have no timestamp
 * @param minMs the smallest timestamp; greater than {@code maxMs} if no record has one
 * @param maxMs the largest timestamp
 * @param maxDisorderMs how far the timestamps are out of order: the largest amount by which a
 *     record is older than an earlier record in the same segment
 */
public record TimestampHealth(
    long recordCount, long withoutTimestampCount, long minMs, long maxMs, long maxDisorderMs) {
  /** The statistics of an empty log. */
  public static final TimestampHealth NONE =
      new TimestampHealth(0, 0, Long.MAX_VALUE, Long.MIN_VALUE, 0);

  public OptionalLong minTimestampMs() {
    return minMs <= maxMs ? OptionalLong.of(minMs) : OptionalLong.empty();
  }

  public OptionalLong maxTimestampMs() {
    return minMs <= maxMs ? OptionalLong.of(maxMs) : OptionalLong.empty();
  }

  public TimestampHealth plus(TimestampHealth other) {
    return new TimestampHealth(
        recordCount + other.recordCount,
        withoutTimestampCount + other.withoutTimestampCount,
        Math.min(minMs, other.minMs),
        Math.max(maxMs, other.maxMs),
        Math.max(maxDisorderMs, other.maxDisorderMs));
  }
}
