package io.whence.service.request;

import java.time.Instant;

/** How to round a fraction of a millisecond without changing a lookup's result. */
public enum Rounding {
  /** For "at or after", "all after" and both ends of a window. */
  UP,
  /** For "at or before". */
  DOWN;

  private static final int NANOS_PER_MS = 1_000_000;

  /** Throws {@link ArithmeticException} on overflow. */
  long toEpochMs(Instant instant) {
    long floor =
        Math.addExact(
            Math.multiplyExact(instant.getEpochSecond(), 1000L), instant.getNano() / NANOS_PER_MS);
    boolean fraction = instant.getNano() % NANOS_PER_MS != 0;
    return this == UP && fraction ? Math.addExact(floor, 1) : floor;
  }
}
