package io.whence.service.lookup;

import io.smallrye.mutiny.Uni;
import io.whence.lookup.FreshnessRule;
import io.whence.lookup.LookupOptions;
import io.whence.lookup.LookupResults;
import io.whence.lookup.PartitionAccess;
import io.whence.lookup.PartitionLookups;
import io.whence.lookup.ReadAhead;
import io.whence.model.IsolationLevel;
import io.whence.model.LogBounds;
import io.whence.model.OffsetResolution;
import io.whence.model.Origin;
import io.whence.model.RecordStamp;
import io.whence.model.TopicPartition;
import io.whence.resolve.CombinedView;
import io.whence.resolve.PartitionResolver;
import io.whence.service.call.CallLimits;
import io.whence.service.call.CallScope;
import io.whence.service.request.BadRequests;
import io.whence.service.request.EventTimeFields;
import io.whence.service.request.FieldPath;
import io.whence.service.request.PartitionBudget;
import io.whence.service.request.PartitionGuard;
import io.whence.service.request.Protos;
import io.whence.service.request.QueryChecks;
import io.whence.service.request.ResultTally;
import io.whence.service.request.ScanProtos;
import io.whence.service.routing.PeerReplicas;
import io.whence.v1.OffsetAnswer;
import io.whence.v1.OffsetQuery;
import io.whence.v1.OffsetQueryResult;
import io.whence.v1.Outcome;
import io.whence.v1.PartitionError;
import io.whence.v1.PositionKind;
import io.whence.v1.ResolveOffsetRequest;
import io.whence.v1.ResolveOffsetResponse;
import java.util.List;

/**
 * Handles ResolveOffset, which looks up the record and timestamp at each requested offset. An
 * "answer" is the result for one offset. Thread-safe.
 */
public final class OffsetHandler {
  /** The heap of one offset's key and result, including what is read ahead. */
  private static final long OFFSET_BYTES = 500;

  private final PartitionResolver resolver;

  public OffsetHandler(PartitionResolver resolver) {
    this.resolver = resolver;
  }

  public Uni<ResolveOffsetResponse> handle(ResolveOffsetRequest request, CallScope scope) {
    check(request, scope.limits());
    scope
        .memory()
        .reserve(
            OFFSET_BYTES
                * request.getQueriesList().stream().mapToLong(OffsetQuery::getOffsetsCount).sum());
    IsolationLevel isolation =
        Protos.isolation(request.getIsolationLevel(), request.getIsolationLevelValue());
    LookupOptions options =
        PeerReplicas.options(scope, isolation, ScanProtos.exactLimits(request.getScan()))
            .withLocalOnly(request.getLocalOnly())
            .withAcceptStalenessMs(
                QueryChecks.acceptStaleness(
                    request.hasAcceptStalenessMs(),
                    request.getAcceptStalenessMs(),
                    request.getLocalOnly()));
    PartitionLookups lookups =
        PartitionLookups.openWithCachedMetadata(scope.source(request.getSource()), options);
    return new Call(scope, lookups, isolation, request.getQueriesList()).respond();
  }

  private static void check(ResolveOffsetRequest request, CallLimits limits) {
    QueryChecks.requireNonEmpty(request.getQueriesList(), "queries");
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
      partitions.add(1, field);
      offsets.add(query.getOffsetsCount(), field.child("offsets"));
    }
  }

  private record Lookup(TopicPartition partition, long offset) {}

  private record Results(
      LookupResults<TopicPartition, LogBounds> bounds,
      LookupResults<Lookup, OffsetAnswer> answers) {}

  /** The state of one ResolveOffset call. */
  private final class Call {
    private final CallScope scope;
    private final PartitionLookups lookups;
    private final IsolationLevel isolation;
    private final ResultTally tally = new ResultTally();
    private final List<OffsetQuery> queries;
    private final List<Lookup> keys;
    private final ReadAhead<Lookup, OffsetResolution> readAhead;

    Call(
        CallScope scope,
        PartitionLookups lookups,
        IsolationLevel isolation,
        List<OffsetQuery> queries) {
      this.scope = scope;
      this.lookups = lookups;
      this.isolation = isolation;
      this.queries = queries;
      keys =
          queries.stream()
              .flatMap(
                  query ->
                      query.getOffsetsList().stream()
                          .map(offset -> new Lookup(partition(query), offset)))
              .toList();
      readAhead =
          new ReadAhead<>(
              scope.concurrentReads(),
              keys,
              key -> lookups.localView(key.partition()),
              (key, view) -> view.resolveOffset(resolver, key.offset()));
    }

    Uni<ResolveOffsetResponse> respond() {
      // Resolve the offsets before reading the log bounds. If another Whence node serves the
      // lookup, its response already contains the bounds, so this order saves a second request.
      return lookups
          .run(keys, Lookup::partition, freshnessRule(), this::resolve)
          .chain(
              answers ->
                  lookups
                      .run(
                          queries.stream().map(Call::partition).toList(),
                          FreshnessRule.never(),
                          (partition, log) -> log.view().bounds())
                      .map(bounds -> response(new Results(bounds, answers))));
    }

    private ResolveOffsetResponse response(Results results) {
      ResolveOffsetResponse.Builder response =
          ResolveOffsetResponse.newBuilder()
              .setSource(lookups.reads().source().name())
              .setServerTimeMs(scope.serverTimeMs());
      for (int i = 0; i < queries.size(); i++) {
        response.addResults(queryResultOrError(i, queries.get(i), results));
      }
      response.putAllEventTimes(
          EventTimeFields.of(
              lookups.reads().source(), queries.stream().map(OffsetQuery::getTopic)));
      tally.report(scope, queries.size());
      return response.build();
    }

    /**
     * Returns the rule that decides when the local replica must catch up with the partition leader.
     * The replica must catch up if no record was found, because the leader may already have the
     * record. Results from another Whence node are exempt, because that node applies the same rule.
     */
    private FreshnessRule<Lookup, OffsetAnswer> freshnessRule() {
      return FreshnessRule.when(
          (key, log) ->
              readAhead
                      .get(key, new CombinedView(log.get(), null, isolation, scope.cancellation()))
                      .record()
                  == null,
          (key, answer) -> !answer.hasRecord() && answer.getOrigin() != Protos.origin(Origin.PEER));
    }

    /** Returns a query's result. A failure of its partition does not fail the whole call. */
    OffsetQueryResult queryResultOrError(int index, OffsetQuery query, Results results) {
      return PartitionGuard.isolate(
          scope,
          query.getTopic(),
          query.getPartition(),
          () -> buildQueryResult(index, query, results),
          error -> {
            tally.countFailure(PositionKind.POSITION_KIND_UNSPECIFIED);
            return resultBuilder(index, query).setError(error).build();
          });
    }

    private OffsetQueryResult buildQueryResult(int index, OffsetQuery query, Results results) {
      OffsetQueryResult.Builder result =
          resultBuilder(index, query)
              .setBounds(Protos.bounds(results.bounds().of(partition(query))));
      for (long offset : query.getOffsetsList()) {
        OffsetAnswer answer = answerOrError(results, query, offset);
        tally.count(
            PositionKind.POSITION_KIND_UNSPECIFIED, answer.getOutcome(), answer.getOrigin());
        result.addAnswers(answer);
      }
      return result.build();
    }

    private OffsetAnswer answerOrError(Results results, OffsetQuery query, long offset) {
      return PartitionGuard.isolate(
          scope,
          query.getTopic(),
          query.getPartition(),
          () -> results.answers().of(new Lookup(partition(query), offset)),
          (PartitionError error) ->
              OffsetAnswer.newBuilder()
                  .setOffset(offset)
                  .setOutcome(Outcome.OUTCOME_FAILED)
                  .setError(error)
                  .build());
    }

    private OffsetAnswer resolve(Lookup lookup, PartitionAccess log) {
      OffsetAnswer.Builder answer =
          toAnswer(lookup.offset(), readAhead.get(lookup, log.view()))
              .setStalenessMs(log.stalenessMs());
      Protos.setAge(log.compactionCheckAgeMs(), answer::setCompactionCheckAgeMs);
      return answer.build();
    }

    private static TopicPartition partition(OffsetQuery query) {
      return new TopicPartition(query.getTopic(), query.getPartition());
    }

    private OffsetAnswer.Builder toAnswer(long offset, OffsetResolution resolution) {
      OffsetAnswer.Builder answer =
          OffsetAnswer.newBuilder()
              .setOffset(offset)
              .setOutcome(Protos.outcome(resolution.outcome()))
              .setExact(resolution.exact())
              // start_cut means that the record at the requested offset has been deleted.
              .setStartCut(resolution.belowLogStart())
              .setOrigin(Protos.origin(resolution.origin()));
      RecordStamp record = resolution.record();
      if (record != null) {
        answer
            .setRecord(Protos.record(record))
            .setFutureTimestamp(record.timestampMs() > scope.serverTimeMs());
      }
      return answer;
    }

    private static OffsetQueryResult.Builder resultBuilder(int index, OffsetQuery query) {
      return OffsetQueryResult.newBuilder()
          .setQueryIndex(index)
          .setTopic(query.getTopic())
          .setPartition(query.getPartition());
    }
  }
}
