package io.whence.commit.reset;

import io.smallrye.mutiny.Uni;
import io.whence.lookup.FreshnessRule;
import io.whence.lookup.LookupOptions;
import io.whence.lookup.PartitionAccess;
import io.whence.lookup.PartitionLookups;
import io.whence.lookup.PeerViews;
import io.whence.model.TopicPartition;
import io.whence.remote.ScanLimits;
import io.whence.source.BrokerWait;
import io.whence.source.LogSource;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Plans resets without changing offsets. Each partition fails independently. Reads files, so it
 * must not run on an event loop. Thread-safe.
 */
public final class ResetPlanner {
  private static final int MAX_RESTARTS = 2;

  private final InstantSource clock;

  /** Creates a planner. The clock is used to warn about records with timestamps in the future. */
  public ResetPlanner(InstantSource clock) {
    this.clock = clock;
  }

  /** Plans a reset without reading from other Whence nodes. */
  public Uni<List<PlannedReset>> plan(
      ResetRequest request,
      LogSource source,
      ScanLimits limits,
      BrokerWait wait,
      PartitionFaults faults) {
    return plan(request, source, limits, wait, faults, PeerViews.NONE);
  }

  /**
   * Plans a reset and emits one result per partition, in request order. The caller must have just
   * checked the topics' metadata with the brokers.
   */
  public Uni<List<PlannedReset>> plan(
      ResetRequest request,
      LogSource source,
      ScanLimits limits,
      BrokerWait wait,
      PartitionFaults faults,
      PeerViews peers) {
    LookupOptions options = new LookupOptions(request.isolation(), limits, peers, wait);
    Supplier<Uni<List<PlannedReset>>> attempt =
        () -> attempt(request, PartitionLookups.onCachedMetadata(source, options), faults);
    Uni<List<PlannedReset>> plans = attempt.get();
    // If another Whence node fails during planning, start again. Continuing on another replica
    // would mix data from different log snapshots.
    for (int i = 0; i < MAX_RESTARTS; i++) {
      plans =
          plans.chain(
              planned -> peers.restartIfLost() ? attempt.get() : Uni.createFrom().item(planned));
    }
    return plans;
  }

  private Uni<List<PlannedReset>> attempt(
      ResetRequest request, PartitionLookups lookups, PartitionFaults faults) {
    LogSource source = lookups.reads().source();
    // Always confirm the log end with the leader. A lagging replica would reset the group to an
    // offset before the real log end.
    return lookups
        .run(
            request.partitions(),
            FreshnessRule.<TopicPartition, PartitionAccess>always(),
            (partition, log) -> cacheTopicIdAndBounds(lookups, partition, log))
        .chain(
            logs -> {
              if (!(request.target() instanceof ResetTarget.OfSourceGroup other)) {
                return planAll(request, lookups, logs::of, null, faults);
              }
              // Snapshot the other source after these logs, so that its snapshot contains every
              // record that was mirrored into them.
              return SourceGroupFinder.open(
                      request, source, other, lookups.forOtherSource(other.source()))
                  .chain(finder -> planAll(request, lookups, logs::of, finder, faults));
            });
  }

  /**
   * Reads the topic ID and then the log bounds, so that the rest of the plan uses those cached
   * values.
   */
  private static PartitionAccess cacheTopicIdAndBounds(
      PartitionLookups lookups, TopicPartition partition, PartitionAccess log) {
    lookups.reads().info(partition.topic());
    log.view().bounds();
    return log;
  }

  private Uni<List<PlannedReset>> planAll(
      ResetRequest request,
      PartitionLookups lookups,
      Function<TopicPartition, PartitionAccess> logs,
      @Nullable SourceGroupFinder sourceGroup,
      PartitionFaults faults) {
    PartitionPlanner planner =
        new PartitionPlanner(
            request,
            lookups.reads(),
            logs,
            new TargetFinder(request.target(), sourceGroup),
            clock.millis());
    return lookups
        .run(
            request.partitions(),
            FreshnessRule.<TopicPartition, PlannedReset>never(),
            (partition, log) -> planner.plan(partition, faults))
        .map(plans -> request.partitions().stream().map(plans::of).toList());
  }
}
