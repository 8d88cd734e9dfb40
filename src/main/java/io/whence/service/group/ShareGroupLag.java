package io.whence.service.group;

import static io.whence.v1.GroupKind.GROUP_KIND_SHARE;

import io.smallrye.mutiny.Uni;
import io.whence.commit.DescribedGroups;
import io.whence.commit.FetchedShareGroups;
import io.whence.commit.GroupKind;
import io.whence.commit.GroupOffsets;
import io.whence.commit.ShareOffset;
import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.service.call.CallErrors;
import io.whence.service.call.CallScope;
import io.whence.service.request.FieldPath;
import io.whence.service.request.PartitionBudget;
import io.whence.service.request.PartitionGuard;
import io.whence.v1.GetGroupLagRequest;
import io.whence.v1.GetGroupLagResponse;
import io.whence.v1.GroupLag;
import io.whence.v1.LagStatus;
import io.whence.v1.LagSum;
import io.whence.v1.PartitionLag;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Adds the lag of share groups to a GetGroupLag response. OffsetFetch returns no offsets for a
 * share group, so this class describes every group that has no committed offsets to find out
 * whether it is a share group. A share group acknowledges records in any order, so its lag cannot
 * be computed from the log and is requested from the broker instead. Immutable.
 */
public final class ShareGroupLag {
  private final GetGroupLagRequest request;
  private final CallScope scope;

  public ShareGroupLag(GetGroupLagRequest request, CallScope scope) {
    this.request = request;
    this.scope = scope;
  }

  public Uni<GetGroupLagResponse> addTo(GetGroupLagResponse response) {
    Set<String> candidates = names(response, ShareGroupLag::mayBeShareGroup);
    if (candidates.isEmpty()) {
      return Uni.createFrom().item(response);
    }
    GroupOffsets offsets = scope.groupOffsets(scope.source(request.getSource()));
    return offsets
        .describe(candidates, scope.brokerWait())
        .chain(described -> addShareOffsets(markShareGroups(response, described), offsets));
  }

  private static Set<String> names(GetGroupLagResponse response, Predicate<GroupLag> filter) {
    return response.getResultsList().stream()
        .filter(filter)
        .map(GroupLag::getGroup)
        .collect(Collectors.toSet());
  }

  private static boolean mayBeShareGroup(GroupLag group) {
    return switch (group.getKind()) {
      case GROUP_KIND_UNSPECIFIED, GROUP_KIND_SHARE -> !group.getExists() && !group.hasError();
      default -> false;
    };
  }

  /**
   * Sets the kind of each share group. A group that cannot be described fails, because reporting
   * that it has no offsets could be wrong.
   */
  private GetGroupLagResponse markShareGroups(
      GetGroupLagResponse response, DescribedGroups described) {
    GetGroupLagResponse.Builder marked = response.toBuilder();
    for (int i = 0; i < response.getResultsCount(); i++) {
      GroupLag group = response.getResults(i);
      if (mayBeShareGroup(group)) {
        marked.setResults(i, isolate(group, () -> withShareKind(group, described)));
      }
    }
    return marked.build();
  }

  private static GroupLag withShareKind(GroupLag group, DescribedGroups described) {
    return described
        .membership(group.getGroup())
        .filter(membership -> membership.kind() == GroupKind.SHARE)
        .map(share -> group.toBuilder().setKind(GROUP_KIND_SHARE).build())
        .orElse(group);
  }

  private Uni<GetGroupLagResponse> addShareOffsets(
      GetGroupLagResponse response, GroupOffsets offsets) {
    Set<String> names =
        names(response, group -> mayBeShareGroup(group) && group.getKind() == GROUP_KIND_SHARE);
    return names.isEmpty()
        ? Uni.createFrom().item(response)
        : offsets
            .fetchShareGroups(names, scope.brokerWait())
            .map(fetched -> replaceShareGroupResults(response, names, fetched));
  }

  private GroupLag isolate(GroupLag group, Supplier<GroupLag> result) {
    String name = group.getGroup();
    return PartitionGuard.isolateGroup(
        scope, name, result, error -> GroupLag.newBuilder().setGroup(name).setError(error).build());
  }

  private GetGroupLagResponse replaceShareGroupResults(
      GetGroupLagResponse response, Set<String> names, FetchedShareGroups fetched) {
    GetGroupLagResponse.Builder replaced = response.toBuilder();
    PartitionBudget budget = new PartitionBudget(scope.limits().partitions(), "partitions");
    for (int i = 0; i < response.getResultsCount(); i++) {
      GroupLag group = response.getResults(i);
      String name = group.getGroup();
      if (names.contains(name)) {
        boolean allTopics = request.getQueries(i).getTopicsCount() == 0;
        replaced.setResults(
            i, isolate(group, () -> result(group, fetched.offsets(name), allTopics)));
      }
      budget.add(replaced.getResults(i).getPartitionsCount(), FieldPath.of("queries", i));
    }
    return replaced.build();
  }

  private GroupLag result(GroupLag group, List<ShareOffset> offsets, boolean allTopics) {
    Map<TopicPartition, PartitionLag> rowsByPartition = new LinkedHashMap<>();
    offsets.forEach(offset -> rowsByPartition.put(offset.partition(), toPartitionLag(offset)));
    List<PartitionLag> rows =
        allTopics
            ? List.copyOf(rowsByPartition.values())
            : group.getPartitionsList().stream()
                .map(row -> rowsByPartition.getOrDefault(partition(row), withoutMember(row)))
                .toList();
    return group.toBuilder()
        .setKind(GROUP_KIND_SHARE)
        .setExists(!offsets.isEmpty())
        .clearPartitions()
        .addAllPartitions(rows)
        .setSum(sum(rows))
        .build();
  }

  private static TopicPartition partition(PartitionLag row) {
    return new TopicPartition(row.getTopic(), row.getPartition());
  }

  /**
   * Clears the fields that identify the assigned member, because several members of a share group
   * can consume one partition.
   */
  private static PartitionLag withoutMember(PartitionLag row) {
    return row.toBuilder().clearMemberId().clearClientId().clearHost().build();
  }

  private static PartitionLag toPartitionLag(ShareOffset offset) {
    PartitionLag.Builder row =
        PartitionLag.newBuilder()
            .setTopic(offset.partition().topic())
            .setPartition(offset.partition().partition())
            .setCommittedOffset(offset.startOffset());
    if (offset.lag().isEmpty()) {
      WhenceException failure =
          WhenceException.of(
              ErrorReason.UNSUPPORTED,
              "the broker reported no lag for this share group; it needs Kafka 4.2 or later and"
                  + " an available partition leader");
      return row.setStatus(LagStatus.LAG_STATUS_FAILED)
          .setError(CallErrors.partitionError(failure))
          .build();
    }
    long lag = Math.max(0, offset.lag().getAsLong());
    if (lag == 0) {
      // There are no unread records, so their age (staleness) and time span are also zero.
      row.setRecordLag(0).setStalenessMs(0).setSpanMs(0);
    }
    return row.setOffsetLag(lag)
        .setStatus(lag == 0 ? LagStatus.LAG_STATUS_CAUGHT_UP : LagStatus.LAG_STATUS_BEHIND)
        .build();
  }

  /**
   * Sums the lag of the partitions. For a partition that is behind, the exact number of unread
   * records ({@code record_lag}) is unknown, so the partition is reported in {@code
   * partitions_uncounted}. It also counts as failed, unless the request accepts inexact results
   * ({@code allow_bounded}).
   */
  private LagSum sum(List<PartitionLag> requested) {
    List<PartitionLag> rows = requested.stream().distinct().toList();
    int behind = count(rows, LagStatus.LAG_STATUS_BEHIND);
    int caughtUp = count(rows, LagStatus.LAG_STATUS_CAUGHT_UP);
    int failed = count(rows, LagStatus.LAG_STATUS_FAILED);
    LagSum.Builder sum =
        LagSum.newBuilder()
            .setPartitionCount(rows.size())
            .setOffsetLag(rows.stream().mapToLong(PartitionLag::getOffsetLag).sum())
            .setPartitionsWithoutOffset(rows.size() - behind - caughtUp - failed)
            .setPartitionsUncounted(behind)
            .setPartitionsFailed(failed + (request.getScan().getAllowBounded() ? 0 : behind));
    if (behind == 0 && caughtUp > 0) {
      sum.setMaxStalenessMs(0).setMaxSpanMs(0);
    }
    return sum.build();
  }

  private static int count(List<PartitionLag> rows, LagStatus status) {
    return (int) rows.stream().filter(row -> row.getStatus() == status).count();
  }
}
