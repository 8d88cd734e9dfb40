package io.whence.log.follower;

import io.whence.log.UnfollowedHead;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the leader's offsets that precede a partial replica. Thread safety: single-writer; guarded
 * by the log's lock.
 */
final class LeaderHead {
  private static final long UNKNOWN = -1;

  private final String source;

  /** The leader's log start offset. */
  private long startOffset = UNKNOWN;

  /** No record below this offset is at or after {@link #provenMs}. */
  private long provenEnd;

  private long provenMs = Long.MAX_VALUE;

  LeaderHead(String source) {
    this.source = source;
  }

  /** Sets the leader's log start offset; returns whether it changed. */
  boolean setStart(long offset) {
    boolean isNew = offset != startOffset;
    startOffset = offset;
    return isNew;
  }

  /**
   * Records that no record below an offset is at or after a time. A proof with a higher offset
   * wins, and at equal offsets the earlier time.
   *
   * @return whether the proof changed
   */
  boolean prove(long endOffset, long belowMs) {
    boolean isNew = endOffset > provenEnd || (endOffset == provenEnd && belowMs < provenMs);
    if (isNew) {
      provenEnd = endOffset;
      provenMs = belowMs;
    }
    return isNew;
  }

  /** Narrows the proof to a head that a backfill has shortened, so that it can be improved. */
  void shrinkTo(long endOffset) {
    provenEnd = Math.min(provenEnd, endOffset);
  }

  /** Discards the proof, because the earlier offsets may now belong to another history. */
  void forgetProof() {
    provenEnd = 0;
    provenMs = Long.MAX_VALUE;
  }

  /** Returns the leader's offsets below the replica's first one, or null if there are none. */
  @Nullable UnfollowedHead before(long firstOffset) {
    if (startOffset == UNKNOWN || startOffset >= firstOffset) {
      return null;
    }
    // Until the replica restarts, earlier records can only be removed, so the proof stays valid.
    long belowMs = firstOffset <= provenEnd ? provenMs : Long.MAX_VALUE;
    return new UnfollowedHead(source, startOffset, firstOffset, belowMs);
  }
}
