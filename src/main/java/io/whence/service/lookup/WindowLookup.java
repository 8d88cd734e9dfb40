package io.whence.service.lookup;

import io.smallrye.mutiny.Uni;
import io.whence.log.LogSnapshot;
import io.whence.model.IsolationLevel;
import io.whence.model.TimeWindow;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.model.WindowResolution;
import io.whence.resolve.LogResolver;
import io.whence.resolve.PartitionResolver;
import io.whence.service.call.CallScope;
import io.whence.service.encoding.EncodedMessage;
import io.whence.service.request.FieldPath;
import io.whence.service.request.PartitionBudget;
import io.whence.service.request.PartitionGuard;
import io.whence.service.request.Protos;
import io.whence.service.request.ResultTally;
import io.whence.source.LogViews;
import io.whence.source.PartitionReads;
import io.whence.source.SnapshotTable;
import io.whence.source.TopicReads;
import io.whence.v1.PartitionError;
import io.whence.v1.PositionKind;
import io.whence.v1.WindowAnswer;
import io.whence.v1.WindowQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One ResolveWindow request. It resolves windows that are in memory directly, while the log ends
 * are being confirmed. All others go through {@link LogViews} afterwards. Thread safety: one thread
 * at a time.
 */
final class WindowLookup {

  private final PartitionResolver resolver;
  private final CallScope scope;
  private final LogViews views;
  private final PartitionReads reads;
  private final IsolationLevel isolation;
  private final ResultTally tally = new ResultTally();
  private final List<Query> queries = new ArrayList<>();
  private int rows;

  private record Lookup(TopicPartition partition, TimeWindow window) {}

  /** A query and, by index, the results that needed no view. */
  private static final class Query {
    private final WindowQuery request;
    private final TimeWindow window;
    private final TopicReads topic;
    private OptionalInt partitionCount = OptionalInt.empty();
    private @Nullable PartitionError error;
    private @Nullable WindowResolution[] results = new WindowResolution[0];

    Query(WindowQuery request, TimeWindow window, TopicReads topic) {
      this.request = request;
      this.window = window;
      this.topic = topic;
      int listed = request.getPartitionsCount();
      try {
        partitionCount =
            topic.check(
                listed, request.hasExpectPartitionCount(), request.getExpectPartitionCount());
        results = new WindowResolution[topic.cost(listed)];
      } catch (WhenceException e) {
        error = PartitionGuard.queryError(e);
      }
    }

    int partition(int index) {
      return request.getPartitionsCount() == 0 ? index : request.getPartitions(index);
    }

    Lookup lookup(int index) {
      return new Lookup(new TopicPartition(request.getTopic(), partition(index)), window);
    }
  }

  WindowLookup(
      PartitionResolver resolver, CallScope scope, LogViews views, IsolationLevel isolation) {
    this.resolver = resolver;
    this.scope = scope;
    this.views = views;
    this.reads = views.reads();
    this.isolation = isolation;
  }

  Uni<EncodedMessage> run(List<WindowQuery> requests, List<TimeWindow> windows) {
    PartitionBudget budget = new PartitionBudget(scope.limits().partitions(), "partitions");
    for (int i = 0; i < requests.size(); i++) {
      WindowQuery request = requests.get(i);
      int count = reads.topic(request.getTopic()).cost(request.getPartitionsCount());
      budget.take(count, FieldPath.of("queries", i));
    }
    rows = budget.taken();
    reads.useTable(new SnapshotTable(), rows);
    for (int i = 0; i < requests.size(); i++) {
      queries.add(
          new Query(requests.get(i), windows.get(i), reads.topic(requests.get(i).getTopic())));
    }
    return confirm()
        .chain(() -> views.resolveAll(resolveInMemory(), this::resolveInView))
        .invoke(views::requestIndexes)
        .map(this::response);
  }

  /** Confirms every partition, because the next record appended could fall within the window. */
  private Uni<Void> confirm() {
    if (!reads.usesBrokers()) {
      return Uni.createFrom().voidItem();
    }
    for (Query query : queries) {
      for (int i = 0; i < query.results.length; i++) {
        query.topic.defer(query.partition(i));
      }
    }
    var confirmation = reads.confirmDeferred(scope.brokerWait());
    for (Query query : queries) {
      for (int i = 0; i < query.results.length; i++) {
        query.results[i] = inMemory(query, i);
      }
    }
    return Uni.createFrom()
        .completionStage(confirmation)
        .invoke(reads::applyConfirmation)
        .replaceWithVoid();
  }

  /** Replaces missing and outdated results, and returns the lookups that need a view. */
  private List<Lookup> resolveInMemory() {
    List<Lookup> rest = new ArrayList<>();
    for (Query query : queries) {
      for (int i = 0; i < query.results.length; i++) {
        if (query.results[i] == null || query.topic.isOutdated(query.partition(i))) {
          query.results[i] = inMemory(query, i);
        }
        if (query.results[i] == null) {
          rest.add(query.lookup(i));
        }
      }
    }
    return rest;
  }

  private @Nullable WindowResolution inMemory(Query query, int index) {
    int partition = query.partition(index);
    if (partition >= query.topic.count() || !query.topic.isLocal(partition)) {
      return null;
    }
    try {
      LogSnapshot log = views.localSnapshot(query.topic, partition);
      return log != null && LogResolver.isInMemory(log, query.window, isolation)
          ? resolver.resolveWindow(log, query.window, isolation, scope.cancellation())
          : null;
    } catch (RuntimeException e) {
      scope.cancellation().check();
      return null; // The view falls back to the brokers or reports the failure.
    }
  }

  private WindowAnswer resolveInView(Lookup lookup) {
    TopicPartition partition = lookup.partition();
    return WindowProtos.answer(
        partition.partition(),
        views.confirmed(partition, isolation).window(resolver, lookup.window()),
        views.stalenessMs(partition, isolation));
  }

  private EncodedMessage response(Function<Lookup, WindowAnswer> fromViews) {
    WindowEncoder encoder = new WindowEncoder(reads.source().name(), scope.serverTimeMs(), rows);
    for (int index = 0; index < queries.size(); index++) {
      Query query = queries.get(index);
      encoder.beginResult(index, query.request.getTopic(), query.window, query.partitionCount);
      for (int i = 0; i < query.results.length; i++) {
        write(encoder, query, i, fromViews);
      }
      if (query.error != null) {
        encoder.failedResult(query.error);
        tally.failed(PositionKind.POSITION_KIND_UNSPECIFIED);
      }
      encoder.endResult();
    }
    tally.report(scope, rows);
    return encoder.response();
  }

  private void write(
      WindowEncoder encoder, Query query, int index, Function<Lookup, WindowAnswer> fromViews) {
    int partition = query.partition(index);
    WindowResolution result = query.results[index];
    PositionKind none = PositionKind.POSITION_KIND_UNSPECIFIED;
    if (result != null) {
      encoder.answer(partition, result, query.topic.stalenessMs(partition));
      tally.count(none, Protos.outcome(result.outcome()), Protos.origin(result.origin()));
      return;
    }
    WindowAnswer answer =
        PartitionGuard.answer(
            scope,
            query.request.getTopic(),
            partition,
            () -> fromViews.apply(query.lookup(index)),
            error -> WindowProtos.failed(partition, error));
    encoder.answer(answer);
    tally.count(none, answer.getOutcome(), answer.getOrigin());
  }
}
