package io.whence.service.group;

import com.google.common.collect.Maps;
import io.smallrye.mutiny.Uni;
import io.whence.commit.CommittedOffset;
import io.whence.commit.DescribedGroups;
import io.whence.commit.FetchedGroups;
import io.whence.commit.Group;
import io.whence.commit.GroupOffsets;
import io.whence.lag.AllowedDelays;
import io.whence.lag.Assignments;
import io.whence.lag.LagForecast;
import io.whence.lag.LagLookup;
import io.whence.lag.LagMonitor;
import io.whence.lag.LagMonitors;
import io.whence.lag.LagReader;
import io.whence.lag.LagStatus;
import io.whence.lag.LagSum;
import io.whence.lag.PartitionLag;
import io.whence.lag.TopicCall;
import io.whence.log.LogSnapshot;
import io.whence.lookup.FreshnessRule;
import io.whence.lookup.LookupOptions;
import io.whence.lookup.PartitionAccess;
import io.whence.lookup.PartitionLookups;
import io.whence.lookup.PartitionReads;
import io.whence.lookup.ReadAhead;
import io.whence.model.IsolationLevel;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.resolve.LogView;
import io.whence.service.call.CallScope;
import io.whence.service.request.EventTimeFields;
import io.whence.service.request.FieldPath;
import io.whence.service.request.PartitionBudget;
import io.whence.service.request.PartitionGuard;
import io.whence.service.request.Protos;
import io.whence.service.request.QueryChecks;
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
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Handles GetGroupLag, which compares the committed offsets of consumer groups with the partitions'
 * logs. A failure in one group does not affect the others. Thread-safe.
 */
public final class LagHandler {
  private final LagMonitors monitors;

  public LagHandler(LagMonitors monitors) {
    this.monitors = monitors;
  }

  public Uni<GetGroupLagResponse> handle(GetGroupLagRequest request, CallScope scope) {
    GroupChecks.requireQueries(request.getQueriesList(), request.getSource(), scope);
    IsolationLevel isolation =
        Protos.isolation(request.getIsolationLevel(), request.getIsolationLevelValue());
    LogSource source = scope.source(request.getSource());
    // A lag request must not create or extend an on-demand index.
    LookupOptions options =
        PeerReplicas.options(scope, isolation, ScanProtos.exactLimits(request.getScan()))
            .withoutIndexRequests()
            .withAcceptStalenessMs(
                QueryChecks.acceptStaleness(
                    request.hasAcceptStalenessMs(), request.getAcceptStalenessMs(), false));
    GroupOffsets offsets = scope.groupOffsets(source);
    List<String> names =
        request.getQueriesList().stream().map(GroupQuery::getGroup).distinct().toList();
    Uni<DescribedGroups> members =
        request.getIncludeMembers()
            ? offsets.describe(names, scope.brokerWait())
            : DescribedGroups.none();
    return members
        .chain(
            described ->
                offsets
                    .fetch(names, scope.brokerWait())
                    .chain(
                        fetched ->
                            measure(
                                request,
                                scope,
                                source,
                                options,
                                new GroupOffsetsAndMembers(fetched, described))))
        .chain(new ShareGroupLag(request, scope)::addTo);
  }

  private Uni<GetGroupLagResponse> measure(
      GetGroupLagRequest request,
      CallScope scope,
      LogSource source,
      LookupOptions options,
      GroupOffsetsAndMembers groups) {
    LagMonitor monitor = monitors.of(source.name());
    long readAtMs = monitor.nowMs();
    Set<String> topics =
        LagPartitions.topics(request.getQueriesList(), groups.offsets, groups::members);
    return PartitionLookups.open(source, options, MetadataCheck.CURRENT, topics)
        .chain(
            lookups ->
                monitor
                    .measure(source, topics, options, readAtMs)
                    .map(measurement -> new Call(request, scope, lookups, measurement)))
        .chain(call -> call.respond(call.select(request.getQueriesList(), groups)));
  }

  /** The offsets and members of a call's groups. */
  private static final class GroupOffsetsAndMembers {
    private final FetchedGroups offsets;
    private final DescribedGroups described;
    private final Map<String, LagMembers> members = new HashMap<>();

    GroupOffsetsAndMembers(FetchedGroups offsets, DescribedGroups described) {
      this.offsets = offsets;
      this.described = described;
    }

    LagMembers members(String group) {
      return members.computeIfAbsent(group, name -> LagMembers.of(name, described));
    }
  }

  /**
   * One query with its group's committed offsets and the partitions that it selects, or with the
   * error from reading the group.
   */
  @SuppressWarnings("OptionalUsedAsFieldOrParameterType")
  private record ExpandedQuery(
      GroupQuery query,
      Optional<Group> group,
      LagMembers members,
      List<TopicPartition> partitions,
      @Nullable PartitionError error) {
    String name() {
      return query.getGroup();
    }

    boolean coversAllPartitions(String topic) {
      return query.getTopicsCount() == 0
          || query.getTopicsList().stream()
              .anyMatch(
                  requested ->
                      requested.getTopic().equals(topic) && requested.getPartitionsCount() == 0);
    }

    List<LagLookup> lookups() {
      return partitions.stream()
          .map(
              partition ->
                  new LagLookup(
                      partition, group.flatMap(fetchedGroup -> fetchedGroup.offset(partition))))
          .toList();
    }
  }

  /** A partition's lag, and the response fields that do not derive from it, such as an error. */
  private record PartitionLagResult(PartitionLag lag, io.whence.v1.PartitionLag details) {}

  /** The state of one GetGroupLag call. */
  private static final class Call {
    private final CallScope scope;
    private final PartitionReads logs;
    private final PartitionLookups lookups;
    private final GetGroupLagRequest request;
    private final LagMonitor.Measurement measurement;
    private final PartitionBudget budget;
    private final EnumMap<LagStatus, Long> statusCounts = new EnumMap<>(LagStatus.class);
    private final Set<LagLookup> belowStart = new HashSet<>();
    private final Set<LagLookup> possiblyAborted = new HashSet<>();
    private FetchedGroups later = name -> Optional.empty();

    Call(
        GetGroupLagRequest request,
        CallScope scope,
        PartitionLookups lookups,
        LagMonitor.Measurement measurement) {
      this.scope = scope;
      this.lookups = lookups;
      this.logs = lookups.reads();
      this.request = request;
      this.measurement = measurement;
      budget = PartitionBudget.forResults(scope);
    }

    /**
     * Selects the partitions of each query, and enforces the partition limit before any lookup. The
     * committed offsets of all groups are read before any log is read. Logs only grow, so this
     * order prevents a valid committed offset from appearing to be beyond the log end.
     */
    List<ExpandedQuery> select(List<GroupQuery> queries, GroupOffsetsAndMembers groups) {
      LagPartitions partitions = new LagPartitions(logs, budget);
      List<ExpandedQuery> selected = new ArrayList<>(queries.size());
      for (int i = 0; i < queries.size(); i++) {
        GroupQuery query = queries.get(i);
        scope.cancellation().check();
        FieldPath field = FieldPath.of("queries", i);
        selected.add(
            PartitionGuard.isolateGroup(
                scope,
                query.getGroup(),
                () -> select(query, groups, partitions, field),
                error ->
                    new ExpandedQuery(
                        query,
                        Optional.empty(),
                        groups.members(query.getGroup()),
                        List.of(),
                        error)));
      }
      return selected;
    }

    /**
     * Builds the response. First waits for each of Whence's local replicas to catch up with the
     * partition leader, because a replica may not have reached the committed offset yet.
     */
    Uni<GetGroupLagResponse> respond(List<ExpandedQuery> selected) {
      List<LagLookup> keys = selected.stream().flatMap(query -> query.lookups().stream()).toList();
      FreshnessRule<LagLookup, PartitionLagResult> rule =
          FreshnessRule.<LagLookup, PartitionLagResult>always()
              .acceptingStaleLogIf(this::hasCommittedOffset);
      ReadAhead<LagLookup, PartitionLag> readAhead =
          new ReadAhead<>(
              scope.concurrentReads(),
              keys,
              this::viewIfIndexed,
              (key, view) -> measurement.lag(key, view, scope.serverTimeMs()));
      return LagLookup.runAll(
              lookups,
              keys,
              rule,
              (key, access) -> computeLag(key, access, readAhead),
              failure -> false)
          .call(() -> readAgainIfBelowStart(selected).invoke(groups -> later = groups))
          .chain(rows -> respondWithoutAborted(selected, rows))
          .invoke(this::reportMetrics);
    }

    /**
     * Judges the rows again after a check for aborted records. The second pass adds no samples,
     * because it has the same time.
     */
    private Uni<GetGroupLagResponse> respondWithoutAborted(
        List<ExpandedQuery> selected, Function<LagLookup, PartitionLagResult> rows) {
      GetGroupLagResponse response = response(selected, rows);
      if (possiblyAborted.isEmpty()) {
        return Uni.createFrom().item(response);
      }
      statusCounts.clear();
      return measurement
          .findAbortedTails(
              possiblyAborted, PeerReplicas.oneRound(scope.peers()), scope.brokerWait())
          .replaceWith(() -> response(selected, rows));
    }

    private Uni<FetchedGroups> readAgainIfBelowStart(List<ExpandedQuery> selected) {
      List<String> names =
          selected.stream()
              .filter(
                  query ->
                      !belowStart.isEmpty()
                          && query.lookups().stream().anyMatch(belowStart::contains))
              .map(ExpandedQuery::name)
              .distinct()
              .toList();
      return LagReader.readAgain(scope.groupOffsets(logs.source()), names, scope.brokerWait());
    }

    /** A stale replica that ends before the committed offset would report the group as ahead. */
    private boolean hasCommittedOffset(LagLookup lookup, LogSnapshot log) {
      long endOffset =
          log.endOffset(
              Protos.isolation(request.getIsolationLevel(), request.getIsolationLevelValue()));
      return lookup.committed().map(committed -> committed.nextOffset() <= endOffset).orElse(true);
    }

    private GetGroupLagResponse response(
        List<ExpandedQuery> selected, Function<LagLookup, PartitionLagResult> lags) {
      GetGroupLagResponse.Builder response =
          GetGroupLagResponse.newBuilder()
              .setSource(logs.source().name())
              .setServerTimeMs(scope.serverTimeMs());
      for (ExpandedQuery query : selected) {
        response.addResults(result(query, lags));
      }
      response.putAllEventTimes(
          EventTimeFields.of(
              logs.source(),
              response.getResultsList().stream()
                  .flatMap(group -> group.getPartitionsList().stream())
                  .filter(Call::isTopicServed)
                  .map(row -> row.getTopic())));
      return response.build();
    }

    /** Returns false for a topic that was deleted, or that the source's topic filter excludes. */
    private static boolean isTopicServed(io.whence.v1.PartitionLag row) {
      return row.getStatus() != io.whence.v1.LagStatus.LAG_STATUS_UNKNOWN_TOPIC
          && row.getError().getReason() != io.whence.v1.ErrorReason.ERROR_REASON_UNKNOWN_TOPIC;
    }

    private ExpandedQuery select(
        GroupQuery query,
        GroupOffsetsAndMembers groups,
        LagPartitions partitions,
        FieldPath field) {
      Optional<Group> group =
          groups.offsets.group(query.getGroup()).filter(fetchedGroup -> !fetchedGroup.isEmpty());
      LagMembers members = groups.members(query.getGroup());
      return new ExpandedQuery(
          query, group, members, partitions.of(query, group, members, field), null);
    }

    GroupLag.Builder result(ExpandedQuery selected, Function<LagLookup, PartitionLagResult> lags) {
      PartitionError error = selected.error();
      if (error != null) {
        statusCounts.merge(LagStatus.FAILED, 1L, Long::sum);
        return GroupLag.newBuilder().setGroup(selected.name()).setError(error);
      }
      GroupLag.Builder result =
          GroupLag.newBuilder().setGroup(selected.name()).setExists(selected.group().isPresent());
      selected.members().addTo(result);
      long allowedDelayMs = measurement.allowedDelayMs(selected.name());
      if (allowedDelayMs != AllowedDelays.DEFAULT_MS) {
        result.setAllowedDelayMs(allowedDelayMs);
      }
      return addPartitions(selected, lags, result);
    }

    private GroupLag.Builder addPartitions(
        ExpandedQuery selected,
        Function<LagLookup, PartitionLagResult> lags,
        GroupLag.Builder result) {
      Assignments assignments = selected.members().assignments();
      LagSum sum = new LagSum();
      Map<String, TopicCall> topicSums = new TreeMap<>();
      Map<TopicPartition, LagForecast> forecasts = new HashMap<>();
      for (LagLookup lookup : selected.lookups()) {
        TopicPartition partition = lookup.partition();
        PartitionLagResult row = lagOrError(selected.name(), lookup, lags);
        statusCounts.merge(row.lag().status(), 1L, Long::sum);
        TopicCall topicSum =
            topicSums.computeIfAbsent(
                partition.topic(), topic -> measurement.call(selected.name(), topic, assignments));
        // A partition requested twice has two results but counts once in the sum.
        LagForecast forecast = forecasts.get(partition);
        if (forecast == null) {
          forecast = topicSum.add(lookup, row.lag());
          forecasts.put(partition, forecast);
          sum.add(row.lag(), forecast, assignments.partitions().contains(partition));
        }
        var message = LagProtos.partition(partition, row.lag()).mergeFrom(row.details());
        message.setUnsubscribed(topicSum.isUnsubscribed() && row.lag().committed() >= 0);
        LagProtos.addForecast(message, forecast);
        selected.members().addTo(message, partition);
        result.addPartitions(message);
      }
      sum.judgeByTopics(finish(selected, topicSums, result));
      result.setSum(LagProtos.sum(sum, request.getScan().getAllowBounded()));
      addHealths(result, topicSums);
      return result;
    }

    private void addHealths(GroupLag.Builder result, Map<String, TopicCall> topicSums) {
      if (request.getIncludeMembers()) {
        LagHealths.addTo(
            result,
            Maps.filterValues(topicSums, TopicCall::isCommitting)::containsKey,
            scope.serverTimeMs());
      }
      Set<TopicPartition> alarming = LagHealths.alarming(result);
      topicSums.values().forEach(topic -> possiblyAborted.addAll(topic.possiblyAborted(alarming)));
    }

    private List<LagSum> finish(
        ExpandedQuery selected, Map<String, TopicCall> topicSums, GroupLag.Builder result) {
      List<LagSum> totals = new ArrayList<>();
      topicSums.forEach(
          (topic, topicSum) -> {
            LagSum total = topicSum.finish(selected.coversAllPartitions(topic));
            addHistory(selected, topic, total, result);
            if (!topicSum.isUnsubscribed()) {
              totals.add(total);
            }
          });
      return totals;
    }

    /**
     * Records a topic's total lag in the lag history, and adds that history to the result if
     * requested. History is returned only for topics that appear in the group's fetched offsets.
     * This enforces access control, because the fetched offsets omit the topics that the caller may
     * not access.
     */
    private void addHistory(
        ExpandedQuery selected, String topic, LagSum sum, GroupLag.Builder result) {
      if (selected.coversAllPartitions(topic)) {
        measurement.addToHistory(selected.name(), topic, sum);
      }
      if (request.getIncludeHistory()
          && selected.group().filter(group -> group.topics().contains(topic)).isPresent()) {
        result.addHistory(LagProtos.history(topic, measurement.history(selected.name(), topic)));
      }
    }

    private PartitionLagResult lagOrError(
        String group, LagLookup lookup, Function<LagLookup, PartitionLagResult> lags) {
      TopicPartition partition = lookup.partition();
      return PartitionGuard.isolate(
          scope,
          partition.topic(),
          partition.partition(),
          () -> {
            PartitionLagResult row = lags.apply(lookup);
            return new PartitionLagResult(
                LagReader.confirmLoss(row.lag(), group, partition, later), row.details());
          },
          (PartitionError error) -> {
            PartitionLag lag = PartitionLag.none(LagStatus.FAILED, lookup.committed());
            return new PartitionLagResult(
                lag, io.whence.v1.PartitionLag.newBuilder().setError(error).build());
          });
    }

    /** Returns null unless the replica has the unread records and their predecessor. */
    private @Nullable LogView viewIfIndexed(LagLookup lookup) {
      LogView view = lookup.committed().isEmpty() ? null : lookups.localView(lookup.partition());
      if (view == null) {
        return null;
      }
      LogSnapshot log = view.snapshot().orElseThrow();
      long committed = lookup.committed().orElseThrow().nextOffset();
      return log.unreplicatedPrefix() == null || committed > log.firstOffset() ? view : null;
    }

    private PartitionLagResult computeLag(
        LagLookup lookup, PartitionAccess access, ReadAhead<LagLookup, PartitionLag> readAhead) {
      TopicPartition partition = lookup.partition();
      Optional<CommittedOffset> committed = lookup.committed();
      LogView log;
      try {
        log = access.view();
        var unused = logs.source().topic(partition.topic()); // Throws if the topic was deleted.
      } catch (WhenceException e) {
        PartitionLag lagWithoutLog =
            PartitionLag.none(statusWithoutLog(e, partition, committed), committed);
        return new PartitionLagResult(
            lagWithoutLog, io.whence.v1.PartitionLag.getDefaultInstance());
      }
      PartitionLag lag = readAhead.get(lookup, log);
      if (lag.fetchError() != null && !lag.lacksReadAcl()) {
        throw lag.fetchError();
      }
      if (lag.status() == LagStatus.BELOW_START) {
        belowStart.add(lookup);
      }
      var message = io.whence.v1.PartitionLag.newBuilder();
      Protos.setAge(access.compactionCheckAgeMs(), message::setCompactionCheckAgeMs);
      if (request.hasAcceptStalenessMs()) {
        message.setReplicaStalenessMs(access.stalenessMs());
      }
      return new PartitionLagResult(lag, message.build());
    }

    private LagStatus statusWithoutLog(
        WhenceException failure, TopicPartition partition, Optional<CommittedOffset> committed) {
      if (ExcludedTopic.isCauseOf(failure)) {
        throw failure;
      }
      return switch (failure.reason()) {
        case UNKNOWN_TOPIC -> LagStatus.UNKNOWN_TOPIC;
        case UNKNOWN_PARTITION ->
            isOffsetFromDeletedTopic(partition, committed)
                ? LagStatus.STALE_TOPIC // The topic was recreated with fewer partitions.
                : LagStatus.UNKNOWN_PARTITION;
        default -> throw failure;
      };
    }

    private boolean isOffsetFromDeletedTopic(
        TopicPartition partition, Optional<CommittedOffset> committed) {
      Optional<TopicId> currentTopicId = logs.source().topic(partition.topic()).topicId();
      return committed.filter(offset -> offset.isStaleFor(currentTopicId)).isPresent();
    }

    /** Reports the call's metrics. Lag results have no lookup position, so that label is "none". */
    void reportMetrics() {
      scope.listener().onPartitions(scope.rpc(), budget.total());
      statusCounts.forEach(
          (status, count) ->
              scope
                  .listener()
                  .onResults(scope.rpc(), "none", status.name().toLowerCase(Locale.ROOT), count));
    }
  }
}
