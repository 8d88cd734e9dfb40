package io.whence.commit.local;

/**
 * Group offset counts for metrics. Immutable.
 *
 * @param groups the number of groups that have offsets
 * @param offsets the number of committed offsets
 * @param expiringSoon the number of offsets that expire within a day unless they are committed
 *     again
 * @param requests the number of commit request IDs retained for deduplication
 */
public record GroupOffsetCounts(long groups, long offsets, long expiringSoon, long requests) {
  /** The time window for {@code expiringSoon}: one day. */
  static final long EXPIRING_SOON_WINDOW_MS = 86_400_000;
}
