package io.whence.service.request;

import java.time.Instant;
import java.util.Optional;

/** Detects epoch millisecond values that appear to be in another unit. */
final class EpochUnits {
  /**
   * Values below this threshold are probably seconds. In milliseconds, the threshold is a date in
   * March 1973.
   */
  private static final long MIN_MS = 100_000_000_000L;

  /**
   * Values at or above this threshold are probably microseconds. In milliseconds, the threshold is
   * a date in the year 5138.
   */
  private static final long MIN_MICROS = 100_000_000_000_000L;

  /**
   * Values at or above this threshold are probably nanoseconds or .NET ticks. In microseconds, the
   * threshold is a date in the year 5138.
   */
  private static final long MIN_NANOS = 100_000_000_000_000_000L;

  /** The Unix epoch in .NET ticks, which count 100 ns intervals since the year 1. */
  private static final long UNIX_EPOCH_TICKS = 621_355_968_000_000_000L;

  /**
   * The upper bound for values that are probably .NET ticks. The bound is a date in 2219 if it is
   * read as ticks, and in 1992 if it is read as nanoseconds.
   */
  private static final long MAX_TICKS = 700_000_000_000_000_000L;

  private EpochUnits() {}

  /** Returns an error message, or empty if the value looks like milliseconds. */
  static Optional<String> problem(long value) {
    if (value < 0) {
      return Optional.of(negativeValueMessage(value));
    }
    if (value == 0) {
      return Optional.of("0 is the start of 1970; to start at the log start, use earliest");
    }
    if (value < MIN_MS) {
      return Optional.of(
          wrongUnitMessage(value, "seconds", Instant.ofEpochSecond(value))
              + "; multiply it by 1000");
    }
    if (value < MIN_MICROS) {
      return Optional.empty();
    }
    return Optional.of(tooLargeMessage(value));
  }

  private static String tooLargeMessage(long value) {
    if (value < MIN_NANOS) {
      return wrongUnitMessage(value, "microseconds", micros(value)) + "; divide it by 1000";
    }
    if (value >= UNIX_EPOCH_TICKS && value < MAX_TICKS) {
      return wrongUnitMessage(value, "ticks of 100 ns since the year 1", ticks(value))
          + ", as nanoseconds "
          + nanos(value);
    }
    return wrongUnitMessage(value, "nanoseconds", nanos(value)) + "; divide it by 1000000";
  }

  private static String wrongUnitMessage(long value, String unit, Instant instantInUnit) {
    return value
        + " looks like "
        + unit
        + ": as milliseconds it is "
        + Instant.ofEpochMilli(value)
        + ", as "
        + unit
        + " "
        + instantInUnit;
  }

  private static String negativeValueMessage(long value) {
    if (value >= -3) {
      String[] names = {"latest", "earliest", "max_timestamp"};
      return value
          + " is negative; for Kafka's special value, use the position "
          + names[(int) -value - 1];
    }
    return value + " is negative: as milliseconds it is " + Instant.ofEpochMilli(value);
  }

  private static Instant micros(long value) {
    return Instant.ofEpochSecond(value / 1_000_000, value % 1_000_000 * 1000);
  }

  private static Instant nanos(long value) {
    return Instant.ofEpochSecond(value / 1_000_000_000, value % 1_000_000_000);
  }

  private static Instant ticks(long value) {
    long since1970 = value - UNIX_EPOCH_TICKS;
    return Instant.ofEpochSecond(since1970 / 10_000_000, since1970 % 10_000_000 * 100);
  }
}
