package io.whence.service.group;

import io.smallrye.mutiny.Uni;
import io.whence.commit.CommittedOffset;
import io.whence.commit.FetchedGroups;
import io.whence.commit.Group;
import io.whence.commit.lag.LagReader;
import io.whence.commit.lag.LagStatus;
import io.whence.commit.lag.LagSum;
import io.whence.commit.lag.PartitionLag;
import io.whence.lookup.FreshnessRule;
import io.whence.lookup.LookupOptions;
import io.whence.lookup.PartitionAccess;
import io.whence.lookup.PartitionLookups;
import io.whence.lookup.PartitionReads;
import io.whence.model.IsolationLevel;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.resolve.LogView;
import io.whence.service.call.CallScope;
import io.whence.service.request.EventTimes;
import io.whence.service.request.FieldPath;
import io.whence.service.request.PartitionBudget;
import io.whence.service.request.PartitionGuard;
import io.whence.service.request.Protos;
import io.whence.service.request.ScanProtos;
import io.whence.service.routing.PeerReplicas;
import io.whence.source.ExcludedTopic;
import io.whence.source.LogSource;
import io.whence.source.MetadataCheck;
import io.whence.v1.GetGroupLagRequest;
import io.whence.v1.GetGroupLagResponse;
import io.whence.v1.GroupLag;
import io.whence.v1.GroupQuery;
import io.whence.v1.PartitionError;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Handles GetGroupLag. Groups fail independently. Thread safety: thread-safe. */
public final class LagHandler {
  private final LagReader reader;

  public LagHandler(LagReader reader) {
    this.reader = reader;
  }

  public Uni<GetGroupLagResponse> handle(GetGroupLagRequest request, CallScope scope) {
    GroupChecks.requireQueries(request.getQueriesList(), request.getSource(), scope);
    IsolationLevel isolation =
        Protos.isolation(request.getIsolationLevel(), request.getIsolationLevelValue());
    LogSource source = scope.source(request.getSource());
    LookupOptions options =
        PeerReplicas.options(scope, isolation, ScanProtos.exactLimits(request.getScan()))
            .withoutIndexRequests();
    List<GroupQuery> queries = request.getQueriesList();
    boolean allowBounded = request.getScan().getAllowBounded();
    return scope
        .groupOffsets(source)
        .fetch(queries.stream().map(GroupQuery::getGroup).toList(), scope.brokerWait())
        .chain(
            groups ->
                PartitionLookups.open(
                        source,
                        options,
                        MetadataCheck.CURRENT,
                        LagPartitions.topics(queries, groups))
                    .map(lookups -> new Call(scope, lookups, allowBounded))
                    .chain(call -> call.respond(call.select(queries, groups))));
  }

  /** A query's group snapshot and partitions, or the error from reading the group. */
  @SuppressWarnings("OptionalUsedAsFieldOrParameterType")
  private record Selection(
      String name,
      Optional<Group> group,
      List<TopicPartition> partitions,
      @Nullable PartitionError error) {
    List<Lookup> lookups() {
      return partitions.stream()
          .map(partition -> new Lookup(partition, group.flatMap(known -> known.offset(partition))))
          .toList();
    }
  }

  private record Lookup(TopicPartition partition, Optional<CommittedOffset> committed) {}

  /** A partition's lag and its protobuf form, which includes any error. */
  private record Row(PartitionLag lag, io.whence.v1.PartitionLag answer) {}

  private final class Call {
    private final CallScope scope;
    private final PartitionReads logs;
    private final PartitionLookups lookups;
    private final boolean allowBounded;

    private final PartitionBudget budget;
    private final EnumMap<LagStatus, Long> tally = new EnumMap<>(LagStatus.class);

    Call(CallScope scope, PartitionLookups lookups, boolean allowBounded) {
      this.scope = scope;
      this.lookups = lookups;
      this.logs = lookups.reads();
      this.allowBounded = allowBounded;

      budget = new PartitionBudget(scope.limits().partitions(), "partitions");
    }

    /**
     * Reads all groups before any log: logs only grow, so later snapshots cover the committed
     * offsets. Enforces the partition limit before any lookup.
     */
    List<Selection> select(List<GroupQuery> queries, FetchedGroups offsets) {
      LagPartitions partitions = new LagPartitions(logs, budget);
      List<Selection> selected = new ArrayList<>(queries.size());
      for (int i = 0; i < queries.size(); i++) {
        GroupQuery query = queries.get(i);
        scope.cancellation().check();
        FieldPath field = FieldPath.of("queries", i);
        selected.add(
            PartitionGuard.group(
                scope,
                query.getGroup(),
                () -> select(query, offsets, partitions, field),
                error -> new Selection(query.getGroup(), Optional.empty(), List.of(), error)));
      }
      return selected;
    }

    /** Confirms log ends first, because a replica may not have reached the committed offset. */
    Uni<GetGroupLagResponse> respond(List<Selection> selected) {
      List<Lookup> keys = selected.stream().flatMap(query -> query.lookups().stream()).toList();
      return lookups
          .run(keys, Lookup::partition, FreshnessRule.always(), this::lag)
          .map(rows -> response(selected, rows::of));
    }

    private GetGroupLagResponse response(List<Selection> selected, Function<Lookup, Row> lags) {
      GetGroupLagResponse.Builder response =
          GetGroupLagResponse.newBuilder()
              .setSource(logs.source().name())
              .setServerTimeMs(scope.serverTimeMs());
      selected.forEach(query -> response.addResults(result(query, lags)));
      response.putAllEventTimes(
          EventTimes.of(
              logs.source(),
              response.getResultsList().stream()
                  .flatMap(group -> group.getPartitionsList().stream())
                  .map(row -> row.getTopic())));
      report();
      return response.build();
    }

    private Selection select(
        GroupQuery query, FetchedGroups offsets, LagPartitions partitions, FieldPath field) {
      Optional<Group> group = offsets.group(query.getGroup()).filter(known -> !known.isEmpty());
      return new Selection(query.getGroup(), group, partitions.of(query, group, field), null);
    }

    GroupLag result(Selection selected, Function<Lookup, Row> lags) {
      PartitionError error = selected.error();
      if (error != null) {
        tally.merge(LagStatus.FAILED, 1L, Long::sum);
        return GroupLag.newBuilder().setGroup(selected.name()).setError(error).build();
      }
      GroupLag.Builder result =
          GroupLag.newBuilder().setGroup(selected.name()).setExists(selected.group().isPresent());
      LagSum sum = new LagSum();
      Set<TopicPartition> counted = new HashSet<>();
      for (Lookup lookup : selected.lookups()) {
        Row row = row(lookup, lags);
        tally.merge(row.lag().status(), 1L, Long::sum);
        result.addPartitions(row.answer());
        // A partition requested twice has two results but counts once in the sum.
        if (counted.add(lookup.partition())) {
          sum.add(row.lag());
        }
      }
      return result.setSum(LagProtos.sum(sum, allowBounded)).build();
    }

    private Row row(Lookup lookup, Function<Lookup, Row> lags) {
      TopicPartition partition = lookup.partition();
      return PartitionGuard.isolate(
          scope,
          partition.topic(),
          partition.partition(),
          () -> lags.apply(lookup),
          (PartitionError error) -> {
            PartitionLag lag = PartitionLag.none(LagStatus.FAILED, lookup.committed());
            return new Row(lag, LagProtos.partition(partition, lag).setError(error).build());
          });
    }

    private Row lag(Lookup lookup, PartitionAccess access) {
      TopicPartition partition = lookup.partition();
      Optional<CommittedOffset> committed = lookup.committed();
      LogView log;
      Optional<TopicId> topicId;
      try {
        log = access.view();
        // Read the id after the log, because the topic may have been recreated.
        topicId = logs.source().topic(partition.topic()).topicId();
      } catch (WhenceException e) {
        PartitionLag none = PartitionLag.none(statusWithoutLog(e, partition, committed), committed);
        return new Row(none, LagProtos.partition(partition, none).build());
      }
      PartitionLag lag = reader.lag(committed, topicId, log, scope.serverTimeMs());
      var answer = LagProtos.partition(partition, lag);
      Protos.setAge(access.compactionCheckAgeMs(), answer::setCompactionCheckAgeMs);
      return new Row(lag, answer.build());
    }

    private LagStatus statusWithoutLog(
        WhenceException failure, TopicPartition partition, Optional<CommittedOffset> committed) {
      if (ExcludedTopic.isCauseOf(failure)) {
        throw failure;
      }
      return switch (failure.reason()) {
        case UNKNOWN_TOPIC -> LagStatus.UNKNOWN_TOPIC;
        case UNKNOWN_PARTITION ->
            isStale(partition, committed)
                ? LagStatus.STALE_TOPIC // Recreated with fewer partitions.
                : LagStatus.UNKNOWN_PARTITION;
        default -> throw failure;
      };
    }

    private boolean isStale(TopicPartition partition, Optional<CommittedOffset> committed) {
      Optional<TopicId> now = logs.source().topic(partition.topic()).topicId();
      return committed.filter(offset -> offset.isStaleFor(now)).isPresent();
    }

    void report() {
      scope.listener().onPartitions(scope.rpc(), budget.taken());
      tally.forEach(
          (status, count) ->
              scope
                  .listener()
                  .onResults(scope.rpc(), "none", status.name().toLowerCase(Locale.ROOT), count));
    }
  }
}
