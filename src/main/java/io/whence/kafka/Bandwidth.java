package io.whence.kafka;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A download rate limiter shared by several readers. Each reader reports the bytes that it received
 * and then pauses for the returned time. Each pause also includes the time still reserved by
 * earlier downloads, so readers resume in the order in which they reported. Thread-safe.
 */
public final class Bandwidth {
  /** A limiter that never pauses a reader. */
  public static final Bandwidth UNLIMITED = new Bandwidth(Long.MAX_VALUE, System::nanoTime);

  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * Bandwidth that goes unused while the readers are idle is credited to later downloads, up to
   * this much idle time. Without the credit, the time spent waiting for responses would keep the
   * actual rate below the limit.
   */
  private static final long MAX_IDLE_CREDIT_NANOS = SECOND_NANOS / 2;

  private static final long MIN_THROTTLED_RATE = 16 << 10;

  /** The time that the rate takes to double while it recovers from broker throttling. */
  private static final double RATE_DOUBLING_NANOS = 120.0 * SECOND_NANOS;

  private final long limit;
  private final LongSupplier nanoTime;
  private final AtomicLong reservedUntilNanos;
  private volatile @Nullable Reduction reduction;

  private record Reduction(long rate, long atNanos) {}

  public Bandwidth(long bytesPerSecond, LongSupplier nanoTime) {
    if (bytesPerSecond < 1) {
      throw new IllegalArgumentException("bandwidth " + bytesPerSecond + " is not positive");
    }
    this.limit = bytesPerSecond;
    this.nanoTime = nanoTime;
    this.reservedUntilNanos = new AtomicLong(nanoTime.getAsLong());
  }

  /**
   * Returns the current rate. After a broker throttles a request, the rate is temporarily below the
   * configured limit.
   */
  public long bytesPerSecond() {
    Reduction lastReduction = reduction;
    if (lastReduction == null) {
      return limit;
    }
    double doublings = (nanoTime.getAsLong() - lastReduction.atNanos()) / RATE_DOUBLING_NANOS;
    return Math.min(limit, (long) (lastReduction.rate() * Math.pow(2, doublings)));
  }

  /**
   * Halves the rate because a broker has throttled a request. Slowing these downloads leaves part
   * of the client quota for the fetchers that read newly produced records. The rate is halved at
   * most once per second, and {@link #UNLIMITED} is never reduced.
   */
  public void onBrokerThrottle() {
    Reduction lastReduction = reduction;
    long now = nanoTime.getAsLong();
    if (this != UNLIMITED
        && (lastReduction == null || now - lastReduction.atNanos() >= SECOND_NANOS)) {
      reduction = new Reduction(Math.max(MIN_THROTTLED_RATE, bytesPerSecond() / 2), now);
    }
  }

  /** Records a download and returns the milliseconds to wait before the next one. */
  public long recordDownload(long bytes) {
    long costNanos = (long) ((double) bytes * SECOND_NANOS / bytesPerSecond());
    if (costNanos == 0) {
      return 0;
    }
    long now = nanoTime.getAsLong();
    long untilNanos =
        reservedUntilNanos.updateAndGet(
            previousUntilNanos ->
                now + Math.max(previousUntilNanos - now, -MAX_IDLE_CREDIT_NANOS) + costNanos);
    return Math.max(0, TimeUnit.NANOSECONDS.toMillis(untilNanos - now));
  }
}
