package io.whence.source.kafka.replica;

import java.util.OptionalLong;

/**
 * Finds the lowest timestamp that is later than every record in a partition's unreplicated prefix,
 * by probing the leader with ListOffsets. The prefix consists of the leader's records before the
 * first offset of the local replica.
 *
 * <p>A timestamp is a <em>proven bound</em> if ListOffsets for that timestamp returns an offset at
 * or after the end of the prefix. If the prefix had a matching record, the leader would have
 * returned that record instead. An empty result proves nothing, because the leader searches only
 * the first segment that could contain the timestamp, and that segment may have no visible match.
 * The search therefore never probes beyond the replica's largest timestamp.
 *
 * <p>The first few probes find an initial bound. The search then lowers the bound in exponentially
 * growing steps, and finishes with a binary search. After an empty result, it probes only lower
 * timestamps until the replica has grown and a backoff has elapsed. The backoff is measured in
 * passes (periodic runs of {@link PrefixBoundProber}); it starts at one pass and doubles each time.
 * Invariant: a proven bound remains valid. Not thread-safe.
 */
final class PrefixBoundSearch {
  private static final long INITIAL_PROBE_STEP_MS = 15_000;
  private static final int INITIAL_PROBE_COUNT = 2;
  private static final long FIRST_DECREMENT_MS = 1_000;
  private static final int DECREMENT_GROWTH_FACTOR = 4;
  private static final int MAX_BACKOFF_PASSES = 128;

  private final long endOffset;
  private final long firstMs;

  /** The lowest timestamp that could still be proven to be a bound. */
  private long lowMs;

  /** The lowest proven bound, or {@link Long#MAX_VALUE} if there is none yet. */
  private long timestampBoundMs;

  /** The last timestamp for which ListOffsets returned no record. */
  private long emptyProbeMs = Long.MAX_VALUE;

  /** The replica's largest timestamp when {@link #emptyProbeMs} was probed. */
  private long largestMsAtEmptyProbe = Long.MIN_VALUE;

  private int probeCount;

  /**
   * The current backoff: the number of passes to wait before probing the largest timestamp again
   * after an empty result.
   */
  private int backoffPasses;

  private int passesToWait;
  private long decrementMs = FIRST_DECREMENT_MS;

  /**
   * Whether a probed timestamp was too low to be a bound. From then on, the search is binary
   * instead of exponential.
   */
  private boolean inBinarySearch;

  /**
   * Starts a search.
   *
   * @param endOffset the exclusive end of the prefix
   * @param initialBoundMs the bound that is already proven, or {@link Long#MAX_VALUE}
   * @param firstMs the timestamp of the replica's first record
   */
  PrefixBoundSearch(long endOffset, long initialBoundMs, long firstMs) {
    this.endOffset = endOffset;
    this.timestampBoundMs = initialBoundMs;
    this.firstMs = firstMs;
  }

  long endOffset() {
    return endOffset;
  }

  /** Returns the lowest proven bound, or {@link Long#MAX_VALUE} if there is none yet. */
  long timestampBoundMs() {
    return timestampBoundMs;
  }

  private boolean hasBound() {
    return timestampBoundMs != Long.MAX_VALUE;
  }

  /** Returns whether the search is complete, because the bound cannot be lowered any further. */
  boolean isComplete() {
    return hasBound() && lowMs >= timestampBoundMs;
  }

  /**
   * Adopts a bound that was proven outside this search, for example by a backfill (a download of
   * older records).
   */
  void adoptBound(long ms) {
    timestampBoundMs = Math.min(timestampBoundMs, ms);
  }

  /** Starts another pass, by which time the replica may have grown. */
  void nextPass() {
    passesToWait = Math.max(0, passesToWait - 1);
  }

  /**
   * Returns the next timestamp to probe, which is never negative. The result is empty if the search
   * is complete, or must wait for later records or {@link #nextPass}.
   *
   * @param largestMs the replica's largest timestamp
   */
  OptionalLong next(long largestMs) {
    if (largestMs > largestMsAtEmptyProbe && passesToWait == 0) {
      emptyProbeMs = Long.MAX_VALUE;
    }
    long highMs = hasBound() ? timestampBoundMs - 1 : Math.min(largestMs, emptyProbeMs - 1);
    if (highMs < lowMs) {
      return OptionalLong.empty();
    }
    long ms = hasBound() ? nextProbeBelowBound() : nextProbeWithoutBound(highMs);
    return OptionalLong.of(Math.max(lowMs, Math.min(ms, highMs)));
  }

  private long nextProbeWithoutBound(long highMs) {
    if (probeCount < INITIAL_PROBE_COUNT) {
      return firstMs + (probeCount + 1) * INITIAL_PROBE_STEP_MS;
    }
    return emptyProbeMs == Long.MAX_VALUE ? highMs : middle(highMs + 1);
  }

  private long nextProbeBelowBound() {
    return inBinarySearch ? middle(timestampBoundMs) : timestampBoundMs - decrementMs;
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
    probeCount++;
    if (result.isFound() && result.offset() >= endOffset) {
      timestampBoundMs = Math.min(timestampBoundMs, ms);
      decrementMs *= DECREMENT_GROWTH_FACTOR;
    } else if (result.isFound()) {
      lowMs = Math.max(lowMs, Math.max(ms, result.timestampMs()) + 1);
      inBinarySearch = true;
    } else if (hasBound()) {
      lowMs = Math.max(lowMs, ms + 1);
      inBinarySearch = true;
    } else {
      if (emptyProbeMs == Long.MAX_VALUE) {
        backoffPasses = Math.min(MAX_BACKOFF_PASSES, Math.max(1, 2 * backoffPasses));
        passesToWait = backoffPasses;
      }
      emptyProbeMs = ms;
      largestMsAtEmptyProbe = largestMs;
    }
  }
}
