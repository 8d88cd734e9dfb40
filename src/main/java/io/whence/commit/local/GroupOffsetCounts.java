package io.whence.commit.local;

/**
 * Group offset counts for metrics. Immutable.
 *
 * @param groups groups that have offsets
 * @param offsets committed offsets
 * @param expiringSoon offsets that expire within a day unless they are committed again
 * @param requests request IDs retained for deduplication
 */
public record GroupOffsetCounts(long groups, long offsets, long expiringSoon, long requests) {
  /** The time window for {@code expiringSoon}: one day. */
  static final long SOON_MS = 86_400_000;
}
