package io.whence.kafka;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** The {@link System#nanoTime} at which a wait must end. */
public record Deadline(long endNanos) {
  public static Deadline in(Duration time) {
    return new Deadline(System.nanoTime() + time.toNanos());
  }

  /** Returns this deadline, or an earlier one that is {@code time} from now. */
  public Deadline within(Duration time) {
    Deadline other = in(time);
    return other.endNanos - endNanos < 0 ? other : this;
  }

  public boolean isOver() {
    return endNanos - System.nanoTime() <= 0;
  }

  /**
   * Returns the remaining milliseconds, but at least 1, because 0 has special meanings for Kafka's
   * clients.
   */
  public int remainingMs() {
    long left = TimeUnit.NANOSECONDS.toMillis(endNanos - System.nanoTime());
    return (int) Math.max(1, Math.min(Integer.MAX_VALUE, left));
  }

  public Duration remaining() {
    return Duration.ofMillis(remainingMs());
  }

  /** Waits, but not beyond the deadline. */
  public void pause(long nanos) {
    LockSupport.parkNanos(Math.max(0, Math.min(nanos, endNanos - System.nanoTime())));
  }
}
