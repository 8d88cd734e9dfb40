package io.whence.log.follower;

import io.whence.log.UnreplicatedPrefix;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the unreplicated prefix of the leader's log: the records that the leader has but that
 * precede the local replica's first offset. Also tracks an upper bound on the timestamps of those
 * records, so that a lookup of a later timestamp needs only the replica. Not thread-safe; callers
 * hold the log's lock.
 */
final class UnreplicatedPrefixTracker {
  private static final long UNKNOWN = -1;

  private final String sourceName;

  /** The leader's log start offset. */
  private long startOffset = UNKNOWN;

  /** All records below this offset have timestamps below {@link #timestampBoundMs}. */
  private long boundEndOffset;

  private long timestampBoundMs = Long.MAX_VALUE;

  UnreplicatedPrefixTracker(String sourceName) {
    this.sourceName = sourceName;
  }

  /** Sets the leader's log start offset, and returns whether it changed. */
  boolean setLeaderLogStartOffset(long offset) {
    boolean changed = offset != startOffset;
    startOffset = offset;
    return changed;
  }

  boolean isLeaderLogStartKnown() {
    return startOffset != UNKNOWN;
  }

  /**
   * Sets {@code upperBoundMs} as an exclusive upper bound on the timestamps of all records below
   * {@code endOffset}. The new bound replaces the current one only if it covers more offsets, or if
   * it covers the same offsets and has a lower timestamp.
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
   * Restricts the timestamp bound to the offsets below {@code endOffset}. Called after older
   * records have been added to the replica (a backfill), which shortens the prefix. {@link
   * #updateTimestampBound} can then accept a smaller upper bound for the shorter prefix.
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
    // The bound stays valid until replication restarts from a new offset, because the leader can
    // remove records from the prefix but cannot add any.
    long upperBoundMs = firstOffset <= boundEndOffset ? timestampBoundMs : Long.MAX_VALUE;
    return new UnreplicatedPrefix(sourceName, startOffset, firstOffset, upperBoundMs);
  }
}
