package io.whence.source.kafka;

import io.whence.kafka.KafkaFault;
import io.whence.source.SourceHealth;
import io.whence.source.SourceHealth.Partitions;
import io.whence.source.SourceHealth.State;
import io.whence.source.kafka.replica.CompactionStatus;
import io.whence.source.kafka.replica.FollowedPartition;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Derives a source's health from its replicas. After its initial catch-up, a source is never {@code
 * LOADING} again. It is {@code STALE} while some replicas cannot serve lookups. Thread-safe.
 */
final class FollowingHealth {
  private final long maxStalenessMs;
  private final LongSupplier nanoTime;

  /** Whether every partition has caught up once or failed persistently. */
  private volatile boolean startupComplete;

  /** {@code maxStaleness} is also how long startup waits for a partition with a retriable fault. */
  FollowingHealth(Duration maxStaleness, LongSupplier nanoTime) {
    this.maxStalenessMs = maxStaleness.toMillis();
    this.nanoTime = nanoTime;
  }

  /**
   * Returns the current health.
   *
   * @param hasMetadata whether the topics were listed since startup
   * @param listed whether the replicas of those topics have been opened
   * @param problem why a topic is not being replicated, or null
   */
  SourceHealth evaluate(
      boolean hasMetadata,
      boolean listed,
      @Nullable String problem,
      List<FollowedPartition> partitions) {
    if (!listed && problem != null) {
      return SourceHealth.of(State.NOT_SERVING, problem);
    }
    if (!hasMetadata) {
      return SourceHealth.of(State.LOADING, "waiting for topic metadata from the cluster");
    }
    ReplicaCounts count = new ReplicaCounts();
    partitions.forEach(count::add);
    if (!listed) {
      return new SourceHealth(State.LOADING, count.partitions(), "opening local replicas");
    }
    State state = state(count, problem);
    String reason = count.reason.isEmpty() && problem != null ? problem : count.reason;
    return new SourceHealth(state, count.partitions(), reason);
  }

  /**
   * Returns the health of a source that has listed its topics and serves unindexed partitions from
   * the brokers. A replica that is still catching up does not affect the health.
   */
  SourceHealth withOptionalIndex(
      boolean reachable, @Nullable String problem, List<FollowedPartition> partitions) {
    ReplicaCounts all = new ReplicaCounts();
    ReplicaCounts relevant = new ReplicaCounts();
    partitions.forEach(all::add);
    partitions.stream().filter(p -> p.isCaughtUp() || p.fault().isPresent()).forEach(relevant::add);
    String reason = problem == null ? relevant.reason : problem;
    State degraded = reachable || all.serving > 0 ? State.STALE : State.NOT_SERVING;
    return new SourceHealth(reason.isEmpty() ? State.READY : degraded, all.partitions(), reason);
  }

  private State state(ReplicaCounts count, @Nullable String problem) {
    if (count.followed > 0 && count.failing == count.followed && count.serving == 0) {
      return State.NOT_SERVING;
    }
    startupComplete = startupComplete || isStartupComplete(count);
    if (!startupComplete) {
      return State.LOADING;
    }
    // Every caught-up replica is stale. If none has caught up yet, the first topic was just created
    // and will be served soon.
    if (count.serving == 0 && count.caughtUp > 0) {
      return State.NOT_SERVING;
    }
    boolean healthy = count.serving == count.followed && count.failing == 0 && problem == null;
    return healthy ? State.READY : State.STALE;
  }

  /** Startup waits for a briefly unreachable leader, but not beyond the maximum staleness. */
  private boolean isStartupComplete(ReplicaCounts count) {
    boolean isCatchingUp = count.followed > 0 && (count.pending > 0 || count.caughtUp == 0);
    return !isCatchingUp && count.newestFaultAgeMs >= maxStalenessMs;
  }

  private final class ReplicaCounts {
    private int followed;
    private int caughtUp;
    private int serving;
    private int failing;

    /** The partitions that are catching up without a fault. */
    private int pending;

    /**
     * The age of the newest retriable fault among the partitions that have not caught up, or {@link
     * Long#MAX_VALUE}.
     */
    private long newestFaultAgeMs = Long.MAX_VALUE;

    private final long nowNanos = nanoTime.getAsLong();
    private long oldestMs = -1;
    private long compactionAgeMs = -1;
    private String reason = "";

    void add(FollowedPartition partition) {
      followed++;
      Optional<KafkaFault> fault = partition.fault();
      long stalenessMs = partition.isCaughtUp() ? partition.stalenessMs() : -1;
      boolean fresh = stalenessMs >= 0 && stalenessMs <= maxStalenessMs;
      caughtUp += stalenessMs >= 0 ? 1 : 0;
      serving += fresh ? 1 : 0;
      failing += fault.isPresent() ? 1 : 0;
      pending += stalenessMs < 0 && fault.isEmpty() ? 1 : 0;
      if (stalenessMs < 0 && fault.filter(f -> f.reason().isRetriable()).isPresent()) {
        long forNanos = nowNanos - partition.failingSinceNanos();
        newestFaultAgeMs = Math.min(newestFaultAgeMs, TimeUnit.NANOSECONDS.toMillis(forNanos));
      }
      oldestMs = Math.max(oldestMs, stalenessMs);
      long checkAgeMs = partition.compaction().ageMs(System.nanoTime());
      if (checkAgeMs != CompactionStatus.UNCHECKED) {
        compactionAgeMs = Math.max(compactionAgeMs, checkAgeMs);
      }
      if (reason.isEmpty() && (fault.isPresent() || !fresh)) {
        reason =
            partition.partition()
                + ": "
                + fault.map(KafkaFault::message).orElseGet(() -> describeStaleness(stalenessMs));
      }
    }

    private static String describeStaleness(long stalenessMs) {
      return stalenessMs < 0
          ? "has not caught up with the leader yet"
          : "was last in sync with the leader " + stalenessMs + " ms ago";
    }

    Partitions partitions() {
      return new Partitions(followed, caughtUp, serving, failing, oldestMs, compactionAgeMs);
    }
  }
}
