package io.whence.service.lookup;

import io.smallrye.mutiny.Uni;
import io.whence.log.LogSnapshot;
import io.whence.model.IsolationLevel;
import io.whence.model.OffsetResolution;
import io.whence.model.RecordStamp;
import io.whence.model.TopicPartition;
import io.whence.resolve.PartitionResolver;
import io.whence.service.call.CallLimits;
import io.whence.service.call.CallScope;
import io.whence.service.request.AnswerTally;
import io.whence.service.request.BadRequests;
import io.whence.service.request.FieldPath;
import io.whence.service.request.PartitionBudget;
import io.whence.service.request.PartitionGuard;
import io.whence.service.request.Protos;
import io.whence.service.request.QueryChecks;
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
    Call call = new Call(scope, reads, isolation);
    return reads
        .confirm(() -> call.partitionsToConfirm(request.getQueriesList()), scope.brokerWait())
        .replaceWith(() -> call.response(request.getQueriesList()));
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

  private final class Call {
    private final CallScope scope;
    private final PartitionReads logs;
    private final IsolationLevel isolation;
    private final AnswerTally tally = new AnswerTally();

    Call(CallScope scope, PartitionReads logs, IsolationLevel isolation) {
      this.scope = scope;
      this.logs = logs;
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
          // The query's result reports the error.
        }
      }
      return due;
    }

    ResolveOffsetResponse response(List<OffsetQuery> queries) {
      ResolveOffsetResponse.Builder response =
          ResolveOffsetResponse.newBuilder()
              .setSource(logs.source().name())
              .setServerTimeMs(scope.serverTimeMs());
      for (int i = 0; i < queries.size(); i++) {
        response.addResults(result(i, queries.get(i)));
      }
      tally.report(scope, queries.size());
      return response.build();
    }

    private boolean needsEnd(LogSnapshot log, long offset) {
      return logs.needsConfirmation(
          resolver.resolveOffset(log, offset, isolation, scope.cancellation()));
    }

    OffsetQueryResult result(int index, OffsetQuery query) {
      return PartitionGuard.answer(
          scope,
          query.getTopic(),
          query.getPartition(),
          () -> resolve(index, query),
          error -> {
            tally.failed(PositionKind.POSITION_KIND_UNSPECIFIED);
            return start(index, query).setError(error).build();
          });
    }

    private OffsetQueryResult resolve(int index, OffsetQuery query) {
      LogSnapshot log = logs.snapshot(partition(query));
      OffsetQueryResult.Builder result =
          start(index, query).setBounds(Protos.bounds(log.bounds(isolation)));
      for (long offset : query.getOffsetsList()) {
        OffsetAnswer answer = answer(log, query, offset);
        tally.count(
            PositionKind.POSITION_KIND_UNSPECIFIED, answer.getOutcome(), answer.getOrigin());
        result.addAnswers(answer);
      }
      return result.build();
    }

    private OffsetAnswer answer(LogSnapshot log, OffsetQuery query, long offset) {
      scope.cancellation().check();
      return PartitionGuard.answer(
          scope,
          query.getTopic(),
          query.getPartition(),
          () -> resolve(log, query, offset),
          (PartitionError error) ->
              OffsetAnswer.newBuilder()
                  .setOffset(offset)
                  .setOutcome(Outcome.OUTCOME_FAILED)
                  .setError(error)
                  .build());
    }

    private OffsetAnswer resolve(LogSnapshot log, OffsetQuery query, long offset) {
      OffsetResolution resolution =
          resolver.resolveOffset(log, offset, isolation, scope.cancellation());
      logs.requireFresh(partition(query), resolution);
      return found(offset, resolution)
          .setStalenessMs(logs.source().stalenessMs(partition(query)))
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
