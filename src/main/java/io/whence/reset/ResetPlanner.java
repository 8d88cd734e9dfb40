package io.whence.reset;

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
 * Plans consumer group offset resets without changing any offsets. A failure in one partition does
 * not affect the planning of the others. The planner reads files, so it must not run on an event
 * loop. Thread-safe.
 */
public final class ResetPlanner {
  private static final int MAX_RESTARTS = 2;

  private final InstantSource clock;
  private final boolean requestsIndexes;

  /** Creates a planner. The clock is used to warn about records with timestamps in the future. */
  public ResetPlanner(InstantSource clock) {
    this(clock, true);
  }

  private ResetPlanner(InstantSource clock, boolean requestsIndexes) {
    this.clock = clock;
    this.requestsIndexes = requestsIndexes;
  }

  /** Returns a planner whose lookups never start an on-demand index. */
  public ResetPlanner withoutIndexRequests() {
    return new ResetPlanner(clock, false);
  }

  /**
   * Plans a reset and emits one result per partition, in request order. The caller must refresh the
   * topics' metadata from the brokers immediately before this call.
   */
  public Uni<List<PlannedReset>> plan(
      ResetRequest request,
      LogSource source,
      ScanLimits limits,
      BrokerWait wait,
      PlanningExceptionHandler exceptionHandler,
      PeerViews peers) {
    LookupOptions defaults = new LookupOptions(request.isolation(), limits, peers, wait);
    LookupOptions options = requestsIndexes ? defaults : defaults.withoutIndexRequests();
    Supplier<Uni<List<PlannedReset>>> attempt =
        () ->
            attempt(
                request,
                PartitionLookups.openWithCachedMetadata(source, options),
                exceptionHandler);
    Uni<List<PlannedReset>> plans = attempt.get();
    // If another Whence node fails during planning, start again. Continuing on another replica
    // would mix data from different log snapshots.
    for (int i = 0; i < MAX_RESTARTS; i++) {
      plans =
          plans.chain(
              planned ->
                  peers.discardViewsIfSnapshotLost()
                      ? attempt.get()
                      : Uni.createFrom().item(planned));
    }
    return plans;
  }

  private Uni<List<PlannedReset>> attempt(
      ResetRequest request, PartitionLookups lookups, PlanningExceptionHandler exceptionHandler) {
    LogSource source = lookups.reads().source();
    // Always fetch the log end offset from the partition leader. If Whence's local replica is
    // lagging, relying on it could reset the group to an offset before the real log end.
    return lookups
        .run(
            request.partitions(),
            FreshnessRule.<TopicPartition, PartitionAccess>always(),
            (partition, log) -> cacheTopicIdAndBounds(lookups, partition, log))
        .chain(
            logs -> {
              if (!(request.target() instanceof ResetTarget.OfSourceGroup sourceGroup)) {
                return planAll(request, lookups, logs::of, null, exceptionHandler);
              }
              // The offsets are copied from a group in another source (such as a mirrored cluster).
              // Take that source's snapshot after the snapshots of the target logs, so that it
              // contains every record that has been mirrored into the target logs.
              return GroupOffsetTranslator.open(
                      request, source, sourceGroup, lookups.forOtherSource(sourceGroup.source()))
                  .chain(
                      translator ->
                          planAll(request, lookups, logs::of, translator, exceptionHandler));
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
      @Nullable GroupOffsetTranslator translator,
      PlanningExceptionHandler exceptionHandler) {
    PartitionPlanner planner =
        new PartitionPlanner(
            request,
            lookups.reads(),
            logs,
            new TargetFinder(request.target(), translator),
            clock.millis());
    return lookups
        .run(
            request.partitions(),
            FreshnessRule.<TopicPartition, PlannedReset>never(),
            (partition, log) -> planner.plan(partition, exceptionHandler))
        // Mirrors are compared last, with the scan budget that the required lookups have left.
        .chain(
            plans ->
                translator == null
                    ? Uni.createFrom().item(plans)
                    : lookups
                        .withoutIndexRequests()
                        .run(
                            request.partitions(),
                            FreshnessRule.<TopicPartition, PlannedReset>never(),
                            (partition, log) ->
                                translator.withGapWarnings(plans.of(partition), log)))
        .map(plans -> request.partitions().stream().map(plans::of).toList());
  }
}
