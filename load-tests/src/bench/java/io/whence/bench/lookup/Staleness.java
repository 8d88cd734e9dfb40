package io.whence.bench.lookup;

import io.whence.v1.PartitionError;

/**
 * A staleness limit for requests that skip the confirmation. Such a request fails for a partition
 * whose replica is older, so this counts how often that happens. Thread safety: single-writer.
 */
final class Staleness {
  static final long LIMIT_MS = 100;

  private long checked;
  private long rejected;

  /** Counts a result, and returns whether it failed because of the limit. */
  boolean rejects(PartitionError error) {
    boolean isStale = error.getMessage().contains("max_staleness_ms");
    checked++;
    rejected += isStale ? 1 : 0;
    return isStale;
  }

  String note() {
    return "With `local_only` and `max_staleness_ms=%d`, %,d of %,d sampled results failed as too stale."
        .formatted(LIMIT_MS, rejected, checked);
  }
}
