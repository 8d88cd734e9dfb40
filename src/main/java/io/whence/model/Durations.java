package io.whence.model;

import java.time.Duration;

/** Formats durations for messages in the syntax that settings accept. Stateless. */
public final class Durations {
  private static final String[] UNITS = {"d", "h", "m", "s"};
  private static final long[] UNIT_SECONDS = {86_400, 3_600, 60, 1};

  private Durations() {}

  /**
   * Formats a duration in the largest unit that represents it exactly (7d, 90s, 1500ms). Falls back
   * to ISO 8601 for sub-millisecond precision and for very large durations that are not a whole
   * number of seconds.
   */
  public static String format(Duration duration) {
    long seconds = duration.getSeconds();
    for (int i = 0; i < UNITS.length; i++) {
      if (duration.getNano() == 0 && seconds != 0 && seconds % UNIT_SECONDS[i] == 0) {
        return seconds / UNIT_SECONDS[i] + UNITS[i];
      }
    }
    boolean useMillis = duration.getNano() % 1_000_000 == 0 && seconds == (int) seconds;
    return useMillis ? duration.toMillis() + "ms" : duration.toString();
  }
}
