package io.whence.service.lookup;

import io.smallrye.mutiny.Uni;
import io.whence.log.LogSnapshot;
import io.whence.model.IsolationLevel;
import io.whence.model.LogBounds;
import io.whence.model.OffsetResolution;
import io.whence.model.Origin;
import io.whence.model.RecordStamp;
import io.whence.model.TopicPartition;
import io.whence.resolve.PartitionResolver;
import io.whence.service.call.CallLimits;
import io.whence.service.call.CallScope;
import io.whence.service.request.BadRequests;
import io.whence.service.request.FieldPath;
import io.whence.service.request.PartitionBudget;
import io.whence.service.request.PartitionGuard;
import io.whence.service.request.Protos;
import io.whence.service.request.QueryChecks;
import io.whence.service.request.ResultTally;
import io.whence.service.request.ScanProtos;
import io.whence.service.routing.PeerReplicas;
import io.whence.source.LogViews;
import io.whence.source.PartitionReads;
import io.whence.v1.OffsetAnswer;
import io.whence.v1.OffsetQuery;
import io.whence.v1.OffsetQueryResult;
import io.whence.v1.Outcome;
import io.whence.v1.PartitionError;
import io.whence.v1.PositionKind;
import io.whence.v1.ResolveOffsetRequest;
import io.whence.v1.ResolveOffsetResponse;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** Handles ResolveOffset. Thread safety: thread-safe. */
public final class OffsetHandler {
  private final PartitionResolver resolver;

  public OffsetHandler(PartitionResolver resolver) {
    this.resolver = resolver;
  }

  public Uni<ResolveOffsetResponse> handle(ResolveOffsetRequest request, CallScope scope) {
    check(request, scope.limits());
    IsolationLevel isolation =
        Protos.isolation(request.getIsolationLevel(), request.getIsolationLevelValue());
    PartitionReads reads =
        new PartitionReads(
            scope.source(request.getSource()),
            request.getLocalOnly(),
            PartitionReads.ANY_STALENESS);
    Call call =
        new Call(
            scope,
            PeerReplicas.views(scope, reads, ScanProtos.exactLimits(request.getScan())),
            isolation);
    return reads
        .confirm(() -> call.partitionsToConfirm(request.getQueriesList()), scope.brokerWait())
        .chain(() -> call.respond(request.getQueriesList()));
  }

  private static void check(ResolveOffsetRequest request, CallLimits limits) {
    QueryChecks.requireSome(request.getQueriesList(), "queries");
    PartitionBudget partitions = new PartitionBudget(limits.partitions(), "partitions");
    PartitionBudget offsets = new PartitionBudget(limits.offsets(), "offsets");
    for (int i = 0; i < request.getQueriesCount(); i++) {
      OffsetQuery query = request.getQueries(i);
      FieldPath field = FieldPath.of("queries", i);
      QueryChecks.requireTopic(query.getTopic(), field);
      QueryChecks.requirePartition(query.getPartition(), field.child("partition"));
      if (query.getOffsetsCount() == 0) {
        throw BadRequests.missing(field.child("offsets"), "specify at least one");
      }
      for (int j = 0; j < query.getOffsetsCount(); j++) {
        QueryChecks.requireOffset(query.getOffsets(j), field.child("offsets", j));
      }
      partitions.take(1, field);
      offsets.take(query.getOffsetsCount(), field.child("offsets"));
    }
  }

  private record Lookup(TopicPartition partition, long offset) {}

  private record Results(
      Function<TopicPartition, LogBounds> bounds, Function<Lookup, OffsetAnswer> answers) {}

  private final class Call {
    private final CallScope scope;
    private final PartitionReads logs;
    private final LogViews views;
    private final IsolationLevel isolation;
    private final ResultTally tally = new ResultTally();

    Call(CallScope scope, LogViews views, IsolationLevel isolation) {
      this.scope = scope;
      this.views = views;
      this.logs = views.reads();
      this.isolation = isolation;
    }

    /** The leader may already have offsets at or after the local log end. */
    Set<TopicPartition> partitionsToConfirm(List<OffsetQuery> queries) {
      Set<TopicPartition> due = new LinkedHashSet<>();
      for (OffsetQuery query : queries) {
        try {
          LogSnapshot log = logs.snapshot(partition(query));
          if (query.getOffsetsList().stream().anyMatch(o -> needsEnd(log, o))) {
            due.add(partition(query));
          }
        } catch (RuntimeException e) {
          scope.cancellation().check();
          // Another offset may still depend on the log end. The query's result reports any error.
          due.add(partition(query));
        }
      }
      return due;
    }

    Uni<ResolveOffsetResponse> respond(List<OffsetQuery> queries) {
      List<Lookup> lookups =
          queries.stream()
              .flatMap(
                  query ->
                      query.getOffsetsList().stream()
                          .map(offset -> new Lookup(partition(query), offset)))
              .toList();
      // The offsets come first, because a peer returns the bounds with them.
      return views
          .resolveAll(lookups, this::resolve)
          .chain(
              answers ->
                  views
                      .resolveAll(
                          queries.stream().map(Call::partition).toList(),
                          partition -> views.view(partition, isolation).bounds())
                      .map(bounds -> new Results(bounds, answers)))
          .invoke(views::requestIndexes)
          .map(results -> response(queries, results));
    }

    private ResolveOffsetResponse response(List<OffsetQuery> queries, Results results) {
      ResolveOffsetResponse.Builder response =
          ResolveOffsetResponse.newBuilder()
              .setSource(logs.source().name())
              .setServerTimeMs(scope.serverTimeMs());
      for (int i = 0; i < queries.size(); i++) {
        response.addResults(result(i, queries.get(i), results));
      }
      tally.report(scope, queries.size());
      return response.build();
    }

    private boolean needsEnd(LogSnapshot log, long offset) {
      return logs.needsConfirmation(
          resolver.resolveOffset(log, offset, isolation, scope.cancellation()));
    }

    OffsetQueryResult result(int index, OffsetQuery query, Results results) {
      return PartitionGuard.answer(
          scope,
          query.getTopic(),
          query.getPartition(),
          () -> answers(index, query, results),
          error -> {
            tally.failed(PositionKind.POSITION_KIND_UNSPECIFIED);
            return start(index, query).setError(error).build();
          });
    }

    private OffsetQueryResult answers(int index, OffsetQuery query, Results results) {
      OffsetQueryResult.Builder result =
          start(index, query).setBounds(Protos.bounds(results.bounds().apply(partition(query))));
      for (long offset : query.getOffsetsList()) {
        OffsetAnswer answer = answer(results, query, offset);
        tally.count(
            PositionKind.POSITION_KIND_UNSPECIFIED, answer.getOutcome(), answer.getOrigin());
        result.addAnswers(answer);
      }
      return result.build();
    }

    private OffsetAnswer answer(Results results, OffsetQuery query, long offset) {
      return PartitionGuard.answer(
          scope,
          query.getTopic(),
          query.getPartition(),
          () -> results.answers().apply(new Lookup(partition(query), offset)),
          (PartitionError error) ->
              OffsetAnswer.newBuilder()
                  .setOffset(offset)
                  .setOutcome(Outcome.OUTCOME_FAILED)
                  .setError(error)
                  .build());
    }

    private OffsetAnswer resolve(Lookup lookup) {
      OffsetResolution resolution =
          views.view(lookup.partition(), isolation).offset(resolver, lookup.offset());
      if (resolution.origin() != Origin.PEER) {
        logs.requireFresh(lookup.partition(), resolution);
      }
      return found(lookup.offset(), resolution)
          .setStalenessMs(views.stalenessMs(lookup.partition(), isolation))
          .build();
    }

    private static TopicPartition partition(OffsetQuery query) {
      return new TopicPartition(query.getTopic(), query.getPartition());
    }

    private OffsetAnswer.Builder found(long offset, OffsetResolution resolution) {
      OffsetAnswer.Builder answer =
          OffsetAnswer.newBuilder()
              .setOffset(offset)
              .setOutcome(Protos.outcome(resolution.outcome()))
              .setExact(resolution.exact())
              .setStartCut(resolution.startCut())
              .setOrigin(Protos.origin(resolution.origin()));
      RecordStamp record = resolution.record();
      if (record != null) {
        answer
            .setRecord(Protos.record(record))
            .setFutureTimestamp(record.timestampMs() > scope.serverTimeMs());
      }
      return answer;
    }

    private static OffsetQueryResult.Builder start(int index, OffsetQuery query) {
      return OffsetQueryResult.newBuilder()
          .setQueryIndex(index)
          .setTopic(query.getTopic())
          .setPartition(query.getPartition());
    }
  }
}
