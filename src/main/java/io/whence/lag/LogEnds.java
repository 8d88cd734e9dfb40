package io.whence.lag;

import java.util.Arrays;

/**
 * The recent end offsets of a partition. They give a record's <i>wait</i>: the time since the first
 * sample that included it. Timestamps play no part. Thread-safe.
 */
final class LogEnds {
  /** The least time between entries, by which a wait can be too short. */
  static final long SPACING_MS = 30_000;

  /** Enough for an hour of constant traffic. */
  static final int CAPACITY = 128;

  /**
   * The wait of a record that is older than the entries. It has no upper bound, so the minimum of
   * it and another bound, such as the time lag, is that bound.
   */
  static final long UNKNOWN = Long.MAX_VALUE;

  private final int capacity;
  private long[] ends = new long[1];
  private long[] timesMs = new long[1];
  private int size;
  private long sampledAtMs;

  LogEnds(int capacity) {
    this.capacity = capacity;
  }

  synchronized void add(long timeMs, long end) {
    if (timeMs <= sampledAtMs) {
      return;
    }
    // After a gap in the samples, the arrival times would be too inexact.
    if (timeMs - sampledAtMs > LagForecast.TOLERATED_LAG_MS) {
      size = 0;
    }
    sampledAtMs = timeMs;
    while (size > 0 && end < ends[size - 1]) {
      size--; // The log was truncated.
    }
    if (size > 0 && (end == ends[size - 1] || timeMs - timesMs[size - 1] < SPACING_MS)) {
      return;
    }
    if (size == capacity) {
      size--;
      System.arraycopy(ends, 1, ends, 0, size);
      System.arraycopy(timesMs, 1, timesMs, 0, size);
    } else if (size == ends.length) {
      ends = Arrays.copyOf(ends, 2 * size);
      timesMs = Arrays.copyOf(timesMs, 2 * size);
    }
    ends[size] = end;
    timesMs[size++] = timeMs;
  }

  synchronized long waitMs(long offset, long nowMs) {
    int firstAbove = Math.abs(Arrays.binarySearch(ends, 0, size, offset) + 1);
    if (firstAbove == 0) {
      return UNKNOWN;
    }
    return firstAbove == size ? 0 : Math.max(0, nowMs - timesMs[firstAbove]);
  }
}
