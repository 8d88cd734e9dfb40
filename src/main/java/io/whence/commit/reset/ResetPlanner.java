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
 * must not run on an event loop. Thread safety: thread-safe.
 */
public final class ResetPlanner {
  private static final int MAX_RESTARTS = 2;

  private final InstantSource clock;

  /** The clock determines which timestamps are in the future. */
  public ResetPlanner(InstantSource clock) {
    this.clock = clock;
  }

  /** Plans without peers. */
  public Uni<List<PlannedReset>> plan(
      ResetRequest request,
      LogSource source,
      ScanLimits limits,
      BrokerWait wait,
      PartitionFaults faults) {
    return plan(request, source, limits, wait, faults, PeerViews.NONE);
  }

  /** Emits one result per partition, in request order. The topics must have just been checked. */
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
    // Continuing on another replica would mix snapshots (I4), so the whole plan starts again.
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
    // A replica that lacks records would place the group before the real log end.
    return lookups
        .run(
            request.partitions(),
            FreshnessRule.<TopicPartition, PartitionAccess>always(),
            (partition, log) -> pin(lookups, partition, log))
        .chain(
            logs -> {
              if (!(request.target() instanceof ResetTarget.OfSourceGroup other)) {
                return planAll(request, lookups, logs::of, null, faults);
              }
              // These logs were pinned first, so every record mirrored into them is also in the
              // other source's view.
              return SourceGroupFinder.open(request, source, other, lookups.and(other.source()))
                  .chain(finder -> planAll(request, lookups, logs::of, finder, faults));
            });
  }

  /** Fixes the topic ID and then the log bounds. */
  private static PartitionAccess pin(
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
