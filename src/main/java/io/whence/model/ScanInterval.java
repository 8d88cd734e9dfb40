package io.whence.model;

import java.time.Duration;

/**
 * Spaces out routine scans of all logs, so that a larger server does not spend more CPU on them.
 */
public final class ScanInterval {
  private static final int MAX_MS = 5_000;

  private ScanInterval() {}

  /** Returns a millisecond per scanned item, up to five seconds, but at least {@code minimum}. */
  public static Duration of(Duration minimum, int items) {
    return Duration.ofMillis(Math.max(minimum.toMillis(), Math.min(items, MAX_MS)));
  }
}
