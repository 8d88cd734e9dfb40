package io.whence.cli.group;

import com.google.common.base.Enums;
import io.whence.cli.options.Client;
import io.whence.cli.options.ScanBudgetOption;
import io.whence.cli.output.CallFailedException;
import io.whence.cli.output.Failure;
import io.whence.v1.ErrorReason;
import io.whence.v1.GetGroupLagRequest;
import io.whence.v1.GetGroupLagResponse;
import io.whence.v1.GroupKind;
import io.whence.v1.GroupLag;
import io.whence.v1.GroupSummary;
import io.whence.v1.LagSum;
import io.whence.v1.ListGroupsRequest;
import io.whence.v1.ListGroupsResponse;
import io.whence.v1.PartitionError;
import io.whence.v1.PartitionLag;
import io.whence.v1.TopicPartitions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The lag of the selected consumer groups. Immutable.
 *
 * @param listing the state and members of these groups; empty unless requested
 */
record LagReport(GetGroupLagResponse lag, ListGroupsResponse listing) {
  /**
   * The target number of committed offsets per GetGroupLag call. This is well below the server's
   * default limit on partitions per request, because partitions without a committed offset also
   * count toward that limit.
   */
  private static final int OFFSETS_PER_REQUEST = 2_000;

  /** The kind of lag by which groups are ranked. */
  enum Order {
    time,
    offsets
  }

  /** Returns the named groups in the given order, without their state and members. */
  static LagReport forGroupIds(
      Client client,
      GetGroupLagRequest template,
      List<String> groups,
      List<TopicPartitions> topics) {
    return new LagReport(
        fetch(client, template, groups, topics), ListGroupsResponse.getDefaultInstance());
  }

  /** Returns the named groups that pass the filter, with their state and members. */
  static LagReport forGroupIdsWithMembers(
      Client client,
      GetGroupLagRequest template,
      List<String> groups,
      List<TopicPartitions> topics,
      Predicate<GroupSummary> filter) {
    ListGroupsResponse.Builder listing = ListGroupsResponse.newBuilder();
    List<String> selected = new ArrayList<>(groups);
    for (String name : new LinkedHashSet<>(groups)) {
      Optional<GroupSummary> group = GroupPages.describe(client, template.getSource(), name);
      if (filter.test(group.orElse(GroupSummary.getDefaultInstance()))) {
        group.ifPresent(listing::addGroups);
      } else {
        selected.removeIf(name::equals);
      }
    }
    return new LagReport(
        selected.isEmpty()
            ? GetGroupLagResponse.getDefaultInstance()
            : fetch(client, template, selected, topics),
        listing.build());
  }

  /**
   * Returns every group that passes the filter and consumes any of the given topics. Groups with
   * failures come first, then groups that have unread records in a partition with no committed
   * offset, and then the remaining groups by descending lag.
   */
  static LagReport forAllGroups(
      Client client,
      GetGroupLagRequest template,
      List<TopicPartitions> topics,
      Predicate<GroupSummary> filter,
      Order order) {
    ListGroupsResponse listing =
        GroupPages.fetchAllPages(
            client,
            ListGroupsRequest.newBuilder().setSource(template.getSource()).setIncludeMembers(true));
    List<GroupSummary> matching = listing.getGroupsList().stream().filter(filter).toList();
    List<GroupSummary> candidates =
        matching.stream()
            .filter(
                group ->
                    template.getIncludeMembers() || group.getKind() != GroupKind.GROUP_KIND_SHARE)
            .toList();
    GetGroupLagResponse.Builder combined =
        GetGroupLagResponse.newBuilder().setSource(listing.getSource());
    combined.mergeFrom(fetchBatches(client, template, batches(candidates), topics));
    List<GroupLag> sortedGroups =
        new LagReport(combined.build(), listing)
            .rows().stream()
                .filter(row -> topics.isEmpty() || consumesAnyPartition(row.lag(), row.summary()))
                .map(Row::lag)
                .sorted(worstFirst(order))
                .toList();
    Set<String> names = sortedGroups.stream().map(GroupLag::getGroup).collect(Collectors.toSet());
    ListGroupsResponse.Builder filteredListing = listing.toBuilder().clearGroups();
    candidates.stream()
        .filter(group -> names.contains(group.getGroup()))
        .forEach(filteredListing::addGroups);
    if (candidates.size() < matching.size()) {
      filteredListing.addWarnings("share groups are omitted; add --wide for their lag");
    }
    return new LagReport(
        combined.clearResults().addAllResults(sortedGroups).build(), filteredListing.build());
  }

  /**
   * Returns whether the group has a committed offset or an assigned member for any partition in its
   * lag result. Also returns true if the result has an error, so that the error is shown.
   */
  private static boolean consumesAnyPartition(GroupLag group, GroupSummary summary) {
    List<TopicPartitions> assignments =
        summary.getMembersList().stream()
            .flatMap(member -> member.getAssignmentList().stream())
            .toList();
    return group.hasError()
        || group.getPartitionsList().stream()
            .anyMatch(
                lag -> lag.hasCommittedOffset() || lag.hasError() || isAssigned(assignments, lag));
  }

  private static boolean isAssigned(List<TopicPartitions> assignments, PartitionLag lag) {
    return assignments.stream()
        .filter(topic -> topic.getTopic().equals(lag.getTopic()))
        .anyMatch(topic -> topic.getPartitionsList().contains(lag.getPartition()));
  }

  List<String> missingGroups() {
    return lag.getResultsList().stream()
        .filter(group -> !group.getExists() && !group.hasError())
        .filter(group -> group.getMemberCount() == 0 && !LagCells.isShareGroup(group))
        .map(GroupLag::getGroup)
        .toList();
  }

  /** A group's lag and its summary, which is empty if the group is not in the listing. */
  record Row(GroupLag lag, GroupSummary summary) {
    LagSum sum() {
      return lag.getSum();
    }
  }

  List<Row> rows() {
    Map<String, GroupSummary> summaries = new HashMap<>();
    listing.getGroupsList().forEach(group -> summaries.put(group.getGroup(), group));
    return lag.getResultsList().stream()
        .map(
            group ->
                new Row(
                    group,
                    summaries.getOrDefault(group.getGroup(), GroupSummary.getDefaultInstance())))
        .toList();
  }

  private static Comparator<GroupLag> worstFirst(Order order) {
    return Comparator.comparing(
            (GroupLag group) ->
                group.hasError()
                    || group.getPartitionsList().stream().anyMatch(PartitionLag::hasError))
        .thenComparing(group -> group.getSum().getUncommittedBacklogOffsets() > 0)
        .thenComparingLong(group -> order == Order.time ? LagCells.largestKnownTimeLagMs(group) : 0)
        .thenComparingLong(group -> group.getSum().getOffsetLag())
        .reversed();
  }

  private static List<List<String>> batches(List<GroupSummary> groups) {
    List<List<String>> batches = new ArrayList<>();
    long offsets = 0;
    for (GroupSummary group : groups) {
      offsets += group.getOffsetCount();
      if (batches.isEmpty() || offsets > OFFSETS_PER_REQUEST) {
        batches.add(new ArrayList<>());
        offsets = group.getOffsetCount();
      }
      batches.get(batches.size() - 1).add(group.getGroup());
    }
    return batches;
  }

  /**
   * Calls GetGroupLag for each batch of groups, and divides the scan budget (the bytes that the
   * server may fetch from Kafka) among the calls. Throws only if every call fails.
   */
  private static GetGroupLagResponse fetchBatches(
      Client client,
      GetGroupLagRequest template,
      List<List<String>> batches,
      List<TopicPartitions> topics) {
    GetGroupLagRequest.Builder batchRequest = template.toBuilder();
    if (batches.size() > 1) {
      long budget =
          template.getScan().hasMaxBytes()
              ? template.getScan().getMaxBytes()
              : ScanBudgetOption.DEFAULT_BYTES;
      batchRequest.getScanBuilder().setMaxBytes(budget / batches.size());
    }
    GetGroupLagResponse.Builder combined = GetGroupLagResponse.newBuilder();
    int failedCalls = 0;
    for (List<String> batch : batches) {
      try {
        combined.mergeFrom(fetchOrSplitBatch(client, batchRequest.build(), batch, topics));
      } catch (CallFailedException e) {
        if (++failedCalls == batches.size()) {
          throw e;
        }
        PartitionError error = groupError(Failure.of(e));
        batch.forEach(group -> combined.addResultsBuilder().setGroup(group).setError(error));
      }
    }
    return combined.build();
  }

  private static PartitionError groupError(Failure failure) {
    String reason = failure.reason().isEmpty() ? failure.status() : failure.reason();
    return PartitionError.newBuilder()
        .setReason(
            Enums.getIfPresent(ErrorReason.class, "ERROR_REASON_" + reason)
                .or(ErrorReason.ERROR_REASON_UNSPECIFIED))
        .setMessage(failure.message())
        .setRetriable(
            Set.of("UNAVAILABLE", "DEADLINE_EXCEEDED", "RESOURCE_EXHAUSTED")
                .contains(failure.status()))
        .putAllMetadata(failure.metadata())
        .build();
  }

  /**
   * Fetches the lag of a batch of groups. If the request exceeds the server's partition limit,
   * splits the batch in half and retries each half.
   */
  private static GetGroupLagResponse fetchOrSplitBatch(
      Client client,
      GetGroupLagRequest template,
      List<String> groups,
      List<TopicPartitions> topics) {
    try {
      return fetch(client, template, groups, topics);
    } catch (CallFailedException e) {
      int half = groups.size() / 2;
      if (half == 0 || !Failure.of(e).reason().equals("LIMIT_EXCEEDED")) {
        throw e;
      }
      return fetchBatches(
          client,
          template,
          List.of(groups.subList(0, half), groups.subList(half, groups.size())),
          topics);
    }
  }

  private static GetGroupLagResponse fetch(
      Client client,
      GetGroupLagRequest template,
      List<String> groups,
      List<TopicPartitions> topics) {
    GetGroupLagRequest.Builder request = template.toBuilder();
    groups.forEach(group -> request.addQueriesBuilder().setGroup(group).addAllTopics(topics));
    return client.groups(service -> service.getGroupLag(request.build()));
  }
}
