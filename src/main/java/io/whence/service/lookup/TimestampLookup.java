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
import io.whence.service.request.EventTimeFields;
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
 * Executes one ResolveTimestamp request. The result for one partition of one query is called a
 * <i>row</i>. The lookup visits the rows in request order, once per {@link Pass}, and stores each
 * result without allocating. It can pause before any row and resume on another thread. {@link
 * RowResolver} resolves rows from local replicas, {@link TimestampRouter} forwards rows to other
 * Whence nodes, and {@link BrokerFallback} resolves the remaining rows on the Kafka brokers.
 *
 * <p>If a result may depend on records that are not replicated yet, the request runs a
 * confirmation: it fetches the log end offsets from the leaders and waits for the replicas to reach
 * them. A partition that needs a confirmation is <i>deferred</i>, and its results are provisional
 * until the confirmation completes. A deferred partition is <i>outdated</i> if its lookups must run
 * (again) after the confirmation. The time since a replica or a cached partition list was last
 * checked with Kafka is its <i>staleness</i>. {@link PartitionLookups} describes the full sequence.
 *
 * <p>Not thread-safe.
 */
public final class TimestampLookup implements SlicedTask<EncodedMessage> {
  /**
   * A request with more rows than this needs tens of KiB of buffers. Such a request yields before
   * acquiring the buffers, so that the scheduler can limit the number of concurrent large requests.
   */
  static final int LARGE_REQUEST_ROWS = 256;

  /** The maximum number of partitions in a confirmation that runs on the event loop thread. */
  private static final int MAX_PARTITIONS_TO_CONFIRM_ON_EVENT_LOOP = 2_048;

  /**
   * The estimated memory for one row: its result, log snapshot, encoded form and confirmation
   * state.
   */
  private static final long BYTES_PER_ROW = 256;

  private static final long WORKSPACE_BYTES = 8 << 10;

  private enum Pass {
    /**
     * Anticipates which partitions will need a confirmation, so that the confirmation can be
     * started early and run concurrently with the next pass.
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

  /** A pool of workspaces. A workspace is a set of buffers that one request uses at a time. */
  private final WorkspacePool workspaces;

  private final LookupOptions options;
  private @Nullable RowBatch batch;
  private @Nullable RowResolver rowResolver;
  private @Nullable TimestampRouter router;
  private OptionalLong streamTag = OptionalLong.empty();
  private TimestampQueries queries;
  private @Nullable PartitionLookups lookups;
  private boolean partitionListsRefreshed;
  private @Nullable Workspace workspace;
  private long reservedBytes;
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
      WorkspacePool workspaces) {
    this.resolver = resolver;
    this.request = request;
    this.scope = scope;
    this.workspaces = workspaces;
    queries = new TimestampQueries(request, scope);
    long maxStalenessMs =
        request.hasMaxStalenessMs()
            ? QueryChecks.requireValidMaxStaleness(request.getMaxStalenessMs())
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
            QueryChecks.acceptStaleness(
                request.hasAcceptStalenessMs(),
                request.getAcceptStalenessMs(),
                request.getLocalOnly()),
            /* background= */ false,
            /* mayRequestIndexes= */ !request.getNoIndex());
  }

  /**
   * Creates a lookup for the streaming RPC, whose response carries the request's correlation tag.
   */
  public static TimestampLookup streamed(
      PartitionResolver resolver,
      StreamResolveTimestampRequest message,
      CallScope scope,
      WorkspacePool workspaces) {
    if (!message.hasRequest()) {
      throw BadRequests.missing(FieldPath.of("request"), "specify the request");
    }
    TimestampLookup lookup = new TimestampLookup(resolver, message.getRequest(), scope, workspaces);
    lookup.streamTag = OptionalLong.of(message.getTag());
    return lookup;
  }

  @Override
  public AdvanceStatus advance(TimeSlice slice) {
    AdvanceStatus status = runPasses(slice);
    // A lookup that ends within one time slice holds nothing while other calls run.
    if (status != AdvanceStatus.DONE && workspace != null && reservedBytes == 0) {
      long bytes = WORKSPACE_BYTES + queries.partitionCount() * BYTES_PER_ROW;
      scope.memory().reserve(bytes);
      reservedBytes = bytes;
    }
    return status;
  }

  private AdvanceStatus runPasses(TimeSlice slice) {
    AdvanceStatus step = workspace == null ? prepare(slice) : AdvanceStatus.DONE;
    if (step != AdvanceStatus.DONE) {
      return step;
    }
    do {
      step = runPass(slice);
      if (step == AdvanceStatus.DONE) {
        step = pass == Pass.ANTICIPATE ? endAnticipatePass(slice) : endResolution(slice);
      }
    } while (step == AdvanceStatus.DONE && writer == null);
    // Wait for a running confirmation before returning NEEDS_IO, which moves the task to a worker
    // thread. The scheduler may reset a task
    // that is waiting for a worker, which would discard the confirmation.
    return step == AdvanceStatus.NEEDS_IO && !onWorker && reads().isConfirming()
        ? AdvanceStatus.WAITING
        : step;
  }

  private AdvanceStatus runPass(TimeSlice slice) {
    for (; nextQuery < request.getQueriesCount(); nextQuery++, nextIndex = 0) {
      AdvanceStatus step = runPassForQuery(queries.rows(nextQuery, reads()), slice);
      if (step != AdvanceStatus.DONE) {
        return step;
      }
    }
    rowResolver().readFiles();
    return AdvanceStatus.DONE;
  }

  private AdvanceStatus endAnticipatePass(TimeSlice slice) {
    if (reads().awaitsConfirmation()) {
      if (!mayConfirm(slice)) {
        return AdvanceStatus.NEEDS_IO;
      }
      var unused = awaitedFuture();
    }
    beginPass(Pass.RESOLVE);
    return AdvanceStatus.DONE;
  }

  /**
   * Returns whether this thread may run the confirmation. Starting a confirmation and processing
   * its outcome cannot be split into time slices. A confirmation of very many partitions must
   * therefore run on a worker thread instead of the event loop.
   */
  private boolean mayConfirm(TimeSlice slice) {
    return onWorker
        || reads().hasStartedConfirmation()
        || (slice.allowsWait()
            && reads().deferredCount() <= MAX_PARTITIONS_TO_CONFIRM_ON_EVENT_LOOP
            && (router == null || !router.hasPending()));
  }

  /** Completes the response, or begins another pass. */
  private AdvanceStatus endResolution(TimeSlice slice) {
    if ((router != null && router.hasPending()) || rowResolver().needsBrokers()) {
      return AdvanceStatus.NEEDS_IO;
    }
    if (reads().awaitsConfirmation()) {
      if (!mayConfirm(slice)) {
        return AdvanceStatus.NEEDS_IO;
      }
      if (!awaitedFuture().isDone()) {
        // Provisional results usually remain valid, so they are encoded during the wait.
        return !reads().hasProvisionalResults() || write(slice)
            ? AdvanceStatus.WAITING
            : AdvanceStatus.YIELD;
      }
      if (!lookups().applyConfirmation()) {
        beginPass(Pass.REPEAT);
        return AdvanceStatus.DONE;
      }
    }
    return write(slice) ? AdvanceStatus.DONE : AdvanceStatus.YIELD;
  }

  /**
   * Encodes the response. Returns false if the time slice ended before the response was complete.
   */
  private boolean write(TimeSlice slice) {
    if (writer == null) {
      requireWorkspace().tally().clear();
      requireWorkspace().encoder().begin(reads().source().name(), scope.serverTimeMs());
      writer =
          new TimestampResponseWriter(
              requireWorkspace(), queries.queriesWithRows(), request.getColumnar());
    }
    return writer.write(scope, slice);
  }

  @Override
  public CompletableFuture<?> awaitedFuture() {
    BrokerWait wait = scope.brokerWait();
    return lookups()
        .startConfirmation(onWorker ? wait : wait.resumingOn(scope.threads().currentLoop().get()));
  }

  @Override
  public Uni<Void> finish() {
    scope.cancellation().check();
    onWorker = true;
    mayUseLargeBuffers = true;
    // A worker may block on file I/O, so advance() returns early only when it needs a network
    // request.
    AdvanceStatus step = advance(TimeSlice.unlimited());
    if (step == AdvanceStatus.DONE) {
      return Uni.createFrom().voidItem();
    }
    if (workspace == null) {
      return refreshPartitionLists().chain(this::finish);
    }
    if (step == AdvanceStatus.WAITING) {
      return scope.brokerWait().after(awaitedFuture()).chain(this::finish);
    }
    if (router != null && router.hasPending()) {
      return router.resolve(request, scope, requireWorkspace().results()).chain(this::finish);
    }
    return rowResolver()
        .resolveOnBrokers(queries.lookups(reads()))
        .invoke(() -> beginPass(Pass.REPEAT))
        .chain(this::finish);
  }

  /**
   * Refreshes the partition lists that exceed the request's staleness limit, and restarts the
   * lookup.
   */
  private Uni<?> refreshPartitionLists() {
    MetadataCheck check = new MetadataCheck(options.maxStalenessMs(), true);
    return PartitionLookups.open(
            reads().source(), options, check, queries.topicsNeedingPartitionCount())
        .invoke(
            opened -> {
              reset();
              lookups = opened;
              partitionListsRefreshed = true;
            });
  }

  @Override
  public EncodedMessage result() {
    requireWorkspace().tally().report(scope, queries.partitionCount());
    TimestampEncoder encoder = requireWorkspace().encoder();
    if (reads().source().eventTime().isPresent()) {
      encoder.writeEventTimeFields(
          EventTimeFields.of(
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
    partitionListsRefreshed = false;
    router = null;
    rowResolver = null;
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
   * Validates the request and acquires a workspace. Returns early if the task must yield or the
   * topic metadata must be refreshed first.
   */
  private AdvanceStatus prepare(TimeSlice slice) {
    if (mustYieldForLargeBuffers(request.getQueriesCount())
        || !queries.validate(slice)
        || !queries.countPartitions(reads(), slice)
        || mustYieldForLargeBuffers(queries.partitionCount())) {
      return AdvanceStatus.YIELD;
    }
    if (queries.needsPartitionListRefresh() && !partitionListsRefreshed) {
      return AdvanceStatus.NEEDS_IO;
    }
    if (queries.partitionCount() > LARGE_REQUEST_ROWS) {
      // Reject a large request if too many earlier responses have not been read by clients yet.
      Optional<String> overloadReason = scope.caller().connection().unreadResponses().rejection();
      if (overloadReason.isPresent()) {
        throw Overload.error(overloadReason.get(), 0);
      }
    }
    workspace = workspaces.acquire();
    workspace.results().reset(queries.partitionCount());
    reads().useSnapshotTable(requireWorkspace().snapshots(), queries.partitionCount());
    Cluster cluster = scope.peers().cluster(reads().source()).orElse(null);
    router = cluster == null ? null : new TimestampRouter(cluster, reads());
    IsolationLevel isolation = options.isolation();
    batch =
        new RowBatch(
            resolver,
            reads(),
            requireWorkspace(),
            isolation,
            queries.hasNoDuplicatePartitions(reads()));
    rowResolver =
        new RowResolver(resolver, scope, lookups(), requireWorkspace().results(), isolation, batch);
    beginPass(reads().usesBrokers() ? Pass.ANTICIPATE : Pass.RESOLVE);
    return AdvanceStatus.DONE;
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

  private AdvanceStatus runPassForQuery(QueryRows query, TimeSlice slice) {
    if (nextIndex == 0 && scope.shouldYield(slice)) {
      return AdvanceStatus.YIELD;
    }
    return switch (pass) {
      case ANTICIPATE -> anticipateConfirmations(query, slice);
      case RESOLVE -> resolve(query, slice);
      case REPEAT -> repeatOutdatedLookups(query, slice);
    };
  }

  private AdvanceStatus anticipateConfirmations(QueryRows query, TimeSlice slice) {
    int[] localPartitions = requireWorkspace().partitions();
    while (nextIndex < query.count()) {
      int count = 0;
      for (int end = Math.min(query.count(), nextIndex + localPartitions.length);
          nextIndex < end;
          nextIndex++) {
        localPartitions[count] = query.partition(nextIndex);
        count += router != null && router.isForwarded(query, localPartitions[count]) ? 0 : 1;
      }
      query
          .topic()
          .deferIfConfirmationLikely(
              localPartitions, count, query.target().position(), options.isolation());
      if (nextIndex < query.count()) {
        slice.forceNextCheck();
        if (scope.shouldYield(slice)) {
          return AdvanceStatus.YIELD;
        }
      }
    }
    return AdvanceStatus.DONE;
  }

  private AdvanceStatus resolve(QueryRows query, TimeSlice slice) {
    while (nextIndex < query.count()) {
      if (scope.shouldYield(slice)) {
        return AdvanceStatus.YIELD;
      }
      int resolvedRowCount = batch().resolveFrom(query, nextIndex, router);
      if (resolvedRowCount > 0) {
        slice.count(resolvedRowCount - 1);
        nextIndex += resolvedRowCount;
      } else if (resolveRow(query, slice)) {
        nextIndex++;
      } else {
        return AdvanceStatus.NEEDS_IO;
      }
    }
    return AdvanceStatus.DONE;
  }

  /**
   * Resolves the next row, queues it for another node, or leaves it for the {@link Pass#REPEAT}
   * pass. Returns false if the row must be resolved on a worker thread.
   */
  private boolean resolveRow(QueryRows query, TimeSlice slice) {
    int partition = query.partition(nextIndex);
    return (router != null && router.tryForward(query, partition, query.firstRow() + nextIndex))
        || query.topic().isOutdated(partition)
        || rowResolver().resolve(query, nextIndex, onWorker, slice);
  }

  private AdvanceStatus repeatOutdatedLookups(QueryRows query, TimeSlice slice) {
    TopicReads topic = query.topic();
    TimestampResults results = requireWorkspace().results();
    for (; nextIndex < query.count(); nextIndex++) {
      if (scope.shouldYield(slice)) {
        return AdvanceStatus.YIELD;
      }
      int partition = query.partition(nextIndex);
      if (topic.isOutdated(partition)) {
        if (!rowResolver().resolve(query, nextIndex, onWorker, slice)) {
          return AdvanceStatus.NEEDS_IO;
        }
      } else if (topic.isDeferred(partition)
          && results.message(query.firstRow() + nextIndex) == null) {
        results.stalenessMs[query.firstRow() + nextIndex] = topic.stalenessMs(partition);
      }
    }
    return AdvanceStatus.DONE;
  }

  private RowResolver rowResolver() {
    return Objects.requireNonNull(rowResolver, "the lookup has not been prepared");
  }

  private RowBatch batch() {
    return Objects.requireNonNull(batch, "the lookup has not been prepared");
  }

  private PartitionLookups lookups() {
    if (lookups == null) {
      lookups = PartitionLookups.openWithCachedMetadata(scope.source(request.getSource()), options);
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
    if (reservedBytes > 0) {
      scope.memory().release(reservedBytes);
      reservedBytes = 0;
    }
    if (workspace != null) {
      workspaces.release(workspace);
      workspace = null;
    }
  }
}
