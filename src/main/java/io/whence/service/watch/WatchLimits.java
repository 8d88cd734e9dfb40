package io.whence.service.watch;

import java.time.Duration;

/**
 * Server-wide limits on the number of concurrent WatchTimestamp calls (watches) and on the total
 * number of partitions that they watch. Immutable.
 *
 * @param stallTimeout how long a client may leave events unread before its watch fails
 */
public record WatchLimits(int maxWatches, int maxPartitions, Duration stallTimeout) {
  public WatchLimits {
    if (maxWatches < 1 || maxPartitions < 1) {
      throw new IllegalArgumentException("watch limits must be positive");
    }
    if (stallTimeout.isNegative() || stallTimeout.isZero()) {
      throw new IllegalArgumentException("the stall timeout must be positive");
    }
  }

  int watchesPerConnection() {
    return Math.max(1, maxWatches / 4);
  }

  int partitionsPerConnection() {
    return Math.max(1, maxPartitions / 4);
  }
}
