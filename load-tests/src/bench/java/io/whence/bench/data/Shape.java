package io.whence.bench.data;

import java.util.OptionalLong;
import java.util.Random;

/**
 * Patterns of timestamps. Each record's timestamp, and so the expected result of a lookup, can be
 * computed without storing the others. Thread safety: immutable.
 */
public enum Shape {
  /** One record per millisecond. */
  EVERY_MS("one record per ms") {
    @Override
    long ms(long record) {
      return record;
    }
  },
  /** One record per millisecond on average: 0 to 2 ms after the one before, at random. */
  ABOUT_EVERY_MS("one record per ms on average, 0-2 ms apart") {
    @Override
    long ms(long record) {
      return sum(GAPS_0_TO_2, record);
    }
  },
  /** One record every 1 to 20 ms, at random. */
  EVERY_1_TO_20_MS("one record every 1-20 ms") {
    @Override
    long ms(long record) {
      return sum(GAPS_1_TO_20, record);
    }
  },
  /** Ten records per millisecond. */
  TEN_PER_MS("ten records per ms") {
    @Override
    long ms(long record) {
      return record / 10;
    }
  },
  /** One record every 10 ms. */
  EVERY_10_MS("one record every 10 ms") {
    @Override
    long ms(long record) {
      return record * 10;
    }
  },
  /** One record every 10 ms, each up to 100 ms late, as with several producers. */
  JITTERED("one record every 10 ms, 100 ms of jitter") {
    @Override
    long ms(long record) {
      return jittered(record, 10, 100);
    }

    @Override
    OptionalLong first(long ms, long count) {
      return scan((ms - 100) / 10, ms, count);
    }
  },
  /** One record per millisecond, each up to 1 s late. */
  JITTERED_1_S("one record per ms, 1 s of jitter") {
    @Override
    long ms(long record) {
      return jittered(record, 1, 1000);
    }

    @Override
    OptionalLong first(long ms, long count) {
      return scan(ms - 1000, ms, count);
    }
  },
  /** One record per millisecond, each up to 5 s late. */
  DISORDERED("one record per ms, 5 s of disorder") {
    @Override
    long ms(long record) {
      return jittered(record, 1, 5000);
    }

    @Override
    OptionalLong first(long ms, long count) {
      return scan(ms - 5000, ms, count);
    }
  };

  /** 2024-01-01. No timestamp is earlier. */
  public static final long BASE_MS = 1_704_067_200_000L;

  private static final int PERIOD = 1 << 16;
  private static final long[] GAPS_0_TO_2 = gapSums(0, 2);
  private static final long[] GAPS_1_TO_20 = gapSums(1, 20);

  private final String title;

  Shape(String title) {
    this.title = title;
  }

  private static long[] gapSums(int minGapMs, int maxGapMs) {
    Random random = new Random(20);
    long[] sums = new long[PERIOD + 1];
    for (int i = 0; i < PERIOD; i++) {
      sums[i + 1] = sums[i] + minGapMs + random.nextInt(maxGapMs - minGapMs + 1);
    }
    return sums;
  }

  private static long sum(long[] sums, long record) {
    return record / PERIOD * sums[PERIOD] + sums[(int) (record % PERIOD)];
  }

  private static long jittered(long record, long spacingMs, long jitterMs) {
    return record * spacingMs + jitterMs - Math.floorMod(mix(record), jitterMs);
  }

  /** Finds the first record at or after a time, given that none precedes {@code fromRecord}. */
  OptionalLong scan(long fromRecord, long ms, long count) {
    for (long record = Math.max(0, fromRecord); record < count; record++) {
      if (ms(record) >= ms) {
        return OptionalLong.of(record);
      }
    }
    return OptionalLong.empty();
  }

  /** Hashes a number with SplitMix64, so that consecutive inputs give pseudo-random outputs. */
  private static long mix(long number) {
    long z = (number + 1) * 0x9E3779B97F4A7C15L;
    z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
    z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
    return z ^ (z >>> 31);
  }

  /** Returns a record's timestamp relative to {@link #BASE_MS}. */
  abstract long ms(long record);

  /** Finds the first record at or after a time, in offset order. */
  OptionalLong first(long ms, long count) {
    long low = 0;
    long high = count;
    while (low < high) {
      long middle = (low + high) >>> 1;
      if (ms(middle) < ms) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low < count ? OptionalLong.of(low) : OptionalLong.empty();
  }

  /** Returns the timestamp of a record, counted from 0, in epoch milliseconds. */
  public long timestampMs(long record) {
    return BASE_MS + ms(record);
  }

  /**
   * Finds the first record at or after a time.
   *
   * @param timestampMs the time, in epoch milliseconds
   * @param count the number of records in the log
   */
  public OptionalLong firstAtOrAfter(long timestampMs, long count) {
    return first(timestampMs - BASE_MS, count);
  }

  /** Returns the label for result tables. */
  public String title() {
    return title;
  }
}
