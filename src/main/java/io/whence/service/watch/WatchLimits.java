package io.whence.service.watch;

import java.time.Duration;

/**
 * Server-wide limits on the number of concurrent WatchTimestamp calls (watches) and on the total number of partitions that they watch. Immutable.
 *
 * @param stall how long a client may leave events unread before its watch fails
 */
public record WatchLimits(int watches, int partitions, Duration stall) {
  public WatchLimits {
    if (watches < 1 || partitions < 1) {
      throw new IllegalArgumentException("watch limits must be positive");
    }
    if (stall.isNegative() || stall.isZero()) {
      throw new IllegalArgumentException("the stall timeout must be positive");
    }
  }

  int watchesPerConnection() {
    return Math.max(1, watches / 4);
  }

  int partitionsPerConnection() {
    return Math.max(1, partitions / 4);
  }
}
