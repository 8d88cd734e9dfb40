package io.whence.source.kafka.index;

/**
 * A token bucket that limits the rate at which partitions start being indexed. Each partition needs
 * files and fetcher time, so opening thousands of partitions at the same time would make the
 * existing replicas fall behind their leaders. Not thread-safe.
 */
final class IndexStartRateLimiter {
  static final int MAX_BURST = 256;
  static final int PARTITIONS_PER_SECOND = 20;

  private double tokens = MAX_BURST;
  private long lastRefillNanos;

  IndexStartRateLimiter(long nowNanos) {
    lastRefillNanos = nowNanos;
  }

  /** Returns how many of the requested partitions may start now. */
  int acquire(int requested, long nowNanos) {
    tokens =
        Math.min(MAX_BURST, tokens + (nowNanos - lastRefillNanos) / 1e9 * PARTITIONS_PER_SECOND);
    lastRefillNanos = nowNanos;
    int granted = (int) Math.min(requested, tokens);
    tokens -= granted;
    return granted;
  }
}
