package io.whence.log.follower;

import io.whence.log.UnreplicatedPrefix;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the unreplicated prefix of the leader's log: the offsets before the start of a partial
 * replica. It also holds a verified upper bound on their timestamps, so that lookups of later
 * timestamps need only the replica. Not thread-safe; callers hold the log's lock.
 */
final class UnreplicatedPrefixTracker {
  private static final long UNKNOWN = -1;

  private final String source;

  /** The leader's log start offset. */
  private long startOffset = UNKNOWN;

  /** All records below this offset have timestamps below {@link #timestampBoundMs}. */
  private long boundEndOffset;

  private long timestampBoundMs = Long.MAX_VALUE;

  UnreplicatedPrefixTracker(String source) {
    this.source = source;
  }

  /** Sets the leader's log start offset; returns whether it changed. */
  boolean setStart(long offset) {
    boolean changed = offset != startOffset;
    startOffset = offset;
    return changed;
  }

  /**
   * Sets {@code upperBoundMs} as an exclusive upper bound on the timestamps of all records below
   * {@code endOffset}. This replaces the current bound if it covers more offsets, or the same
   * offsets with a lower timestamp.
   *
   * @return whether the bound changed
   */
  boolean updateTimestampBound(long endOffset, long upperBoundMs) {
    boolean changed =
        endOffset > boundEndOffset
            || (endOffset == boundEndOffset && upperBoundMs < timestampBoundMs);
    if (changed) {
      boundEndOffset = endOffset;
      timestampBoundMs = upperBoundMs;
    }
    return changed;
  }

  /**
   * Limits the bound to the offsets that are still not replicated after a backfill, so that a lower
   * timestamp bound can replace it.
   */
  void shrinkTo(long endOffset) {
    boundEndOffset = Math.min(boundEndOffset, endOffset);
  }

  /**
   * Discards the timestamp bound, because the leader's log may now hold different records at those
   * offsets.
   */
  void clearTimestampBound() {
    boundEndOffset = 0;
    timestampBoundMs = Long.MAX_VALUE;
  }

  /**
   * Returns the leader's offset range below the replica's first offset, or null if that range is
   * empty or unknown.
   */
  @Nullable UnreplicatedPrefix prefixBefore(long firstOffset) {
    if (startOffset == UNKNOWN || startOffset >= firstOffset) {
      return null;
    }
    // The bound stays valid until the replica restarts, because earlier records can only be
    // removed.
    long upperBoundMs = firstOffset <= boundEndOffset ? timestampBoundMs : Long.MAX_VALUE;
    return new UnreplicatedPrefix(source, startOffset, firstOffset, upperBoundMs);
  }
}
