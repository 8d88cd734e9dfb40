package io.whence.source.kafka.index;

/**
 * A token bucket for the partitions that start indexing. Each costs files and fetcher time, so
 * opening thousands together makes the existing replicas stale. Not thread-safe.
 */
final class StartPacer {
  static final int BURST = 256;
  static final int PER_SECOND = 20;

  private double tokens = BURST;
  private long refilledNanos;

  StartPacer(long nowNanos) {
    refilledNanos = nowNanos;
  }

  /** Returns how many of the wanted partitions may start now. */
  int take(int wanted, long nowNanos) {
    tokens = Math.min(BURST, tokens + (nowNanos - refilledNanos) / 1e9 * PER_SECOND);
    refilledNanos = nowNanos;
    int granted = (int) Math.min(wanted, tokens);
    tokens -= granted;
    return granted;
  }
}
