package io.whence.service.lookup;

import io.smallrye.mutiny.Uni;
import io.whence.cluster.Cluster;
import io.whence.log.LogSnapshot;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.Position;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.remote.ScanLimits;
import io.whence.resolve.LookAhead;
import io.whence.resolve.PartitionResolver;
import io.whence.resolve.PositionAnswer;
import io.whence.service.call.CallScope;
import io.whence.service.call.Overload;
import io.whence.service.call.SlicedTask;
import io.whence.service.call.TimeSlice;
import io.whence.service.request.BadRequests;
import io.whence.service.request.FieldPath;
import io.whence.service.request.PartitionGuard;
import io.whence.service.request.Protos;
import io.whence.service.request.QueryChecks;
import io.whence.service.request.ScanProtos;
import io.whence.service.routing.PeerReplicas;
import io.whence.source.LogViews;
import io.whence.source.PartitionReads;
import io.whence.v1.PartitionError;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.StreamResolveTimestampRequest;
import io.whence.v1.TimestampAnswer;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * One ResolveTimestamp request. It walks the partitions in request order and stores each result
 * without allocating; {@link #resolvePartition} is the core. It can pause before any partition and
 * resume on another thread. Partitions that need a broker are deferred, and only those are resolved
 * again after the round trip. {@link TimestampRouter} handles partitions on other nodes. Thread
 * safety: one thread at a time.
 */
public final class TimestampLookup implements SlicedTask<EncodedMessage> {
  /**
   * A larger request needs tens of KiB of buffers. It yields before taking them, so that the
   * scheduler can limit how many run at once.
   */
  static final int LARGE = 256;

  private final PartitionResolver resolver;
  private final ResolveTimestampRequest request;
  private final CallScope scope;
  private final Workspaces workspaces;
  private final IsolationLevel isolation;
  private final long maxStalenessMs;
  private final ScanLimits scanLimits;
  private @Nullable BrokerFallback fallback;
  private @Nullable TimestampRouter router;
  private OptionalLong streamTag = OptionalLong.empty();
  private TimestampQueries queries;
  private @Nullable PartitionReads reads;
  private @Nullable Workspace workspace;
  private boolean mayUseLargeBuffers;
  private boolean onWorker;

  private int nextQuery;
  private int nextIndex;
  private boolean firstPass;
  private @Nullable TimestampResponseWriter writer;

  public TimestampLookup(
      PartitionResolver resolver,
      ResolveTimestampRequest request,
      CallScope scope,
      Workspaces workspaces) {
    this.resolver = resolver;
    this.request = request;
    this.scope = scope;
    this.workspaces = workspaces;
    queries = new TimestampQueries(request, scope);
    maxStalenessMs =
        request.hasMaxStalenessMs()
            ? QueryChecks.requireStaleness(request.getMaxStalenessMs())
            : PartitionReads.ANY_STALENESS;
    scanLimits = ScanProtos.limits(request.getScan());
    isolation = Protos.isolation(request.getIsolationLevel(), request.getIsolationLevelValue());
  }

  /** Creates a lookup whose response is wrapped in a tagged stream message. */
  public static TimestampLookup streamed(
      PartitionResolver resolver,
      StreamResolveTimestampRequest message,
      CallScope scope,
      Workspaces workspaces) {
    if (!message.hasRequest()) {
      throw BadRequests.missing(FieldPath.of("request"), "specify the request");
    }
    TimestampLookup lookup = new TimestampLookup(resolver, message.getRequest(), scope, workspaces);
    lookup.streamTag = OptionalLong.of(message.getTag());
    return lookup;
  }

  @Override
  public Step advance(TimeSlice slice) {
    if (workspace == null && !prepare(slice)) {
      return Step.YIELD;
    }
    while (nextQuery < request.getQueriesCount()) {
      Step step = resolveQuery(queries.rows(nextQuery, reads()), slice);
      if (step != Step.DONE) {
        return step;
      }
      nextQuery++;
      nextIndex = 0;
    }
    if ((router != null && router.hasPending())
        || reads().awaitsConfirmation()
        || (fallback != null && !fallback.isResolved())) {
      return Step.NEEDS_IO;
    }
    if (writer == null) {
      space().encoder().begin(reads().source().name(), scope.serverTimeMs());
      writer = new TimestampResponseWriter(space(), queries.planned(), request.getColumnar());
    }
    return writer.write(scope, slice) ? Step.DONE : Step.YIELD;
  }

  @Override
  public Uni<Void> finish() {
    scope.cancellation().check();
    onWorker = true;
    mayUseLargeBuffers = true;
    // A worker reads files itself, so it stops only for a round trip.
    if (advance(TimeSlice.unlimited()) == Step.DONE) {
      return Uni.createFrom().voidItem();
    }
    if (router != null && router.hasPending()) {
      return router.resolve(request, scope, space().results()).chain(this::finish);
    }
    Uni<Void> roundTrip =
        fallback == null
            ? reads().confirmDeferred(scope.brokerWait())
            : fallback.resolveAll(queries.lookups(reads()));
    return roundTrip.invoke(() -> beginPass(false)).chain(this::finish);
  }

  @Override
  public EncodedMessage result() {
    space().tally().report(scope, queries.partitionCount());
    TimestampEncoder encoder = space().encoder();
    EncodedMessage message =
        streamTag.isPresent() ? encoder.streamResponse(streamTag.getAsLong()) : encoder.response();
    return message.onClose(this::releaseWorkspace);
  }

  @Override
  public void reset() {
    releaseWorkspace();
    reads = null;
    router = null;
    writer = null;
    queries = new TimestampQueries(request, scope);
  }

  @Override
  public long requestBytes() {
    return RequestBytes.of(request);
  }

  /** Validates the request and takes a workspace. Returns false to yield. */
  private boolean prepare(TimeSlice slice) {
    if (mustQueue(request.getQueriesCount())
        || !queries.validate(slice)
        || !queries.countPartitions(reads(), slice)
        || mustQueue(queries.partitionCount())) {
      return false;
    }
    if (queries.partitionCount() > LARGE) {
      Optional<String> unread = scope.caller().connection().unread().rejection();
      if (unread.isPresent()) {
        throw Overload.error(unread.get(), 0);
      }
    }
    workspace = workspaces.take();
    workspace.results().reset(queries.partitionCount());
    reads().useTable(space().snapshots(), queries.partitionCount());
    Cluster cluster = scope.peers().cluster(reads().source()).orElse(null);
    router = cluster == null ? null : new TimestampRouter(cluster, reads());
    beginPass(true);
    return true;
  }

  private boolean mustQueue(int size) {
    boolean queue = size > LARGE && !mayUseLargeBuffers;
    mayUseLargeBuffers |= queue;
    return queue;
  }

  private void beginPass(boolean first) {
    firstPass = first;
    nextQuery = 0;
    nextIndex = 0;
  }

  private Step resolveQuery(QueryRows query, TimeSlice slice) {
    if (nextIndex == 0 && scope.shouldYield(slice)) {
      return Step.YIELD;
    }
    boolean confirmFirst = firstPass && reads().alwaysConfirms(query.target().position());
    for (; nextIndex < query.count(); nextIndex++) {
      if (scope.shouldYield(slice)) {
        return Step.YIELD;
      }
      int partition = query.partition(nextIndex);
      if (nextIndex % LookAhead.MAX_LOGS == 0 && !confirmFirst && isDue(query, partition)) {
        prefetch(query);
      }
      if (router != null
          && firstPass
          && router.claim(query, partition, query.firstRow() + nextIndex)) {
        continue;
      }
      if (confirmFirst && query.topic().defer(partition)) {
        continue;
      }
      if (isDue(query, partition)
          && !resolvePartition(query, partition, query.firstRow() + nextIndex, slice)) {
        return Step.NEEDS_IO;
      }
    }
    return Step.DONE;
  }

  /**
   * Later passes repeat every lookup of a deferred partition, so that they share a snapshot (I4).
   */
  private boolean isDue(QueryRows query, int partition) {
    return firstPass || query.topic().isDeferred(partition);
  }

  /** Touches the indexes of the next partitions together, so that their cache misses overlap. */
  private void prefetch(QueryRows query) {
    int end = Math.min(nextIndex + LookAhead.MAX_LOGS, query.count());
    if (end - nextIndex < 2) {
      return;
    }
    int[] next = space().nextPartitions();
    for (int i = nextIndex; i < end; i++) {
      next[i - nextIndex] = query.partition(i);
    }
    query.topic().prefetch(next, end - nextIndex);
    LookAhead ahead = space().lookAhead();
    for (int i = nextIndex; i < end; i++) {
      try {
        int partition = query.partition(i);
        if (isDue(query, partition) && (router == null || query.topic().isLocal(partition))) {
          ahead.add(query.topic().snapshot(partition));
        }
      } catch (RuntimeException e) {
        break; // resolvePartition reports the failure.
      }
    }
    ahead.look(query.target().position(), isolation);
  }

  /**
   * Resolves from memory, then from the log, or defers the partition. Returns false if it must move
   * to a worker to read files.
   */
  private boolean resolvePartition(QueryRows query, int partition, int row, TimeSlice slice) {
    PartitionReads.Topic topic = query.topic();
    Position position = query.target().position();
    PositionAnswer answer = space().answer();
    try {
      if (fallback != null && takeFromBroker(fallback, query, partition, row)) {
        return true;
      }
      LogSnapshot log = topic.snapshot(partition);
      if (!resolver.resolveFromMemory(log, position, isolation, answer)) {
        if (!onWorker) {
          return false;
        }
        scope.cancellation().check();
        answer.set(resolver.resolveFromLog(log, position, isolation, scope.cancellation()));
      }
      long stalenessMs = topic.stalenessMs(partition);
      if (reads().isFresh(topic, partition, position, answer.outcome(), stalenessMs)) {
        space().results().set(row, partition, answer, stalenessMs);
      } else if (!topic.defer(partition)) {
        throw new IllegalStateException("a snapshot of a partition that does not exist");
      }
    } catch (RuntimeException e) {
      if (!reads().canFallBack(e) || !deferToBroker(query, partition)) {
        fail(query, partition, row, e);
      }
      slice.checkNext();
    }
    return true;
  }

  /** Returns false if the brokers cannot serve the partition. */
  private boolean deferToBroker(QueryRows query, int partition) {
    if (scope.caller().isPeer()) {
      return false; // The entry node tries other replicas first, and holds the scan budget.
    }
    if (!reads().hasConfirmed()) {
      return query.topic().defer(partition);
    }
    if (fallback == null) {
      fallback =
          new BrokerFallback(
              new LogViews(
                  reads(),
                  scanLimits,
                  scope.brokerWait(),
                  PeerReplicas.indexRequestsOnly(scope.peers())),
              isolation,
              scope.serverTimeMs());
    } else if (fallback.isResolved()) {
      return false;
    }
    fallback.add(new TopicPartition(query.query().getTopic(), partition));
    return true;
  }

  private boolean takeFromBroker(BrokerFallback results, QueryRows query, int partition, int row) {
    TopicPartition name = new TopicPartition(query.query().getTopic(), partition);
    TimestampAnswer answer = results.result(new BrokerFallback.Lookup(name, query.target()));
    if (answer != null) {
      space().results().set(row, answer);
    }
    return answer != null;
  }

  /** Fails one partition. Only an expired deadline fails the whole call. */
  private void fail(QueryRows query, int partition, int row, RuntimeException failure) {
    if (failure instanceof WhenceException known
        && known.reason() == ErrorReason.DEADLINE_EXCEEDED) {
      throw failure;
    }
    PartitionError error =
        PartitionGuard.error(scope, query.query().getTopic(), partition, failure);
    space().results().set(row, TimestampAnswers.failed(partition, error));
  }

  private PartitionReads reads() {
    if (reads == null) {
      reads =
          new PartitionReads(
              scope.source(request.getSource()), request.getLocalOnly(), maxStalenessMs);
    }
    return reads;
  }

  private Workspace space() {
    return Objects.requireNonNull(workspace, "the response has not been started");
  }

  private void releaseWorkspace() {
    if (workspace != null) {
      workspaces.give(workspace);
      workspace = null;
    }
  }
}
