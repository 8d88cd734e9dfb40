package io.whence.service.group;

import io.smallrye.mutiny.Uni;
import io.whence.commit.FetchedGroups;
import io.whence.commit.Group;
import io.whence.service.call.CallScope;
import io.whence.service.request.BadRequests;
import io.whence.service.request.FieldPath;
import io.whence.service.request.PartitionBudget;
import io.whence.service.request.PartitionGuard;
import io.whence.source.LogSource;
import io.whence.v1.FetchOffsetRequest;
import io.whence.v1.FetchOffsetResponse;
import io.whence.v1.GroupOffsetsResult;
import io.whence.v1.GroupQuery;
import io.whence.v1.TopicPartitions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Handles one FetchOffset call, which returns the committed offsets of consumer groups and,
 * optionally, the history of changes to each offset. A failure in one group does not affect the
 * others. Not thread-safe.
 */
public final class FetchHandler {
  private static final int MAX_HISTORY_PER_OFFSET = 100;

  /**
   * The maximum number of history entries per call. The limit is low because a worker thread must
   * read a record batch from the log for each entry.
   */
  private static final int MAX_HISTORY_ENTRIES_PER_CALL = 2_000;

  private final FetchOffsetRequest request;
  private final CallScope scope;
  private final FetchedGroups groups;
  private final OffsetProtos offsetProtos;

  /**
   * Enforces the call's partition limit. A query without a partition list counts as all of the
   * partitions that it expands to.
   */
  private final PartitionBudget partitionBudget;

  private final PartitionBudget historyBudget;

  private FetchHandler(
      FetchOffsetRequest request,
      CallScope scope,
      LogSource source,
      FetchedGroups groups,
      EpochEndOffsets epochEnds) {
    this.request = request;
    this.scope = scope;
    this.groups = groups;
    offsetProtos =
        new OffsetProtos(
            scope, source, scope.groupOffsets(source), request.getHistory(), epochEnds);
    partitionBudget = PartitionBudget.forResults(scope);
    historyBudget =
        new PartitionBudget(
            Math.min(MAX_HISTORY_ENTRIES_PER_CALL, scope.limits().offsets()), "history entries");
  }

  public static Uni<FetchOffsetResponse> fetch(FetchOffsetRequest request, CallScope scope) {
    check(request, scope);
    LogSource source = scope.source(request.getSource());
    return scope
        .groupOffsets(source)
        .fetch(
            request.getQueriesList().stream().map(GroupQuery::getGroup).toList(),
            scope.brokerWait())
        .chain(
            groups ->
                EpochEndOffsets.load(scope, source, request.getQueriesList(), groups)
                    .map(
                        ends ->
                            new FetchHandler(request, scope, source, groups, ends)
                                .response(source)));
  }

  private FetchOffsetResponse response(LogSource source) {
    FetchOffsetResponse.Builder response =
        FetchOffsetResponse.newBuilder()
            .setSource(source.name())
            .setServerTimeMs(scope.serverTimeMs());
    for (int i = 0; i < request.getQueriesCount(); i++) {
      response.addResults(result(request.getQueries(i), FieldPath.of("queries", i)));
    }
    scope.listener().onPartitions(scope.rpc(), partitionBudget.total());
    offsetProtos.reportMetrics();
    return response.build();
  }

  private static void check(FetchOffsetRequest request, CallScope scope) {
    GroupChecks.requireQueries(request.getQueriesList(), request.getSource(), scope);
    if (request.getHistory() < 0 || request.getHistory() > MAX_HISTORY_PER_OFFSET) {
      throw BadRequests.invalid(
          FieldPath.of("history"),
          request.getHistory(),
          request.getHistory() + " is not between 0 and " + MAX_HISTORY_PER_OFFSET);
    }
  }

  private GroupOffsetsResult result(GroupQuery query, FieldPath field) {
    scope.cancellation().check();
    return PartitionGuard.isolateGroup(
        scope,
        query.getGroup(),
        () -> readGroup(query, field),
        error -> {
          offsetProtos.countFailedGroup();
          return GroupOffsetsResult.newBuilder().setGroup(query.getGroup()).setError(error).build();
        });
  }

  private GroupOffsetsResult readGroup(GroupQuery query, FieldPath field) {
    Optional<Group> fetchedGroup = groups.group(query.getGroup());
    Group group = fetchedGroup.orElseGet(() -> Group.empty(query.getGroup()));
    GroupOffsetsResult.Builder result =
        GroupOffsetsResult.newBuilder().setGroup(query.getGroup()).setExists(!group.isEmpty());
    if (query.getTopicsCount() == 0) {
      countAgainstLimits(group.offsetCount(), field);
      group.forEach(
          (topic, partition, offset) ->
              result.addOffsets(offsetProtos.of(group, topic, partition)));
      return result.build();
    }
    Map<String, List<Integer>> committedPartitions = GroupChecks.partitionsByTopic(group);
    for (TopicPartitions topic : query.getTopicsList()) {
      List<Integer> selectedPartitions =
          selectedPartitions(topic, committedPartitions.getOrDefault(topic.getTopic(), List.of()));
      countAgainstLimits(selectedPartitions.size(), field);
      for (int partition : selectedPartitions) {
        result.addOffsets(offsetProtos.of(group, topic.getTopic(), partition));
      }
    }
    return result.build();
  }

  private void countAgainstLimits(int count, FieldPath field) {
    partitionBudget.add(count, field);
    historyBudget.add(count, request.getHistory(), FieldPath.of("history"));
  }

  private List<Integer> selectedPartitions(
      TopicPartitions topic, List<Integer> committedPartitions) {
    if (topic.getPartitionsCount() > 0) {
      return topic.getPartitionsList();
    }
    TreeSet<Integer> allPartitions = new TreeSet<>(committedPartitions);
    int count = offsetProtos.partitionCount(topic.getTopic());
    for (int partition = 0; partition < count; partition++) {
      allPartitions.add(partition);
    }
    if (allPartitions.isEmpty()) {
      // The topic is unknown. Use partition 0 as a placeholder, so that the response has a result
      // in which to report this.
      allPartitions.add(0);
    }
    return List.copyOf(allPartitions);
  }
}
