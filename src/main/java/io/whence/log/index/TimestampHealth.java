package io.whence.log.index;

import java.util.OptionalLong;

/**
 * The timestamps of the data records of a segment or a log. Thread safety: immutable.
 *
 * @param recordCount how many data records there are
 * @param withoutTimestampCount how many of them have no timestamp
 * @param minMs the smallest timestamp; above {@code maxMs} when no record has one
 * @param maxMs the largest timestamp
 * @param maxDisorderMs the most by which a timestamp trails an earlier record's in its segment
 */
public record TimestampHealth(
    long recordCount, long withoutTimestampCount, long minMs, long maxMs, long maxDisorderMs) {
  /** No records. */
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
