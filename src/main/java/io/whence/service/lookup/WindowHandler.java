package io.whence.service.lookup;

import io.smallrye.mutiny.Uni;
import io.whence.model.IsolationLevel;
import io.whence.model.TimeWindow;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.resolve.PartitionResolver;
import io.whence.service.call.CallScope;
import io.whence.service.request.AnswerTally;
import io.whence.service.request.BadRequests;
import io.whence.service.request.FieldPath;
import io.whence.service.request.PartitionBudget;
import io.whence.service.request.PartitionGuard;
import io.whence.service.request.Protos;
import io.whence.service.request.QueryChecks;
import io.whence.service.request.Rounding;
import io.whence.service.request.ScanProtos;
import io.whence.service.request.TimePoints;
import io.whence.service.routing.PeerReplicas;
import io.whence.source.LogViews;
import io.whence.source.PartitionReads;
import io.whence.source.SnapshotTable;
import io.whence.v1.PartitionError;
import io.whence.v1.PositionKind;
import io.whence.v1.ResolveWindowRequest;
import io.whence.v1.ResolveWindowResponse;
import io.whence.v1.WindowAnswer;
import io.whence.v1.WindowQuery;
import io.whence.v1.WindowQueryResult;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Handles ResolveWindow. Thread safety: thread-safe. */
public final class WindowHandler {
  private final PartitionResolver resolver;

  public WindowHandler(PartitionResolver resolver) {
    this.resolver = resolver;
  }

  public Uni<ResolveWindowResponse> handle(ResolveWindowRequest request, CallScope scope) {
    QueryChecks.requireSome(request.getQueriesList(), "queries");
    IsolationLevel isolation =
        Protos.isolation(request.getIsolationLevel(), request.getIsolationLevelValue());
    List<TimeWindow> windows = windows(request, scope.serverTimeMs());
    PartitionReads reads =
        new PartitionReads(
            scope.source(request.getSource()),
            request.getLocalOnly(),
            PartitionReads.ANY_STALENESS);
    Call call =
        new Call(
            scope,
            PeerReplicas.views(scope, reads, ScanProtos.limits(request.getScan())),
            isolation);
    call.requireWithinLimit(request.getQueriesList());
    List<Lookup> lookups = call.lookups(request.getQueriesList(), windows);
    reads.useTable(new SnapshotTable(), lookups.size());
    WindowPrefetch prefetch = new WindowPrefetch(reads, lookups, isolation);
    // Every partition is confirmed, because the next record appended could fall within the window.
    return reads
        .confirm(
            () -> lookups.stream().map(Lookup::partition).distinct().toList(), scope.brokerWait())
        .chain(() -> call.views.resolveAll(lookups, lookup -> call.resolve(lookup, prefetch)))
        .invoke(call.views::requestIndexes)
        .map(answers -> call.response(request.getQueriesList(), windows, answers));
  }

  private static List<TimeWindow> windows(ResolveWindowRequest request, long serverTimeMs) {
    TimePoints times = new TimePoints(serverTimeMs, request.getAllowUnusualTime());
    List<TimeWindow> windows = new ArrayList<>(request.getQueriesCount());
    for (int i = 0; i < request.getQueriesCount(); i++) {
      WindowQuery query = request.getQueries(i);
      FieldPath field = FieldPath.of("queries", i);
      QueryChecks.requireTopic(query.getTopic(), field);
      QueryChecks.requirePartitions(query.getPartitionsList(), field);
      windows.add(window(query, times, field));
    }
    return windows;
  }

  private static TimeWindow window(WindowQuery query, TimePoints times, FieldPath field) {
    long fromMs = times.epochMs(query.getFrom(), Rounding.UP, field.child("from"));
    long toMs = times.epochMs(query.getTo(), Rounding.UP, field.child("to"));
    if (toMs < fromMs) {
      throw BadRequests.invalid(
          field.child("to"),
          toMs,
          Instant.ofEpochMilli(toMs)
              + " is before the window start, "
              + Instant.ofEpochMilli(fromMs));
    }
    return new TimeWindow(fromMs, toMs);
  }

  record Lookup(TopicPartition partition, TimeWindow window) {}

  private final class Call {
    private final CallScope scope;
    private final PartitionReads logs;
    private final LogViews views;
    private final IsolationLevel isolation;
    private final AnswerTally tally = new AnswerTally();
    private final PartitionBudget budget;

    Call(CallScope scope, LogViews views, IsolationLevel isolation) {
      this.scope = scope;
      this.views = views;
      this.logs = views.reads();
      this.isolation = isolation;
      budget = new PartitionBudget(scope.limits().partitions(), "partitions");
    }

    /** Runs before any lookup, so that a rejected call is cheap. */
    void requireWithinLimit(List<WindowQuery> queries) {
      for (int i = 0; i < queries.size(); i++) {
        WindowQuery query = queries.get(i);
        int count = logs.topic(query.getTopic()).cost(query.getPartitionsCount());
        budget.take(count, FieldPath.of("queries", i));
      }
    }

    List<Lookup> lookups(List<WindowQuery> queries, List<TimeWindow> windows) {
      List<Lookup> lookups = new ArrayList<>();
      for (int i = 0; i < queries.size(); i++) {
        WindowQuery query = queries.get(i);
        for (TopicPartition partition :
            logs.topic(query.getTopic()).select(query.getPartitionsList())) {
          lookups.add(new Lookup(partition, windows.get(i)));
        }
      }
      return lookups;
    }

    ResolveWindowResponse response(
        List<WindowQuery> queries,
        List<TimeWindow> windows,
        Function<Lookup, WindowAnswer> answers) {
      ResolveWindowResponse.Builder response =
          ResolveWindowResponse.newBuilder()
              .setSource(logs.source().name())
              .setServerTimeMs(scope.serverTimeMs());
      for (int i = 0; i < windows.size(); i++) {
        response.addResults(result(i, queries.get(i), windows.get(i), answers));
      }
      tally.report(scope, budget.taken());
      return response.build();
    }

    WindowQueryResult result(
        int index, WindowQuery query, TimeWindow window, Function<Lookup, WindowAnswer> answers) {
      WindowQueryResult.Builder result =
          WindowQueryResult.newBuilder()
              .setQueryIndex(index)
              .setTopic(query.getTopic())
              .setFromMs(window.fromMs())
              .setToMs(window.toMs());
      try {
        addAnswers(query, partition -> answers.apply(new Lookup(partition, window)), result);
      } catch (WhenceException e) {
        result.setError(PartitionGuard.queryError(e));
        tally.failed(PositionKind.POSITION_KIND_UNSPECIFIED);
      }
      return result.build();
    }

    private void addAnswers(
        WindowQuery query,
        Function<TopicPartition, WindowAnswer> answers,
        WindowQueryResult.Builder result) {
      PartitionReads.Topic topic = logs.topic(query.getTopic());
      topic
          .check(
              query.getPartitionsCount(),
              query.hasExpectPartitionCount(),
              query.getExpectPartitionCount())
          .ifPresent(result::setPartitionCount);
      for (TopicPartition partition : topic.select(query.getPartitionsList())) {
        WindowAnswer answer = answer(partition, answers);
        tally.count(
            PositionKind.POSITION_KIND_UNSPECIFIED, answer.getOutcome(), answer.getOrigin());
        result.addAnswers(answer);
      }
    }

    private WindowAnswer answer(
        TopicPartition partition, Function<TopicPartition, WindowAnswer> answers) {
      return PartitionGuard.answer(
          scope,
          partition.topic(),
          partition.partition(),
          () -> answers.apply(partition),
          (PartitionError error) -> WindowAnswers.failed(partition.partition(), error));
    }

    WindowAnswer resolve(Lookup lookup, WindowPrefetch prefetch) {
      prefetch.advance();
      TopicPartition partition = lookup.partition();
      return WindowAnswers.answer(
          partition.partition(),
          views.confirmed(partition, isolation).window(resolver, lookup.window()),
          views.stalenessMs(partition, isolation));
    }
  }
}
