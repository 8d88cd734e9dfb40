package io.whence.service.lookup;

import io.smallrye.mutiny.Uni;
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
import io.whence.service.request.Target;
import io.whence.source.LogViews;
import io.whence.source.PartitionReads;
import io.whence.v1.PartitionError;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.StreamResolveTimestampRequest;
import io.whence.v1.TimestampAnswer;
import io.whence.v1.TimestampQuery;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * One ResolveTimestamp request. It walks the partitions in request order and encodes each result
 * without allocating; {@link #resolvePartition} is the core. It can pause before any partition and
 * resume on another thread. After a broker round trip it restarts with new snapshots. Thread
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
  private OptionalLong streamTag = OptionalLong.empty();
  private TimestampQueries queries;
  private @Nullable PartitionReads reads;
  private @Nullable Workspace workspace;
  private boolean mayUseLargeBuffers;
  private boolean onWorker;
  private long sourceStalenessMs;
  private int nextQuery;
  private @Nullable Cursor cursor;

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
    while (cursor != null || nextQuery < request.getQueriesCount()) {
      Step step = resolveQuery(slice);
      if (step != Step.DONE) {
        return step;
      }
    }
    return Step.DONE;
  }

  @Override
  public Uni<Void> finish() {
    scope.cancellation().check();
    onWorker = true;
    mayUseLargeBuffers = true;
    Uni<Void> roundTrip;
    // A worker reads files itself, so it stops only for a log end that needs confirmation.
    if (advance(TimeSlice.unlimited()) == Step.NEEDS_IO) {
      roundTrip = reads().confirm(() -> queries.partitionsToConfirm(reads()), scope.brokerWait());
    } else if (fallback != null && !fallback.isResolved()) {
      roundTrip = fallback.resolveAll(queries.lookups(reads()));
    } else {
      return Uni.createFrom().voidItem();
    }
    return roundTrip.invoke(this::beginResponse).chain(this::finish);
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
    cursor = null;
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
    beginResponse();
    return true;
  }

  private boolean mustQueue(int size) {
    boolean queue = size > LARGE && !mayUseLargeBuffers;
    mayUseLargeBuffers |= queue;
    return queue;
  }

  private void beginResponse() {
    cursor = null;
    nextQuery = 0;
    space().tally().clear();
    // After the fallback, a newer snapshot could lack offsets that the previous pass found locally.
    if (fallback == null) {
      space().clear();
      reads().useTable(space().snapshots(), queries.partitionCount());
    }
    sourceStalenessMs = reads().source().stalenessMs();
    space().encoder().begin(reads().source().name(), scope.serverTimeMs());
  }

  private Step resolveQuery(TimeSlice slice) {
    Cursor at = cursor;
    if (at == null) {
      if (scope.shouldYield(slice)) {
        return Step.YIELD;
      }
      at = beginQuery(nextQuery++);
      cursor = at;
    }
    for (; at.next < at.count; at.next++) {
      if (scope.shouldYield(slice)) {
        return Step.YIELD;
      }
      if (at.next % LookAhead.MAX_LOGS == 0) {
        prefetch(at);
      }
      if (!resolvePartition(at, slice)) {
        return Step.NEEDS_IO;
      }
    }
    space().encoder().endResult();
    cursor = null;
    return Step.DONE;
  }

  private Cursor beginQuery(int index) {
    TimestampQuery query = request.getQueries(index);
    Target target = queries.target(index);
    PartitionReads.Topic topic = reads().topic(query.getTopic());
    space().encoder().beginResult(index, query.getTopic(), target);
    int listed = query.getPartitionsCount();
    try {
      topic
          .check(listed, query.hasExpectPartitionCount(), query.getExpectPartitionCount())
          .ifPresent(space().encoder()::partitionCount);
      return new Cursor(query, target, topic, topic.cost(listed));
    } catch (WhenceException e) {
      space().encoder().failedResult(PartitionGuard.queryError(e));
      space().tally().failed(target.kind());
      return new Cursor(query, target, topic, 0);
    }
  }

  /** Touches the indexes of the next partitions together, so that their cache misses overlap. */
  private void prefetch(Cursor at) {
    int end = Math.min(at.next + LookAhead.MAX_LOGS, at.count);
    if (end - at.next < 2) {
      return;
    }
    LookAhead ahead = space().lookAhead();
    for (int i = at.next; i < end; i++) {
      try {
        ahead.add(at.topic.snapshot(at.partition(i)));
      } catch (RuntimeException e) {
        // resolvePartition reports the failure.
      }
    }
    ahead.look(at.target.position(), isolation);
  }

  /**
   * Resolves from memory, then from the log, then from the broker. Returns false if it needs I/O
   * first.
   */
  private boolean resolvePartition(Cursor at, TimeSlice slice) {
    int partition = at.partition(at.next);
    Position position = at.target.position();
    PositionAnswer answer = space().answer();
    try {
      if (fallback != null && writeFromBroker(fallback, at, partition)) {
        return true;
      }
      LogSnapshot log = at.topic.snapshot(partition);
      if (!resolver.resolveFromMemory(log, position, isolation, answer)) {
        if (!onWorker) {
          return false;
        }
        scope.cancellation().check();
        answer.set(resolver.resolveFromLog(log, position, isolation, scope.cancellation()));
      }
      long stalenessMs = at.topic.stalenessMs(partition, sourceStalenessMs);
      if (!reads().isFresh(at.topic, partition, position, answer.outcome(), stalenessMs)) {
        return false;
      }
      write(at, partition, answer, stalenessMs);
    } catch (RuntimeException e) {
      if (!reads().canFallBack(e) || (fallback != null && fallback.isResolved())) {
        writeError(at, partition, e);
        slice.checkNext();
      } else if (reads().hasConfirmed()) {
        deferToBroker(at, partition);
      } else {
        return false;
      }
    }
    return true;
  }

  /** Writes nothing; {@link #finish} repeats the pass once the brokers have responded. */
  private void deferToBroker(Cursor at, int partition) {
    if (fallback == null) {
      fallback =
          new BrokerFallback(
              new LogViews(reads(), scanLimits, scope.brokerWait()),
              isolation,
              scope.serverTimeMs());
    }
    fallback.add(new TopicPartition(at.query.getTopic(), partition));
  }

  private boolean writeFromBroker(BrokerFallback results, Cursor at, int partition) {
    TimestampAnswer answer =
        results.result(
            new BrokerFallback.Lookup(
                new TopicPartition(at.query.getTopic(), partition), at.target));
    if (answer != null) {
      space().encoder().answer(answer);
      space().tally().count(at.target.kind(), answer.getOutcome(), answer.getOrigin());
    }
    return answer != null;
  }

  private void write(Cursor at, int partition, PositionAnswer answer, long stalenessMs) {
    space().encoder().answer(partition, at.target, answer, stalenessMs);
    space()
        .tally()
        .count(at.target.kind(), Protos.outcome(answer.outcome()), Protos.origin(answer.origin()));
  }

  /** Fails one partition. Only an expired deadline fails the whole call. */
  private void writeError(Cursor at, int partition, RuntimeException failure) {
    if (failure instanceof WhenceException known
        && known.reason() == ErrorReason.DEADLINE_EXCEEDED) {
      throw failure;
    }
    PartitionError error = PartitionGuard.error(scope, at.query.getTopic(), partition, failure);
    space().encoder().failedAnswer(partition, error);
    space().tally().failed(at.target.kind());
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

  /** The position within the current query. */
  private static final class Cursor {
    private final TimestampQuery query;
    private final Target target;
    private final PartitionReads.Topic topic;
    private final int count;
    private int next;

    Cursor(TimestampQuery query, Target target, PartitionReads.Topic topic, int count) {
      this.query = query;
      this.target = target;
      this.topic = topic;
      this.count = count;
    }

    int partition(int index) {
      return query.getPartitionsCount() == 0 ? index : query.getPartitions(index);
    }
  }
}
