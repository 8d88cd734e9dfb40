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
 * Derives the health of a Kafka source from the state of the partitions that it follows
 * (replicates). The source is {@code LOADING} only until its initial catch-up completes. After
 * that, the source is {@code STALE} whenever some of its replicas cannot serve lookups.
 * Thread-safe.
 */
final class FollowingHealth {
  private final long maxStalenessMs;
  private final LongSupplier nanoTime;

  /** Whether every partition has caught up once or failed persistently. */
  private volatile boolean startupComplete;

  /**
   * @param maxStaleness how long a replica may serve lookups after it was last in sync with its
   *     leader. Startup also waits this long for a partition with a retriable fault.
   */
  FollowingHealth(Duration maxStaleness, LongSupplier nanoTime) {
    this.maxStalenessMs = maxStaleness.toMillis();
    this.nanoTime = nanoTime;
  }

  /**
   * Returns the current health.
   *
   * @param hasMetadata whether the cluster's topic list has been fetched since startup
   * @param replicasOpened whether the replicas of those topics have been opened
   * @param problem why a topic is not being replicated, or null
   */
  SourceHealth evaluate(
      boolean hasMetadata,
      boolean replicasOpened,
      @Nullable String problem,
      List<FollowedPartition> partitions) {
    if (!replicasOpened && problem != null) {
      return SourceHealth.of(State.NOT_SERVING, problem);
    }
    if (!hasMetadata) {
      return SourceHealth.of(State.LOADING, "waiting for topic metadata from the cluster");
    }
    ReplicaCounts counts = new ReplicaCounts();
    partitions.forEach(counts::add);
    if (!replicasOpened) {
      return new SourceHealth(State.LOADING, counts.partitions(), "opening local replicas");
    }
    State state = state(counts, problem);
    String reason = counts.reason.isEmpty() && problem != null ? problem : counts.reason;
    return new SourceHealth(state, counts.partitions(), reason);
  }

  /**
   * Returns the health of a source that has fetched the topic list and serves unindexed partitions
   * from the brokers. A replica that is still catching up does not affect the health.
   */
  SourceHealth evaluateWithBrokerFallback(
      boolean reachable, @Nullable String problem, List<FollowedPartition> partitions) {
    ReplicaCounts all = new ReplicaCounts();
    ReplicaCounts caughtUpOrFailing = new ReplicaCounts();
    partitions.forEach(all::add);
    partitions.stream()
        .filter(p -> p.isCaughtUp() || p.fault().isPresent())
        .forEach(caughtUpOrFailing::add);
    String reason = problem == null ? caughtUpOrFailing.reason : problem;
    State degradedState = reachable || all.serving > 0 ? State.STALE : State.NOT_SERVING;
    return new SourceHealth(
        reason.isEmpty() ? State.READY : degradedState, all.partitions(), reason);
  }

  private State state(ReplicaCounts counts, @Nullable String problem) {
    if (counts.bypassed > 0 && (startupComplete || counts.catchingUp == 0)) {
      startupComplete = true;
      return State.STALE;
    }
    if (counts.total > 0 && counts.failing == counts.total && counts.serving == 0) {
      return State.NOT_SERVING;
    }
    startupComplete = startupComplete || isStartupComplete(counts);
    if (!startupComplete) {
      return State.LOADING;
    }
    // The source is not serving if all replicas that once caught up are now stale. The case in
    // which no replica has caught up yet is excluded: it means that the source's first topic was
    // just created and will be served soon.
    if (counts.serving == 0 && counts.caughtUp > 0) {
      return State.NOT_SERVING;
    }
    boolean healthy = counts.serving == counts.total && counts.failing == 0 && problem == null;
    return healthy ? State.READY : State.STALE;
  }

  /**
   * Returns whether the initial catch-up is over. A partition with a retriable fault, such as an
   * unreachable leader, delays startup by at most the maximum staleness.
   */
  private boolean isStartupComplete(ReplicaCounts counts) {
    boolean isCatchingUp = counts.total > 0 && (counts.catchingUp > 0 || counts.caughtUp == 0);
    return !isCatchingUp && counts.newestFaultAgeMs >= maxStalenessMs;
  }

  private final class ReplicaCounts {
    private int total;
    private int caughtUp;
    private int serving;
    private int failing;

    /** The number of partitions that the brokers serve instead. */
    private int bypassed;

    /** The number of partitions that are still catching up and have no fault. */
    private int catchingUp;

    /**
     * The age of the newest retriable fault among the partitions that have not caught up, or {@link
     * Long#MAX_VALUE} if there is no such fault.
     */
    private long newestFaultAgeMs = Long.MAX_VALUE;

    private final long nowNanos = nanoTime.getAsLong();
    private long largestStalenessMs = -1;
    private long compactionAgeMs = -1;
    private String reason = "";

    void add(FollowedPartition partition) {
      total++;
      Optional<KafkaFault> fault = partition.fault();
      long stalenessMs = partition.isCaughtUp() ? partition.stalenessMs() : -1;
      boolean fresh = stalenessMs >= 0 && stalenessMs <= maxStalenessMs;
      caughtUp += stalenessMs >= 0 ? 1 : 0;
      serving += fresh ? 1 : 0;
      bypassed += partition.isBypassed() ? 1 : 0;
      failing += fault.isPresent() ? 1 : 0;
      catchingUp += stalenessMs < 0 && fault.isEmpty() ? 1 : 0;
      if (stalenessMs < 0 && fault.filter(f -> f.reason().isRetriable()).isPresent()) {
        long faultAgeNanos = nowNanos - partition.failingSinceNanos();
        newestFaultAgeMs = Math.min(newestFaultAgeMs, TimeUnit.NANOSECONDS.toMillis(faultAgeNanos));
      }
      largestStalenessMs = Math.max(largestStalenessMs, stalenessMs);
      // The time since the replica was last checked for records that Kafka has compacted away.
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
      return new Partitions(total, caughtUp, serving, failing, largestStalenessMs, compactionAgeMs);
    }
  }
}
