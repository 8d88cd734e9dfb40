package io.whence.kafka;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A download rate that several readers share. Each reader reports what it received and then pauses
 * until those bytes are paid for, so that readers are served in arrival order. Thread-safe.
 */
public final class Bandwidth {
  /** Never pauses a reader. */
  public static final Bandwidth UNLIMITED = new Bandwidth(Long.MAX_VALUE, System::nanoTime);

  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Unused time that counts toward later downloads, to make up for request latency. */
  private static final long CREDIT_NANOS = SECOND_NANOS / 2;

  private static final long MIN_THROTTLED_RATE = 16 << 10;

  /** The time in which a throttled rate doubles. */
  private static final double RECOVERY_NANOS = 120.0 * SECOND_NANOS;

  private final long limit;
  private final LongSupplier nanoTime;
  private final AtomicLong paidUntilNanos;
  private volatile @Nullable Reduction reduction;

  private record Reduction(long rate, long atNanos) {}

  public Bandwidth(long bytesPerSecond, LongSupplier nanoTime) {
    if (bytesPerSecond < 1) {
      throw new IllegalArgumentException("bandwidth " + bytesPerSecond + " is not positive");
    }
    this.limit = bytesPerSecond;
    this.nanoTime = nanoTime;
    this.paidUntilNanos = new AtomicLong(nanoTime.getAsLong());
  }

  /** Returns the current rate, which is below the limit for a while after throttling. */
  public long bytesPerSecond() {
    Reduction last = reduction;
    if (last == null) {
      return limit;
    }
    double doublings = (nanoTime.getAsLong() - last.atNanos()) / RECOVERY_NANOS;
    return Math.min(limit, (long) (last.rate() * Math.pow(2, doublings)));
  }

  /**
   * Halves a limited rate, to leave part of a broker's quota for new records. Reports within one
   * second count once.
   */
  public void throttled() {
    Reduction last = reduction;
    long now = nanoTime.getAsLong();
    if (this != UNLIMITED && (last == null || now - last.atNanos() >= SECOND_NANOS)) {
      reduction = new Reduction(Math.max(MIN_THROTTLED_RATE, bytesPerSecond() / 2), now);
    }
  }

  /** Records a download and returns the milliseconds to wait before the next one. */
  public long charge(long bytes) {
    long cost = (long) ((double) bytes * SECOND_NANOS / bytesPerSecond());
    if (cost == 0) {
      return 0;
    }
    long now = nanoTime.getAsLong();
    long until =
        paidUntilNanos.updateAndGet(paid -> now + Math.max(paid - now, -CREDIT_NANOS) + cost);
    return Math.max(0, TimeUnit.NANOSECONDS.toMillis(until - now));
  }
}
