package io.whence.service.lookup;

import io.smallrye.mutiny.Uni;
import io.whence.cluster.Cluster;
import io.whence.lookup.LookupOptions;
import io.whence.lookup.PartitionLookups;
import io.whence.lookup.PartitionReads;
import io.whence.lookup.TopicReads;
import io.whence.model.IsolationLevel;
import io.whence.remote.ScanLimits;
import io.whence.resolve.PartitionResolver;
import io.whence.service.call.CallScope;
import io.whence.service.call.Overload;
import io.whence.service.call.SlicedTask;
import io.whence.service.call.TimeSlice;
import io.whence.service.encoding.EncodedMessage;
import io.whence.service.request.BadRequests;
import io.whence.service.request.ClockFields;
import io.whence.service.request.FieldPath;
import io.whence.service.request.Protos;
import io.whence.service.request.QueryChecks;
import io.whence.service.request.ScanProtos;
import io.whence.service.routing.PeerReplicas;
import io.whence.source.BrokerWait;
import io.whence.source.MetadataCheck;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.StreamResolveTimestampRequest;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Executes one ResolveTimestamp request. The result for one partition of one query is called a <i>row</i>. The lookup visits
 * the rows in request order, once per {@link Pass}, and stores each result without allocating. It
 * can pause before any row and resume on another thread. {@link RowResolver} resolves rows from
 * local replicas, {@link TimestampRouter} forwards rows to other Whence nodes, and {@link
 * BrokerFallback} resolves the remaining rows on the Kafka brokers.
 *
 * <p>If a result may depend on records that are not replicated yet, the request runs a
 * confirmation: it fetches the log end offsets from the leaders and waits for the replicas to reach
 * them. A partition that needs a confirmation is <i>deferred</i>, and its results are provisional until the confirmation completes. The time since a replica or a cached partition list was last checked with Kafka is its <i>staleness</i>. {@link PartitionLookups} describes the full
 * sequence.
 *
 * <p>Not thread-safe.
 */
public final class TimestampLookup implements SlicedTask<EncodedMessage> {
  /**
   * A request with more rows than this needs tens of KiB of buffers. Such a request yields before acquiring the buffers, so that the scheduler can limit the number of concurrent large requests.
   */
  static final int LARGE_REQUEST_ROWS = 256;

  /** The maximum number of partitions in a confirmation that runs on the event loop thread. */
  private static final int MAX_CONFIRMED_ON_LOOP = 2_048;

  /** The estimated memory for one row: its result, log snapshot, encoded form and confirmation state. */
  private static final long BYTES_PER_ROW = 256;

  private enum Pass {
    /**
     * Anticipates which partitions will need a confirmation, so that the confirmation can be started early and run concurrently with the next pass.
     */
    ANTICIPATE,
    /** Looks up every row. */
    RESOLVE,
    /**
     * Repeats every lookup of a partition that changed during the confirmation, so that all of the
     * partition's results come from the same new snapshot.
     */
    REPEAT
  }

  private final PartitionResolver resolver;
  private final ResolveTimestampRequest request;
  private final CallScope scope;
  private final Workspaces workspaces;
  private final LookupOptions options;
  private @Nullable RowBatch batch;
  private @Nullable RowResolver rows;
  private @Nullable TimestampRouter router;
  private OptionalLong streamTag = OptionalLong.empty();
  private TimestampQueries queries;
  private @Nullable PartitionLookups lookups;
  private boolean topicsChecked;
  private @Nullable Workspace workspace;
  private boolean mayUseLargeBuffers;
  private boolean onWorker;

  private int nextQuery;
  private int nextIndex;
  private Pass pass = Pass.RESOLVE;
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
    long maxStalenessMs =
        request.hasMaxStalenessMs()
            ? QueryChecks.requireStaleness(request.getMaxStalenessMs())
            : LookupOptions.ANY_STALENESS;
    ScanLimits limits = ScanProtos.limits(request.getScan());
    options =
        new LookupOptions(
            Protos.isolation(request.getIsolationLevel(), request.getIsolationLevelValue()),
            limits,
            PeerReplicas.indexRequestsOnly(scope.peers()),
            scope.brokerWait(),
            request.getLocalOnly(),
            maxStalenessMs,
            true);
  }

  /** Creates a lookup for the streaming RPC, whose response carries the request's correlation tag. */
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
    Step step = workspace == null ? prepare(slice) : Step.DONE;
    if (step != Step.DONE) {
      return step;
    }
    do {
      step = runPass(slice);
      if (step == Step.DONE) {
        step = pass == Pass.ANTICIPATE ? endPrediction(slice) : endResolution(slice);
      }
    } while (step == Step.DONE && writer == null);
    // Wait for a running confirmation before requesting a worker. The scheduler may reset a task
    // that is waiting for a worker, which would discard the confirmation.
    return step == Step.NEEDS_IO && !onWorker && reads().isConfirming() ? Step.WAITING : step;
  }

  private Step runPass(TimeSlice slice) {
    for (; nextQuery < request.getQueriesCount(); nextQuery++, nextIndex = 0) {
      Step step = visit(queries.rows(nextQuery, reads()), slice);
      if (step != Step.DONE) {
        return step;
      }
    }
    return Step.DONE;
  }

  private Step endPrediction(TimeSlice slice) {
    if (reads().awaitsConfirmation()) {
      if (!mayConfirm(slice)) {
        return Step.NEEDS_IO;
      }
      var unused = awaited();
    }
    beginPass(Pass.RESOLVE);
    return Step.DONE;
  }

  /**
   * Returns whether this thread may run the confirmation. Starting a confirmation and processing its outcome cannot be split into time slices. A confirmation of very many partitions must therefore run on a worker thread instead of the event loop.
   */
  private boolean mayConfirm(TimeSlice slice) {
    return onWorker
        || reads().hasStartedConfirmation()
        || (slice.allowsWait()
            && reads().deferredCount() <= MAX_CONFIRMED_ON_LOOP
            && (router == null || !router.hasPending()));
  }

  /** Completes the response, or begins another pass. */
  private Step endResolution(TimeSlice slice) {
    if ((router != null && router.hasPending()) || rows().needsBrokers()) {
      return Step.NEEDS_IO;
    }
    if (reads().awaitsConfirmation()) {
      if (!mayConfirm(slice)) {
        return Step.NEEDS_IO;
      }
      if (!awaited().isDone()) {
        // Provisional results usually remain valid, so they are encoded during the wait.
        return !reads().hasProvisionalResults() || write(slice) ? Step.WAITING : Step.YIELD;
      }
      if (!lookups().applyConfirmation()) {
        beginPass(Pass.REPEAT);
        return Step.DONE;
      }
    }
    return write(slice) ? Step.DONE : Step.YIELD;
  }

  /** Returns false if the time slice ended before the response was complete. */
  private boolean write(TimeSlice slice) {
    if (writer == null) {
      requireWorkspace().tally().clear();
      requireWorkspace().encoder().begin(reads().source().name(), scope.serverTimeMs());
      writer =
          new TimestampResponseWriter(requireWorkspace(), queries.planned(), request.getColumnar());
    }
    return writer.write(scope, slice);
  }

  @Override
  public CompletableFuture<?> awaited() {
    BrokerWait wait = scope.brokerWait();
    return lookups()
        .startConfirmation(onWorker ? wait : wait.resumingOn(scope.currentLoop().get()));
  }

  @Override
  public Uni<Void> finish() {
    scope.cancellation().check();
    onWorker = true;
    mayUseLargeBuffers = true;
    // A worker may block on file I/O, so advance() returns early only when it needs a network request.
    Step step = advance(TimeSlice.unlimited());
    if (step == Step.DONE) {
      return Uni.createFrom().voidItem();
    }
    if (workspace == null) {
      return checkTopics().chain(this::finish);
    }
    if (step == Step.WAITING) {
      return scope.brokerWait().after(awaited()).chain(this::finish);
    }
    if (router != null && router.hasPending()) {
      return router.resolve(request, scope, requireWorkspace().results()).chain(this::finish);
    }
    return rows()
        .resolveOnBrokers(queries.lookups(reads()))
        .invoke(() -> beginPass(Pass.REPEAT))
        .chain(this::finish);
  }

  /**
   * Refreshes the partition lists that exceed the request's staleness limit, and restarts the
   * lookup.
   */
  private Uni<?> checkTopics() {
    MetadataCheck check = new MetadataCheck(options.maxStalenessMs(), true);
    return PartitionLookups.open(
            reads().source(), options, check, queries.topicsNeedingPartitionCount())
        .invoke(
            opened -> {
              reset();
              lookups = opened;
              topicsChecked = true;
            });
  }

  @Override
  public EncodedMessage result() {
    requireWorkspace().tally().report(scope, queries.partitionCount());
    TimestampEncoder encoder = requireWorkspace().encoder();
    if (reads().source().eventTime().isPresent()) {
      encoder.eventTimes(
          ClockFields.of(
              reads().source(), request.getQueriesList().stream().map(query -> query.getTopic())));
    }
    EncodedMessage message =
        streamTag.isPresent() ? encoder.streamResponse(streamTag.getAsLong()) : encoder.response();
    return message.onClose(this::releaseWorkspace);
  }

  @Override
  public void reset() {
    releaseWorkspace();
    lookups = null;
    topicsChecked = false;
    router = null;
    rows = null;
    batch = null;
    writer = null;
    queries = new TimestampQueries(request, scope);
  }

  @Override
  public long requestBytes() {
    return RequestBytes.of(request);
  }

  @Override
  public long bufferBytes() {
    return workspace == null ? 0 : workspace.capacity() * BYTES_PER_ROW;
  }

  /**
   * Validates the request and acquires a workspace, which is a pooled set of buffers. Returns early if the task must yield or the
   * topic metadata must be refreshed first.
   */
  private Step prepare(TimeSlice slice) {
    if (mustYieldForLargeBuffers(request.getQueriesCount())
        || !queries.validate(slice)
        || !queries.countPartitions(reads(), slice)
        || mustYieldForLargeBuffers(queries.partitionCount())) {
      return Step.YIELD;
    }
    if (queries.needsPartitionListRefresh() && !topicsChecked) {
      return Step.NEEDS_IO;
    }
    if (queries.partitionCount() > LARGE_REQUEST_ROWS) {
      // Reject a large request if too many earlier responses have not been read by clients yet.
      Optional<String> overloadReason = scope.caller().connection().unread().rejection();
      if (overloadReason.isPresent()) {
        throw Overload.error(overloadReason.get(), 0);
      }
    }
    workspace = workspaces.take();
    workspace.results().reset(queries.partitionCount());
    reads().useTable(requireWorkspace().snapshots(), queries.partitionCount());
    Cluster cluster = scope.peers().cluster(reads().source()).orElse(null);
    router = cluster == null ? null : new TimestampRouter(cluster, reads());
    IsolationLevel isolation = options.isolation();
    batch =
        new RowBatch(
            resolver, reads(), requireWorkspace(), isolation, queries.areDistinct(reads()));
    rows =
        new RowResolver(resolver, scope, lookups(), requireWorkspace().results(), isolation, batch);
    beginPass(reads().usesBrokers() ? Pass.ANTICIPATE : Pass.RESOLVE);
    return Step.DONE;
  }

  private boolean mustYieldForLargeBuffers(int size) {
    boolean mustYield = size > LARGE_REQUEST_ROWS && !mayUseLargeBuffers;
    mayUseLargeBuffers |= mustYield;
    return mustYield;
  }

  private void beginPass(Pass next) {
    pass = next;
    batch().clear();
    writer = null;
    nextQuery = 0;
    nextIndex = 0;
  }

  private Step visit(QueryRows query, TimeSlice slice) {
    if (nextIndex == 0 && scope.shouldYield(slice)) {
      return Step.YIELD;
    }
    return switch (pass) {
      case ANTICIPATE -> predictConfirmations(query, slice);
      case RESOLVE -> resolve(query, slice);
      case REPEAT -> repeat(query, slice);
    };
  }

  private Step predictConfirmations(QueryRows query, TimeSlice slice) {
    int[] localPartitions = requireWorkspace().partitions();
    while (nextIndex < query.count()) {
      int count = 0;
      for (int end = Math.min(query.count(), nextIndex + localPartitions.length);
          nextIndex < end;
          nextIndex++) {
        localPartitions[count] = query.partition(nextIndex);
        count += router != null && router.forwards(query, localPartitions[count]) ? 0 : 1;
      }
      query
          .topic()
          .deferIfConfirmationLikely(localPartitions, count, query.target().position(), options.isolation());
      if (nextIndex < query.count()) {
        slice.checkNext();
        if (scope.shouldYield(slice)) {
          return Step.YIELD;
        }
      }
    }
    return Step.DONE;
  }

  private Step resolve(QueryRows query, TimeSlice slice) {
    while (nextIndex < query.count()) {
      if (scope.shouldYield(slice)) {
        return Step.YIELD;
      }
      int resolvedRowCount = batch().resolveFrom(query, nextIndex, router);
      if (resolvedRowCount > 0) {
        slice.count(resolvedRowCount - 1);
        nextIndex += resolvedRowCount;
      } else if (resolveRow(query, slice)) {
        nextIndex++;
      } else {
        return Step.NEEDS_IO;
      }
    }
    return Step.DONE;
  }

  /** Returns false if the next row needs a worker. */
  private boolean resolveRow(QueryRows query, TimeSlice slice) {
    int partition = query.partition(nextIndex);
    return (router != null && router.tryForward(query, partition, query.firstRow() + nextIndex))
        || query.topic().isOutdated(partition)
        || rows().resolve(query, nextIndex, onWorker, slice);
  }

  private Step repeat(QueryRows query, TimeSlice slice) {
    TopicReads topic = query.topic();
    TimestampResults results = requireWorkspace().results();
    for (; nextIndex < query.count(); nextIndex++) {
      if (scope.shouldYield(slice)) {
        return Step.YIELD;
      }
      int partition = query.partition(nextIndex);
      if (topic.isOutdated(partition)) {
        if (!rows().resolve(query, nextIndex, onWorker, slice)) {
          return Step.NEEDS_IO;
        }
      } else if (topic.isDeferred(partition)
          && results.message(query.firstRow() + nextIndex) == null) {
        results.stalenessMs[query.firstRow() + nextIndex] = topic.stalenessMs(partition);
      }
    }
    return Step.DONE;
  }

  private RowResolver rows() {
    return Objects.requireNonNull(rows, "the lookup has not been prepared");
  }

  private RowBatch batch() {
    return Objects.requireNonNull(batch, "the lookup has not been prepared");
  }

  private PartitionLookups lookups() {
    if (lookups == null) {
      lookups = PartitionLookups.onCachedMetadata(scope.source(request.getSource()), options);
    }
    return lookups;
  }

  private PartitionReads reads() {
    return lookups().reads();
  }

  private Workspace requireWorkspace() {
    return Objects.requireNonNull(workspace, "the response has not been started");
  }

  private void releaseWorkspace() {
    if (workspace != null) {
      workspaces.release(workspace);
      workspace = null;
    }
  }
}
