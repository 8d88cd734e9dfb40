package io.whence.commit.reset;

import io.smallrye.mutiny.Uni;
import io.whence.model.Cancellation;
import io.whence.resolve.LogResolver;
import io.whence.source.BrokerWait;
import io.whence.source.LogSource;
import io.whence.source.PartitionReads;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Plans resets without changing offsets. Each partition fails independently. Reads files, so it
 * must not run on an event loop. Thread safety: thread-safe.
 */
public final class ResetPlanner {
  private final LogResolver resolver;
  private final InstantSource clock;

  /** The clock determines which timestamps are in the future. */
  public ResetPlanner(LogResolver resolver, InstantSource clock) {
    this.resolver = resolver;
    this.clock = clock;
  }

  /** Emits one result per partition, in request order. */
  public Uni<List<PlannedReset>> plan(
      ResetRequest request, LogSource source, BrokerWait wait, PartitionFaults faults) {
    Cancellation cancellation = wait.cancellation();
    PartitionReads reads = new PartitionReads(source);
    // A replica that lacks records would place the group before the real log end.
    Uni<Void> confirmed = reads.confirm(request::partitions, wait);
    if (!(request.target() instanceof ResetTarget.OfSourceGroup other)) {
      return confirmed.replaceWith(
          () -> planAll(request, reads, reads::confirmedSnapshot, null, cancellation, faults));
    }
    // Snapshot these logs first, so that every record mirrored into them is also in the other
    // source's snapshot.
    return confirmed
        .replaceWith(() -> PartitionSnapshots.taken(reads, request.partitions()))
        .chain(
            snapshots ->
                SourceGroupFinder.open(resolver, request, source, other, wait)
                    .map(
                        finder ->
                            planAll(request, reads, snapshots, finder, cancellation, faults)));
  }

  private List<PlannedReset> planAll(
      ResetRequest request,
      PartitionReads reads,
      PartitionSnapshots snapshots,
      @Nullable SourceGroupFinder sourceGroup,
      Cancellation cancellation,
      PartitionFaults faults) {
    TargetFinder targets = new TargetFinder(resolver, request, sourceGroup, cancellation);
    EffectCounter effects = new EffectCounter(resolver, request.isolation(), cancellation);
    PartitionPlanner partitions =
        new PartitionPlanner(request, reads, snapshots, targets, effects, clock.millis());
    List<PlannedReset> planned = new ArrayList<>(request.partitions().size());
    for (var partition : request.partitions()) {
      cancellation.check();
      planned.add(partitions.plan(partition, faults));
    }
    return planned;
  }
}
