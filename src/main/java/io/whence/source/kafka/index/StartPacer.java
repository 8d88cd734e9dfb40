package io.whence.source.kafka.index;

/**
 * A token bucket that limits the rate at which partitions start being indexed. Each partition needs
 * files and fetcher time, so opening thousands of partitions at the same time would make the existing replicas fall behind their leaders. Not
 * thread-safe.
 */
final class StartPacer {
  static final int BURST = 256;
  static final int PER_SECOND = 20;

  private double tokens = BURST;
  private long refilledNanos;

  StartPacer(long nowNanos) {
    refilledNanos = nowNanos;
  }

  /** Returns how many of the requested partitions may start now. */
  int take(int requested, long nowNanos) {
    tokens = Math.min(BURST, tokens + (nowNanos - refilledNanos) / 1e9 * PER_SECOND);
    refilledNanos = nowNanos;
    int granted = (int) Math.min(requested, tokens);
    tokens -= granted;
    return granted;
  }
}
