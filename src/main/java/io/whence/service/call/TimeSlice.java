package io.whence.service.call;

import java.util.function.LongSupplier;

/**
 * Limits how long a task runs on an event loop before it yields. Reading the clock costs as much as
 * an in-memory offset lookup, so the clock is read only every {@value #UNITS_PER_CHECK} units of
 * work. Not thread-safe.
 */
public final class TimeSlice {
  private static final long LENGTH_NANOS = 250_000;
  private static final int UNITS_PER_CHECK = 64;

  private final LongSupplier nanoClock;
  private final long endNanos;
  private final boolean allowsWait;
  private int unitsUntilCheck = UNITS_PER_CHECK;

  public TimeSlice(LongSupplier nanoClock) {
    this(nanoClock, true);
  }

  TimeSlice(LongSupplier nanoClock, boolean allowsWait) {
    this.allowsWait = allowsWait;
    this.nanoClock = nanoClock;
    this.endNanos = nanoClock.getAsLong() + LENGTH_NANOS;
  }

  /** Returns a slice that never ends, for a worker thread. */
  public static TimeSlice unlimited() {
    return new TimeSlice(() -> 0);
  }

  /** Counts a unit of work and returns whether the clock should be read. */
  boolean isCheckDue() {
    if (--unitsUntilCheck > 0) {
      return false;
    }
    unitsUntilCheck = UNITS_PER_CHECK;
    return true;
  }

  /** Counts units of work for which {@link #isCheckDue} was not called. */
  public void count(int units) {
    unitsUntilCheck -= units;
  }

  /** Makes the next {@link #isCheckDue} call return true. Used after an expensive unit of work. */
  public void forceNextCheck() {
    unitsUntilCheck = 1;
  }

  /**
   * Returns whether the task may send a broker request and return {@link
   * SlicedTask.AdvanceStatus#WAITING} to wait for the response. Otherwise, a task that needs a
   * broker must move to a worker thread.
   */
  public boolean allowsWait() {
    return allowsWait;
  }

  public boolean hasElapsed() {
    return nanoClock.getAsLong() - endNanos >= 0;
  }
}
