package io.whence.service.lookup;

import io.smallrye.mutiny.Uni;
import io.whence.log.LogSnapshot;
import io.whence.lookup.FreshnessRule;
import io.whence.lookup.LookupResults;
import io.whence.lookup.PartitionAccess;
import io.whence.lookup.PartitionLookups;
import io.whence.lookup.ReadAhead;
import io.whence.lookup.Search;
import io.whence.lookup.TopicReads;
import io.whence.model.IsolationLevel;
import io.whence.model.TimeWindow;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.model.WindowResolution;
import io.whence.remote.Bounded;
import io.whence.resolve.CombinedView;
import io.whence.resolve.LogResolver;
import io.whence.resolve.LogView;
import io.whence.resolve.PartitionResolver;
import io.whence.resolve.WindowBatch;
import io.whence.service.call.CallScope;
import io.whence.service.encoding.EncodedMessage;
import io.whence.service.request.EventTimeFields;
import io.whence.service.request.FieldPath;
import io.whence.service.request.PartitionBudget;
import io.whence.service.request.PartitionGuard;
import io.whence.service.request.Protos;
import io.whence.service.request.ResultTally;
import io.whence.v1.PartitionError;
import io.whence.v1.PositionKind;
import io.whence.v1.WindowQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Executes one ResolveWindow request, which maps time windows to offset ranges. Each result is
 * wrapped in {@link Bounded}, because it may be inexact if a scan of the broker's log stops early.
 * Not thread-safe.
 */
final class WindowLookup implements Search<WindowLookup.Key, WindowLookup.Result> {
  private final PartitionResolver resolver;
  private final CallScope scope;
  private final PartitionLookups lookups;
  private final IsolationLevel isolation;
  private final WindowBatch batch = new WindowBatch();
  private final ResultTally tally = new ResultTally();
  private final List<Query> queries = new ArrayList<>();
  private final List<Key> keys = new ArrayList<>();
  private final ReadAhead<Key, Result> readAhead;

  /** Identifies the lookup of one time window in one partition. */
  record Key(TopicPartition partition, TimeWindow window) {}

  /**
   * A window and what it omits.
   *
   * @param untimedCount the number of the partition's records that match no window
   * @param isHeldBack whether an open transaction may hold back records of the window
   */
  record Result(Bounded<WindowResolution> window, long untimedCount, boolean isHeldBack) {}

  /**
   * A validated query.
   *
   * @param endKeyIndex the exclusive end index of this query's entries in the {@code keys} list
   * @param error set if the whole query failed, in which case it has no keys
   */
  private record Query(
      String topic,
      TimeWindow window,
      OptionalInt partitionCount,
      int endKeyIndex,
      @Nullable PartitionError error) {}

  WindowLookup(
      PartitionResolver resolver,
      CallScope scope,
      PartitionLookups lookups,
      IsolationLevel isolation) {
    this.resolver = resolver;
    this.scope = scope;
    this.lookups = lookups;
    this.isolation = isolation;
    this.readAhead =
        new ReadAhead<>(scope.concurrentReads(), keys, this::viewIfOnDisk, this::searchReplica);
  }

  /**
   * Resolves the windows. Waits for every replica to reach its leader's log end, because a record
   * that has not been replicated yet could fall within a window.
   */
  Uni<EncodedMessage> run(List<WindowQuery> requests, List<TimeWindow> windows) {
    PartitionBudget budget = PartitionBudget.forResults(scope);
    for (int i = 0; i < requests.size(); i++) {
      WindowQuery request = requests.get(i);
      int count =
          lookups.topic(request.getTopic()).queriedPartitionCount(request.getPartitionsCount());
      budget.add(count, FieldPath.of("queries", i));
    }
    for (int i = 0; i < requests.size(); i++) {
      queries.add(addKeys(requests.get(i), windows.get(i)));
    }
    return lookups
        .run(keys, Key::partition, FreshnessRule.always(), this)
        .map(results -> response(results, budget.total()));
  }

  private Query addKeys(WindowQuery request, TimeWindow window) {
    String name = request.getTopic();
    TopicReads topic = lookups.topic(name);
    int requestedPartitionCount = request.getPartitionsCount();
    try {
      OptionalInt partitionCount =
          topic.validateQuery(
              requestedPartitionCount,
              request.hasExpectPartitionCount(),
              request.getExpectPartitionCount());
      for (int i = 0; i < topic.queriedPartitionCount(requestedPartitionCount); i++) {
        keys.add(
            new Key(
                new TopicPartition(
                    name, requestedPartitionCount == 0 ? i : request.getPartitions(i)),
                window));
      }
      return new Query(name, window, partitionCount, keys.size(), null);
    } catch (WhenceException e) {
      return new Query(
          name, window, OptionalInt.empty(), keys.size(), PartitionGuard.queryError(e));
    }
  }

  @Override
  public Result search(Key key, PartitionAccess partition) {
    LogView uncommitted = partition.view(IsolationLevel.READ_UNCOMMITTED);
    Result result = readAhead.find(key, uncommitted);
    return result == null ? search(key, uncommitted, partition::view) : result;
  }

  /** Returns null unless the search needs files, and the replica has every unstable record. */
  private @Nullable LogView viewIfOnDisk(Key key) {
    LogView view = lookups.localView(key.partition());
    LogSnapshot log = view == null ? null : view.snapshot().orElseThrow();
    return log == null
            || log.endOffset(isolation) < log.firstOffset()
            || LogResolver.isInMemory(log, key.window(), isolation)
        ? null
        : view;
  }

  /** Runs on any thread. */
  private Result searchReplica(Key key, LogView view) {
    LogSnapshot log = view.snapshot().orElseThrow();
    return search(
        key,
        new CombinedView(log, null, IsolationLevel.READ_UNCOMMITTED, scope.cancellation()),
        () -> view);
  }

  private Result search(Key key, LogView uncommitted, Supplier<LogView> committed) {
    if (isolation == IsolationLevel.READ_UNCOMMITTED) {
      return new Result(
          uncommitted.resolveWindow(resolver, key.window()), uncommitted.untimedCount(), false);
    }
    // A negative timestamp matches no window.
    TimeWindow times =
        new TimeWindow(Math.max(0, key.window().fromMs()), Math.max(0, key.window().toMs()));
    uncommitted.prepareRecordCheck(times);
    LogView log = committed.get();
    Bounded<WindowResolution> window = log.resolveWindow(resolver, key.window());
    long stableEnd = window.value().bounds().endOffset();
    boolean isHeldBack = stableEnd < uncommitted.bounds().endOffset();
    try {
      isHeldBack = isHeldBack && uncommitted.mayHaveRecordIn(times, stableEnd);
    } catch (WhenceException e) {
      // The committed result is valid even if the later records are unreadable.
      scope.cancellation().check();
    }
    return new Result(window, log.untimedCount(), isHeldBack);
  }

  /** Returns null if the check for held-back records needs more than the in-memory index. */
  private @Nullable Result inMemoryResult(
      WindowResolution found, TimeWindow window, LogSnapshot log) {
    boolean isHeldBack = false;
    long stableEnd = log.endOffset(isolation);
    if (stableEnd < log.highWatermark() && !batch.endsBefore(log, window, stableEnd)) {
      IsolationLevel all = IsolationLevel.READ_UNCOMMITTED;
      if (!LogResolver.isInMemory(log, window, all)) {
        return null;
      }
      var range = resolver.resolveWindow(log, window, all, scope.cancellation()).range();
      isHeldBack = range != null && range.endOffset() > stableEnd;
    }
    return new Result(new Bounded<>(found, null), log.untimedCount(), isHeldBack);
  }

  @Override
  public boolean supportsInMemorySearch() {
    return true;
  }

  @Override
  public @Nullable Result searchInMemory(Key key, LogSnapshot log) {
    return LogResolver.isInMemory(log, key.window(), isolation)
        ? inMemoryResult(
            resolver.resolveWindow(log, key.window(), isolation, scope.cancellation()),
            key.window(),
            log)
        : null;
  }

  @Override
  public void searchBatchInMemory(
      List<Key> batchKeys, @Nullable LogSnapshot[] logs, List<@Nullable Result> results) {
    for (int start = 0, end = 0; start < batchKeys.size(); start = end) {
      TimeWindow window = batchKeys.get(start).window();
      for (; end < batchKeys.size() && batchKeys.get(end).window().equals(window); end++) {
        batch.set(end - start, logs[end]);
      }
      @Nullable WindowResolution[] resolved = batch.resolve(end - start, window, isolation);
      for (int i = 0; i < resolved.length; i++) {
        WindowResolution result = resolved[i];
        LogSnapshot log = logs[start + i];
        results.set(
            start + i, result == null || log == null ? null : inMemoryResult(result, window, log));
      }
    }
  }

  private EncodedMessage response(LookupResults<Key, Result> results, int resultCount) {
    WindowEncoder encoder =
        new WindowEncoder(lookups.reads().source().name(), scope.serverTimeMs(), resultCount);
    int keyIndex = 0;
    for (int index = 0; index < queries.size(); index++) {
      Query query = queries.get(index);
      encoder.beginResult(index, query.topic(), query.window(), query.partitionCount());
      for (; keyIndex < query.endKeyIndex(); keyIndex++) {
        write(encoder, results, keyIndex);
      }
      PartitionError error = query.error();
      if (error != null) {
        encoder.writeQueryError(error);
        tally.countFailure(PositionKind.POSITION_KIND_UNSPECIFIED);
      } else {
        encoder.writePartitionListAge(lookups.topic(query.topic()).partitionListAgeMs());
      }
      encoder.endResult();
    }
    tally.report(scope, resultCount);
    encoder.writeEventTimeFields(
        EventTimeFields.of(lookups.reads().source(), queries.stream().map(Query::topic)));
    return encoder.response();
  }

  private void write(WindowEncoder encoder, LookupResults<Key, Result> results, int index) {
    TopicPartition partition = keys.get(index).partition();
    PositionKind noPositionKind = PositionKind.POSITION_KIND_UNSPECIFIED;
    try {
      Result result = results.at(index);
      encoder.writeAnswer(
          partition.partition(),
          result,
          results.stalenessMs(index),
          results.compactionCheckAgeMs(index));
      WindowResolution window = result.window().value();
      tally.count(noPositionKind, Protos.outcome(window.outcome()), Protos.origin(window.origin()));
    } catch (RuntimeException e) {
      encoder.writePartitionError(
          partition.partition(),
          PartitionGuard.errorUnlessDeadlineExceeded(
              scope, partition.topic(), partition.partition(), e));
      tally.countFailure(noPositionKind);
    }
  }
}
