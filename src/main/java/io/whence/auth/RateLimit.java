package io.whence.auth;

import java.util.concurrent.atomic.AtomicLong;

/**
 * A lock-free token bucket rate limiter whose capacity is one second's worth of permits.
 * Thread-safe.
 */
public final class RateLimit {
  private static final long SECOND_NANOS = 1_000_000_000;

  private final long intervalNanos;

  /** The time at which the bucket will be full again. */
  private final AtomicLong fullAtNanos;

  public RateLimit(int perSecond, long nowNanos) {
    intervalNanos = SECOND_NANOS / perSecond;
    fullAtNanos = new AtomicLong(nowNanos);
  }

  /**
   * Tries to acquire a permit. Returns 0 on success, or otherwise the number of nanoseconds until a
   * permit is available.
   */
  public long tryAcquire(long nowNanos) {
    while (true) {
      long fullAt = fullAtNanos.get();
      long refillNanos = Math.max(0, fullAt - nowNanos) + intervalNanos;
      if (refillNanos > SECOND_NANOS) {
        return refillNanos - SECOND_NANOS;
      }
      if (fullAtNanos.compareAndSet(fullAt, nowNanos + refillNanos)) {
        return 0;
      }
    }
  }
}
