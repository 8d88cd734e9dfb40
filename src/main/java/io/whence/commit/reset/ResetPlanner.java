package io.whence.commit.reset;

import io.smallrye.mutiny.Uni;
import io.whence.model.IsolationLevel;
import io.whence.model.TopicPartition;
import io.whence.remote.ScanLimits;
import io.whence.resolve.LogView;
import io.whence.source.BrokerWait;
import io.whence.source.LogSource;
import io.whence.source.LogViews;
import io.whence.source.PartitionReads;
import io.whence.source.PeerViews;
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

  /** Emits one result per partition, in request order. */
  public Uni<List<PlannedReset>> plan(
      ResetRequest request,
      LogSource source,
      ScanLimits limits,
      BrokerWait wait,
      PartitionFaults faults,
      PeerViews peers) {
    Supplier<Uni<List<PlannedReset>>> attempt =
        () ->
            attempt(
                request,
                new LogViews(new PartitionReads(source), limits, wait, peers),
                wait,
                faults);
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
      ResetRequest request, LogViews views, BrokerWait wait, PartitionFaults faults) {
    LogSource source = views.reads().source();
    // A replica that lacks records would place the group before the real log end.
    return views
        .reads()
        .confirm(request::partitions, wait)
        .chain(
            () ->
                views.resolveAll(
                    request.partitions(), partition -> pin(views, partition, request.isolation())))
        .chain(
            logs -> {
              if (!(request.target() instanceof ResetTarget.OfSourceGroup other)) {
                return planAll(request, views, logs, null, faults);
              }
              // These logs were pinned first, so every record mirrored into them is also in the
              // other source's view.
              LogViews origin = views.and(new PartitionReads(other.source()));
              return SourceGroupFinder.open(request, source, other, origin, wait)
                  .chain(finder -> planAll(request, views, logs, finder, faults))
                  .invoke(origin::requestIndexes);
            })
        .invoke(views::requestIndexes);
  }

  /** Fixes the topic ID and then the log bounds. */
  private static LogView pin(LogViews views, TopicPartition partition, IsolationLevel isolation) {
    views.reads().info(partition.topic());
    LogView log = views.confirmed(partition, isolation);
    log.bounds();
    return log;
  }

  private Uni<List<PlannedReset>> planAll(
      ResetRequest request,
      LogViews views,
      Function<TopicPartition, LogView> logs,
      @Nullable SourceGroupFinder sourceGroup,
      PartitionFaults faults) {
    PartitionPlanner planner =
        new PartitionPlanner(
            request,
            views.reads(),
            logs,
            new TargetFinder(request.target(), sourceGroup),
            clock.millis());
    return views
        .resolveAll(request.partitions(), partition -> planner.plan(partition, faults))
        .map(plans -> request.partitions().stream().map(plans).toList());
  }
}
