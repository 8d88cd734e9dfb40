package io.whence.model;

/**
 * A span of time.
 *
 * @param fromMs the start in epoch milliseconds, inclusive
 * @param toMs the end in epoch milliseconds, exclusive; must not be less than {@code fromMs}
 */
public record TimeWindow(long fromMs, long toMs) {
  public TimeWindow {
    if (toMs < fromMs) {
      throw new IllegalArgumentException("window ends at " + toMs + ", before its start " + fromMs);
    }
  }

  public boolean contains(long timestampMs) {
    return fromMs <= timestampMs && timestampMs < toMs;
  }
}
