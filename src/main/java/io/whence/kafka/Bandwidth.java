package io.whence.kafka;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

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

  private final long bytesPerSecond;
  private final LongSupplier nanoTime;
  private final AtomicLong paidUntilNanos;

  public Bandwidth(long bytesPerSecond, LongSupplier nanoTime) {
    if (bytesPerSecond < 1) {
      throw new IllegalArgumentException("bandwidth " + bytesPerSecond + " is not positive");
    }
    this.bytesPerSecond = bytesPerSecond;
    this.nanoTime = nanoTime;
    this.paidUntilNanos = new AtomicLong(nanoTime.getAsLong());
  }

  public long bytesPerSecond() {
    return bytesPerSecond;
  }

  /** Records a download and returns the milliseconds to wait before the next one. */
  public long charge(long bytes) {
    long cost = (long) ((double) bytes * SECOND_NANOS / bytesPerSecond);
    if (cost == 0) {
      return 0;
    }
    long now = nanoTime.getAsLong();
    long until =
        paidUntilNanos.updateAndGet(paid -> now + Math.max(paid - now, -CREDIT_NANOS) + cost);
    return Math.max(0, TimeUnit.NANOSECONDS.toMillis(until - now));
  }
}
