package io.whence.source.kafka.replica;

import io.whence.kafka.KafkaFault;
import io.whence.kafka.protocol.fetch.FetchedBounds;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Records why a replica is not in sync, and creates the errors for its lookups. The fetcher's
 * worker thread writes the fields, except where noted and before the first fetch. Any thread may
 * read them.
 */
final class ReplicaFaults {
  static final String THROTTLED = "the broker is throttling fetches; raise this client's quota";

  private final KafkaPartition id;
  private final ReplicaState state;
  private final ReplicaOptions options;

  /** The last failure to store fetched records, as opposed to a failure to fetch them. */
  private volatile @Nullable KafkaFault writeFault;

  private volatile long failingSinceNanos;
  private volatile boolean throttled;

  /** When the broker last throttled a fetch, or the replica was opened. */
  private volatile long throttledNanos;

  /** Written by {@link LeaderProbes}. */
  private volatile boolean leaderResponds;

  /** The end offset that a lookup last waited for in vain. Written by that lookup. */
  private volatile @Nullable LeaderOffset missedEnd;

  ReplicaFaults(KafkaPartition id, ReplicaState state, ReplicaOptions options) {
    this.id = id;
    this.state = state;
    this.options = options;
    throttledNanos = nowNanos();
  }

  void recordFault(KafkaFault fault) {
    if (state.fault == null) {
      failingSinceNanos = nowNanos();
    }
    state.fault = fault;
  }

  void markAsWriteFault(KafkaFault fault) {
    writeFault = fault;
  }

  void recordThrottling() {
    throttled = true;
    throttledNanos = nowNanos();
  }

  void clear() {
    throttled = false;
    state.fault = null;
  }

  long failingSinceNanos() {
    return failingSinceNanos;
  }

  boolean isThrottled() {
    return throttled;
  }

  void setLeaderResponds(boolean responds) {
    leaderResponds = responds;
  }

  void recordMissedEnd(LeaderOffset end) {
    missedEnd = end;
  }

  /** Returns whether the replica still lacks records that a lookup has given up waiting for. */
  boolean isBehind() {
    LeaderOffset end = missedEnd;
    FetchedBounds bounds = state.bounds();
    return end != null
        && bounds != null
        && bounds.leaderEpoch() <= end.leaderEpoch()
        && state.endOffset() < end.offset();
  }

  boolean isTooStale() {
    return state.isCaughtUp() && state.stalenessMs(nowNanos()) > state.maxStalenessMs();
  }

  /** See {@link FollowedPartition#isBypassed}. */
  boolean isBypassed() {
    KafkaFault fault = state.fault;
    return options.eventTimes() == null
        && (fault == null
            ? leaderResponds && isTooStale()
            : leaderResponds || fault.equals(writeFault));
  }

  /** See {@link FollowedPartition#outageMs}. */
  long outageMs(long waitedMs) {
    long unthrottledMs = throttled ? 0 : Math.min(waitedMs, millisSince(throttledNanos));
    return state.fault == null
        ? unthrottledMs
        : Math.max(unthrottledMs, millisSince(failingSinceNanos));
  }

  /** See {@link FollowedPartition#isUnsupported}. */
  boolean isUnsupported() {
    KafkaFault fault = state.fault;
    return fault != null
        && fault.reason() == ErrorReason.UNSUPPORTED
        && !fault.equals(writeFault)
        && options.eventTimes() == null;
  }

  /** Throws if the replica has not caught up or is too stale. */
  void requireUpToDate(long nowNanos) {
    KafkaFault fault = state.fault;
    if (!state.isCaughtUp()) {
      throw error(
          fault == null || fault.reason().isRetriable() ? ErrorReason.NOT_READY : fault.reason(),
          "has not caught up with the leader since startup" + describeProgress(fault));
    }
    long stalenessMs = state.stalenessMs(nowNanos);
    if (stalenessMs > state.maxStalenessMs()) {
      throw error(
          fault == null ? ErrorReason.LEADER_UNAVAILABLE : fault.reason(),
          "was last in sync with the leader %s ms ago, exceeding max-staleness (%s ms)%s"
              .formatted(stalenessMs, state.maxStalenessMs(), describeProgress(fault)));
    }
  }

  private String describeProgress(@Nullable KafkaFault fault) {
    if (fault != null) {
      return ": " + fault.message();
    }
    if (throttled) {
      return ": " + THROTTLED;
    }
    FetchedBounds bounds = state.bounds();
    return bounds == null
        ? "; the leader has not responded yet"
        : ": at offset " + state.endOffset() + " of " + bounds.highWatermark();
  }

  /** See {@link FollowedPartition#failure}. */
  WhenceException error(ErrorReason reason, String problem) {
    WhenceException error =
        id.failure(
            reason == ErrorReason.UNSUPPORTED && isUnsupported()
                ? ErrorReason.NOT_FOLLOWED
                : reason,
            options.eventTimes() == null || state.isCaughtUp()
                ? problem
                : problem
                    + "; the brokers cannot search by event time, so wait for the index to load");
    return isBypassed() ? error.asReplicaFailure() : error;
  }

  private long millisSince(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(nowNanos() - nanos);
  }

  private long nowNanos() {
    return options.nanoTime().getAsLong();
  }
}
