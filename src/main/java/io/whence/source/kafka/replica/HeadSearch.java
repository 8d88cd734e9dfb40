package io.whence.source.kafka.replica;

import java.util.OptionalLong;

/**
 * Finds the lowest timestamp that is later than every record in a partition's head, by probing the
 * leader with ListOffsets. The head consists of the leader's records before the first offset of the
 * local replica.
 *
 * <p>A timestamp is proven to be such a bound only if the leader returns an offset at or after the
 * end of the head. The leader searches the first segment that could contain the timestamp, so it
 * would have found a matching record in the head first. An empty result proves nothing, because
 * that one segment may have no visible match. The search therefore never probes beyond the
 * replica's largest timestamp.
 *
 * <p>The first few rounds prove a loose bound, and a binary search then tightens it. After an empty
 * result, the search probes lower timestamps. It probes higher ones again when the replica has
 * grown, after a backoff that starts at one pass (one periodic run of {@link HeadBoundProber}) and
 * doubles. Invariant: a proven bound remains valid. Not thread-safe.
 */
final class HeadSearch {
  private static final long LOOSE_STEP_MS = 15_000;
  private static final int LOOSE_STEPS = 2;
  private static final long FIRST_STEP_MS = 1_000;
  private static final int STEP_GROWTH_FACTOR = 4;
  private static final int MAX_PAUSE_PASSES = 128;

  private final long endOffset;
  private final long firstMs;

  /** No timestamp below this can be proven. */
  private long lowMs;

  /** The lowest proven timestamp, or {@link Long#MAX_VALUE}. */
  private long timestampBoundMs;

  /** The last timestamp for which ListOffsets returned no record. */
  private long emptyMs = Long.MAX_VALUE;

  /** The replica's largest timestamp when {@link #emptyMs} was probed. */
  private long largestAtEmptyMs = Long.MIN_VALUE;

  private int rounds;

  /** The passes to wait before probing the largest timestamp again after an empty result. */
  private int pausePasses;

  private int passesToWait;
  private long stepMs = FIRST_STEP_MS;

  /**
   * Whether a probe was too low, which ends the exponential search and starts the binary search.
   */
  private boolean bracketed;

  /**
   * Starts a search.
   *
   * @param endOffset the exclusive end of the head
   * @param initialBoundMs the bound that is already proven, or {@link Long#MAX_VALUE}
   * @param firstMs the timestamp of the replica's first record
   */
  HeadSearch(long endOffset, long initialBoundMs, long firstMs) {
    this.endOffset = endOffset;
    this.timestampBoundMs = initialBoundMs;
    this.firstMs = firstMs;
  }

  long endOffset() {
    return endOffset;
  }

  /** Returns the lowest proven timestamp, or {@link Long#MAX_VALUE}. */
  long timestampBoundMs() {
    return timestampBoundMs;
  }

  private boolean hasBound() {
    return timestampBoundMs != Long.MAX_VALUE;
  }

  /** Returns whether no lower time can be proven. */
  boolean isExact() {
    return hasBound() && lowMs >= timestampBoundMs;
  }

  /** Adopts a bound that was proven outside this search, for example by a backfill. */
  void adoptBound(long ms) {
    timestampBoundMs = Math.min(timestampBoundMs, ms);
  }

  /** Starts another pass, by which time the replica may have grown. */
  void nextPass() {
    passesToWait = Math.max(0, passesToWait - 1);
  }

  /**
   * Returns the next timestamp to probe, which is never negative. It is empty if the search is
   * complete, or must wait for later records or {@link #nextPass}.
   *
   * @param largestMs the replica's largest timestamp
   */
  OptionalLong next(long largestMs) {
    if (largestMs > largestAtEmptyMs && passesToWait == 0) {
      emptyMs = Long.MAX_VALUE;
    }
    long topMs = hasBound() ? timestampBoundMs - 1 : Math.min(largestMs, emptyMs - 1);
    if (topMs < lowMs) {
      return OptionalLong.empty();
    }
    long ms = hasBound() ? tighterMs() : looseMs(topMs);
    return OptionalLong.of(Math.max(lowMs, Math.min(ms, topMs)));
  }

  private long looseMs(long topMs) {
    if (rounds < LOOSE_STEPS) {
      return firstMs + (rounds + 1) * LOOSE_STEP_MS;
    }
    return emptyMs == Long.MAX_VALUE ? topMs : middle(topMs + 1);
  }

  private long tighterMs() {
    return bracketed ? middle(timestampBoundMs) : timestampBoundMs - stepMs;
  }

  private long middle(long endMs) {
    return lowMs + (endMs - lowMs) / 2;
  }

  /**
   * Records the leader's result for the timestamp {@code ms}.
   *
   * @param largestMs the replica's largest timestamp at the time of the probe
   */
  void record(long ms, LeaderOffset result, long largestMs) {
    rounds++;
    if (result.isFound() && result.offset() >= endOffset) {
      timestampBoundMs = Math.min(timestampBoundMs, ms);
      stepMs *= STEP_GROWTH_FACTOR;
    } else if (result.isFound()) {
      lowMs = Math.max(lowMs, Math.max(ms, result.timestampMs()) + 1);
      bracketed = true;
    } else if (hasBound()) {
      lowMs = Math.max(lowMs, ms + 1);
      bracketed = true;
    } else {
      if (emptyMs == Long.MAX_VALUE) {
        pausePasses = Math.min(MAX_PAUSE_PASSES, Math.max(1, 2 * pausePasses));
        passesToWait = pausePasses;
      }
      emptyMs = ms;
      largestAtEmptyMs = largestMs;
    }
  }
}
