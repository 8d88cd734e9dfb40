package io.whence.service.request;

import java.time.Instant;

/**
 * The direction in which a requested time is rounded to whole milliseconds. Record timestamps are
 * whole milliseconds, so each kind of lookup uses the direction that does not change its result.
 */
public enum Rounding {
  /** Used for {@code at_or_after}, {@code all_after} and both ends of a time window. */
  UP,
  /** Used for {@code at_or_before}. */
  DOWN;

  private static final int NANOS_PER_MS = 1_000_000;

  /** Rounds an instant to epoch milliseconds. Throws {@link ArithmeticException} on overflow. */
  long toEpochMs(Instant instant) {
    long floor =
        Math.addExact(
            Math.multiplyExact(instant.getEpochSecond(), 1000L), instant.getNano() / NANOS_PER_MS);
    boolean fraction = instant.getNano() % NANOS_PER_MS != 0;
    return this == UP && fraction ? Math.addExact(floor, 1) : floor;
  }
}
