package io.whence.source.kafka.replica;

import io.whence.kafka.KafkaFault;
import io.whence.kafka.protocol.fetch.FetchedBounds;
import io.whence.kafka.protocol.fetch.SessionClock;
import io.whence.log.LogSnapshot;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import java.util.concurrent.atomic.AtomicLongFieldUpdater;
import org.jspecify.annotations.Nullable;

/**
 * Holds all the state that a lookup reads about a replica. It is kept in one object, so that
 * reading it costs one CPU cache miss.
 *
 * <p>A confirmation records that the replica had all of the leader's records at a given time.
 * Readers reject the replica as too stale if the last confirmation is older than the maximum
 * staleness. Invariant: after such a rejection, {@link #wasTooStale} returns true for the next
 * confirmation, so that the caller can notify the listeners (watchers) that are waiting for the
 * replica. Thread-safe.
 */
final class ReplicaState {
  private static final AtomicLongFieldUpdater<ReplicaState> AS_OF_NANOS =
      AtomicLongFieldUpdater.newUpdater(ReplicaState.class, "asOfNanos");
  private static final AtomicIntegerFieldUpdater<ReplicaState> TRUNCATIONS =
      AtomicIntegerFieldUpdater.newUpdater(ReplicaState.class, "truncations");
  private static final long NANOS_PER_MS = 1_000_000;

  private final long maxStalenessMs;
  private volatile LogSnapshot snapshot;

  /** When the replica last had all of the leader's records; valid once it has caught up. */
  private volatile long asOfNanos;

  /** Confirms the replica while it is settled. Many replicas share it, so it is rarely a miss. */
  private volatile @Nullable SessionClock clock;

  private volatile boolean caughtUp;
  private volatile int truncations;

  /** Why the last fetch failed. */
  volatile @Nullable KafkaFault fault;

  /**
   * Set by {@link CompactionStatus}. It is stored here so that lookups on uncompacted topics need
   * not read that object.
   */
  volatile boolean mayBeCompacted;

  /** The leader's bounds in the last Fetch response. */
  private volatile @Nullable FetchedBounds bounds;

  // These values are copied from the snapshot and the bounds, so that hasReached does not need to
  // load those two objects from memory.
  private volatile long endOffset;
  private volatile int leaderEpoch = Integer.MIN_VALUE;

  ReplicaState(LogSnapshot snapshot, Duration maxStaleness) {
    this.snapshot = snapshot;
    this.endOffset = snapshot.highWatermark();
    this.maxStalenessMs = maxStaleness.toMillis();
  }

  /**
   * Publishes a snapshot. The order of the writes ensures that {@code endOffset} never exceeds the
   * end of {@code snapshot}.
   */
  void publish(LogSnapshot newest) {
    long end = Math.min(endOffset, newest.highWatermark());
    endOffset = end;
    snapshot = newest;
    endOffset = newest.highWatermark();
  }

  long endOffset() {
    return endOffset;
  }

  @Nullable FetchedBounds bounds() {
    return bounds;
  }

  void setBounds(FetchedBounds newest) {
    bounds = newest;
    leaderEpoch = newest.leaderEpoch();
  }

  /** Returns the newest snapshot, however stale, or null if the replica has not caught up. */
  @Nullable LogSnapshot peek() {
    return caughtUp ? snapshot : null;
  }

  /** Returns the newest snapshot, or null if the replica has not caught up or is too stale. */
  @Nullable LogSnapshot usableSnapshot(long nowNanos) {
    while (true) {
      int truncationsBefore = truncations;
      if (!caughtUp || stalenessMs(nowNanos) > maxStalenessMs) {
        return null;
      }
      LogSnapshot newest = snapshot;
      if (truncations == truncationsBefore) {
        return newest;
      }
      // The log was truncated concurrently and may no longer be caught up, so check again.
    }
  }

  /**
   * Returns whether the log has reached a leader's end offset. The result is false if the log was
   * last fetched in an earlier leader epoch.
   */
  boolean hasReached(long leaderEnd, int epoch) {
    return leaderEpoch >= epoch && endOffset >= leaderEnd;
  }

  /** Returns the number of log truncations and resets. Each one is counted before it happens. */
  int truncations() {
    return truncations;
  }

  void countTruncation() {
    TRUNCATIONS.incrementAndGet(this);
  }

  /**
   * Returns whether the replica has reached the leader's end since startup, or since the last call
   * to {@link #markNotCaughtUp}.
   */
  boolean isCaughtUp() {
    return caughtUp;
  }

  long stalenessMs(long nowNanos) {
    return ageMs(confirmedNanos(), nowNanos);
  }

  private long confirmedNanos() {
    SessionClock shared = clock;
    if (shared == null) {
      return asOfNanos;
    }
    long sharedNanos = shared.asOfNanos();
    // If the clock was detached meanwhile, that time may be from a response with new records.
    return clock == shared && sharedNanos - asOfNanos > 0 ? sharedNanos : asOfNanos;
  }

  void attachClock(SessionClock shared) {
    clock = shared;
  }

  void detachClock(SessionClock shared) {
    if (clock == shared) {
      var unused = confirm(shared.asOfNanos());
      clock = null;
    }
  }

  long maxStalenessMs() {
    return maxStalenessMs;
  }

  private static long ageMs(long nanos, long nowNanos) {
    return Math.max(0, (nowNanos - nanos) / NANOS_PER_MS);
  }

  /** Records that the replica has to catch up again. */
  void markNotCaughtUp() {
    caughtUp = false;
  }

  /**
   * Records that the replica had all of the leader's records at the given {@link System#nanoTime}.
   * Only the fetcher calls this method.
   *
   * @return true if readers may have rejected the replica before this call, because it was too
   *     stale or had not caught up
   */
  boolean markCaughtUp(long nanos) {
    if (caughtUp) {
      return wasTooStale(confirm(nanos), System.nanoTime());
    }
    asOfNanos = nanos;
    caughtUp = true;
    return true;
  }

  /**
   * Like {@link #markCaughtUp}, but may be called from any thread. It has no effect before the
   * replica has caught up, or if a later confirmation has already been recorded.
   *
   * @return the time of the previous confirmation, or {@code nanos} if nothing changed
   */
  long confirm(long nanos) {
    long previousNanos = confirmedNanos();
    long ownNanos;
    do {
      ownNanos = asOfNanos;
      if (!caughtUp || nanos - ownNanos <= 0) {
        return nanos;
      }
    } while (!AS_OF_NANOS.compareAndSet(this, ownNanos, nanos));
    return previousNanos;
  }

  /**
   * Returns whether a reader may have rejected the replica as too stale before the latest
   * confirmation.
   *
   * @param previousNanos the result of {@link #confirm}
   * @param nowNanos the current time; it must be read after {@link #confirm} returns, so that it is
   *     not earlier than the time that any such reader used
   */
  boolean wasTooStale(long previousNanos, long nowNanos) {
    return ageMs(previousNanos, nowNanos) > maxStalenessMs;
  }
}
