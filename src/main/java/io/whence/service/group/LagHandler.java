package io.whence.service.group;

import io.smallrye.mutiny.Uni;
import io.whence.commit.CommittedOffset;
import io.whence.commit.FetchedGroups;
import io.whence.commit.Group;
import io.whence.commit.lag.LagReader;
import io.whence.commit.lag.LagStatus;
import io.whence.commit.lag.LagSum;
import io.whence.commit.lag.PartitionLag;
import io.whence.model.IsolationLevel;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.resolve.LogView;
import io.whence.service.call.CallScope;
import io.whence.service.request.FieldPath;
import io.whence.service.request.PartitionBudget;
import io.whence.service.request.PartitionGuard;
import io.whence.service.request.Protos;
import io.whence.service.request.ScanProtos;
import io.whence.service.routing.PeerReplicas;
import io.whence.source.ExcludedTopic;
import io.whence.source.LogViews;
import io.whence.source.PartitionReads;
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
    LogViews views =
        PeerReplicas.views(
            scope,
            new PartitionReads(scope.source(request.getSource())),
            ScanProtos.exactLimits(request.getScan()));
    Call call = new Call(scope, views, isolation, request.getScan().getAllowBounded());
    List<GroupQuery> queries = request.getQueriesList();
    return scope
        .groupOffsets(call.logs.source())
        .fetch(queries.stream().map(GroupQuery::getGroup).toList(), scope.brokerWait())
        .chain(groups -> call.respond(call.select(queries, groups)));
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
    private final LogViews views;
    private final boolean allowBounded;
    private final IsolationLevel isolation;
    private final PartitionBudget budget;
    private final EnumMap<LagStatus, Long> tally = new EnumMap<>(LagStatus.class);

    Call(CallScope scope, LogViews views, IsolationLevel isolation, boolean allowBounded) {
      this.scope = scope;
      this.views = views;
      this.logs = views.reads();
      this.allowBounded = allowBounded;
      this.isolation = isolation;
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
      List<Lookup> lookups = selected.stream().flatMap(query -> query.lookups().stream()).toList();
      return logs.confirm(
              () -> lookups.stream().map(Lookup::partition).distinct().toList(), scope.brokerWait())
          .chain(
              () ->
                  views.resolveAll(lookups, lookup -> lag(lookup.partition(), lookup.committed())))
          .map(lags -> response(selected, lags));
    }

    private GetGroupLagResponse response(
        List<Selection> selected, Function<Lookup, PartitionLag> lags) {
      GetGroupLagResponse.Builder response =
          GetGroupLagResponse.newBuilder()
              .setSource(logs.source().name())
              .setServerTimeMs(scope.serverTimeMs());
      selected.forEach(query -> response.addResults(result(query, lags)));
      report();
      return response.build();
    }

    private Selection select(
        GroupQuery query, FetchedGroups offsets, LagPartitions partitions, FieldPath field) {
      Optional<Group> group = offsets.group(query.getGroup()).filter(known -> !known.isEmpty());
      return new Selection(query.getGroup(), group, partitions.of(query, group, field), null);
    }

    GroupLag result(Selection selected, Function<Lookup, PartitionLag> lags) {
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

    private Row row(Lookup lookup, Function<Lookup, PartitionLag> lags) {
      TopicPartition partition = lookup.partition();
      return PartitionGuard.answer(
          scope,
          partition.topic(),
          partition.partition(),
          () -> {
            PartitionLag lag = lags.apply(lookup);
            return new Row(lag, LagProtos.partition(partition, lag).build());
          },
          (PartitionError error) -> {
            PartitionLag lag = PartitionLag.none(LagStatus.FAILED, lookup.committed());
            return new Row(lag, LagProtos.partition(partition, lag).setError(error).build());
          });
    }

    private PartitionLag lag(TopicPartition partition, Optional<CommittedOffset> committed) {
      // Outside the try block: a failed confirmation does not mean that the topic is missing.
      views.requireConfirmed(partition);
      LogView log;
      Optional<TopicId> topicId;
      try {
        log = views.view(partition, isolation);
        // Read the id after the log, because the topic may have been recreated.
        topicId = logs.source().topic(partition.topic()).topicId();
      } catch (WhenceException e) {
        return PartitionLag.none(statusWithoutLog(e, partition, committed), committed);
      }
      return reader.lag(committed, topicId, log, scope.serverTimeMs());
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
                  .onAnswers(scope.rpc(), "none", status.name().toLowerCase(Locale.ROOT), count));
    }
  }
}
