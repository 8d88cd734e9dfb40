package io.whence.service.lookup;

import io.smallrye.mutiny.Uni;
import io.whence.log.LogSnapshot;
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
import io.whence.service.request.TimePoints;
import io.whence.source.PartitionReads;
import io.whence.v1.PartitionError;
import io.whence.v1.PositionKind;
import io.whence.v1.ResolveWindowRequest;
import io.whence.v1.ResolveWindowResponse;
import io.whence.v1.WindowAnswer;
import io.whence.v1.WindowQuery;
import io.whence.v1.WindowQueryResult;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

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
    Call call = new Call(scope, reads, isolation);
    call.requireWithinLimit(request.getQueriesList());
    return reads
        .confirm(() -> call.partitions(request.getQueriesList()), scope.brokerWait())
        .replaceWith(() -> call.response(request.getQueriesList(), windows));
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

  private final class Call {
    private final CallScope scope;
    private final PartitionReads logs;
    private final IsolationLevel isolation;
    private final AnswerTally tally = new AnswerTally();
    private final PartitionBudget budget;

    Call(CallScope scope, PartitionReads logs, IsolationLevel isolation) {
      this.scope = scope;
      this.logs = logs;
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

    /** Lists every partition, because the next record appended could fall within the window. */
    Set<TopicPartition> partitions(List<WindowQuery> queries) {
      Set<TopicPartition> partitions = new LinkedHashSet<>();
      for (WindowQuery query : queries) {
        partitions.addAll(logs.topic(query.getTopic()).select(query.getPartitionsList()));
      }
      return partitions;
    }

    ResolveWindowResponse response(List<WindowQuery> queries, List<TimeWindow> windows) {
      ResolveWindowResponse.Builder response =
          ResolveWindowResponse.newBuilder()
              .setSource(logs.source().name())
              .setServerTimeMs(scope.serverTimeMs());
      for (int i = 0; i < windows.size(); i++) {
        response.addResults(result(i, queries.get(i), windows.get(i)));
      }
      tally.report(scope, budget.taken());
      return response.build();
    }

    WindowQueryResult result(int index, WindowQuery query, TimeWindow window) {
      WindowQueryResult.Builder result =
          WindowQueryResult.newBuilder()
              .setQueryIndex(index)
              .setTopic(query.getTopic())
              .setFromMs(window.fromMs())
              .setToMs(window.toMs());
      try {
        addAnswers(query, window, result);
      } catch (WhenceException e) {
        result.setError(PartitionGuard.queryError(e));
        tally.failed(PositionKind.POSITION_KIND_UNSPECIFIED);
      }
      return result.build();
    }

    private void addAnswers(
        WindowQuery query, TimeWindow window, WindowQueryResult.Builder result) {
      PartitionReads.Topic topic = logs.topic(query.getTopic());
      topic
          .check(
              query.getPartitionsCount(),
              query.hasExpectPartitionCount(),
              query.getExpectPartitionCount())
          .ifPresent(result::setPartitionCount);
      for (TopicPartition partition : topic.select(query.getPartitionsList())) {
        WindowAnswer answer = answer(partition, window);
        tally.count(
            PositionKind.POSITION_KIND_UNSPECIFIED, answer.getOutcome(), answer.getOrigin());
        result.addAnswers(answer);
      }
    }

    private WindowAnswer answer(TopicPartition partition, TimeWindow window) {
      scope.cancellation().check();
      return PartitionGuard.answer(
          scope,
          partition.topic(),
          partition.partition(),
          () -> found(partition, window),
          (PartitionError error) -> WindowAnswers.failed(partition.partition(), error));
    }

    private WindowAnswer found(TopicPartition partition, TimeWindow window) {
      LogSnapshot log = logs.confirmedSnapshot(partition);
      return WindowAnswers.answer(
          partition.partition(),
          resolver.resolveWindow(log, window, isolation, scope.cancellation()),
          logs.source().stalenessMs(partition));
    }
  }
}
