package io.whence.model;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A number of bytes that concurrent holders share. A holder may reserve any amount while the others
 * use less than the limit. The total therefore exceeds the limit by at most one holder's bytes, and
 * small holders cannot starve a large one. Thread-safe.
 */
public final class ByteBudget {
  private final long limitBytes;
  private volatile OptionalLong rejectedNanos = OptionalLong.empty();
  private final AtomicLong usedBytes = new AtomicLong();

  public ByteBudget(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  /** Reserves bytes for a holder that already has {@code heldBytes}, or returns false. */
  public boolean tryReserve(long bytes, long heldBytes) {
    for (long used = usedBytes.get(); used - heldBytes < limitBytes; used = usedBytes.get()) {
      if (usedBytes.compareAndSet(used, used + bytes)) {
        return true;
      }
    }
    rejectedNanos = OptionalLong.of(System.nanoTime());
    return bytes == 0;
  }

  public void release(long bytes) {
    usedBytes.addAndGet(-bytes);
  }

  public boolean isFull() {
    return usedBytes.get() >= limitBytes;
  }

  /** Returns whether a holder found the budget full within the given time. */
  public boolean wasFullWithin(Duration time) {
    return rejectedNanos.stream().anyMatch(nanos -> System.nanoTime() - nanos < time.toNanos());
  }

  public long usedBytes() {
    return usedBytes.get();
  }

  public long limitBytes() {
    return limitBytes;
  }
}
