package io.whence.testkit;

import io.whence.model.TimeWindow;
import java.util.Arrays;
import java.util.Random;

/** The timestamps of a log with about one record per second, by offset, and its log start. */
@SuppressWarnings("ArrayRecordComponent")
public record TrimmedLog(Shape shape, long[] timestampsMs, int logStart) {
  private static final long HOUR_MS = 3_600_000;

  /** How the timestamps differ from the time at which the records were appended. */
  public enum Shape {
    ORDERED,
    /** Every record is up to 5 s late. */
    JITTERED,
    /** 2% of the records are up to 3 h late. */
    LATE,
    /** Two producers take turns with runs of about 50 records, and one is an hour behind. */
    INTERLEAVED,
    /** Like {@link #LATE}, but 30% of the records have no timestamp. */
    PARTLY_UNTIMED
  }

  /** Creates a log of which at least 800 records remain. */
  public static TrimmedLog random(Shape shape, long firstMs, Random random) {
    long[] timestampsMs = new long[random.nextInt(1_000, 3_000)];
    long nowMs = firstMs;
    boolean isBehind = false;
    for (int i = 0; i < timestampsMs.length; i++) {
      nowMs += random.nextInt(2_000);
      isBehind ^= random.nextInt(50) == 0;
      long lateMs =
          switch (shape) {
            case ORDERED -> 0;
            case JITTERED -> random.nextInt(5_000);
            case LATE, PARTLY_UNTIMED -> random.nextInt(50) == 0 ? random.nextLong(3 * HOUR_MS) : 0;
            case INTERLEAVED -> isBehind ? HOUR_MS : 0;
          };
      boolean isUntimed = shape == Shape.PARTLY_UNTIMED && random.nextInt(10) < 3;
      timestampsMs[i] = isUntimed ? -1 : nowMs - lateMs;
    }
    return new TrimmedLog(shape, timestampsMs, random.nextInt(1, timestampsMs.length - 800));
  }

  /** Returns a window that starts at a record, often at one of the last deleted records. */
  public TimeWindow randomWindow(Random random) {
    int offset =
        random.nextInt(3) == 0
            ? Math.max(0, logStart - 1 - random.nextInt(1 << random.nextInt(6)))
            : random.nextInt(timestampsMs.length);
    long fromMs = timestampsMs[offset];
    return fromMs < 0
        ? randomWindow(random)
        : new TimeWindow(fromMs, fromMs + 1 + random.nextInt(1 << random.nextInt(22)));
  }

  public boolean hasDeletedRecordIn(TimeWindow window) {
    return Arrays.stream(timestampsMs, 0, logStart).anyMatch(window::contains);
  }

  public long oldestRetainedMs() {
    return Arrays.stream(timestampsMs, logStart, timestampsMs.length)
        .filter(ms -> ms >= 0)
        .min()
        .orElseThrow();
  }

  public long retainedUntimedCount() {
    return Arrays.stream(timestampsMs, logStart, timestampsMs.length).filter(ms -> ms < 0).count();
  }
}
