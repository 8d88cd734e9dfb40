package io.whence.service.group;

import io.smallrye.mutiny.Uni;
import io.whence.commit.DeletedOffset;
import io.whence.commit.Group;
import io.whence.commit.GroupOffsets;
import io.whence.model.TopicPartition;
import io.whence.service.call.CallScope;
import io.whence.service.request.FieldPath;
import io.whence.service.request.PartitionBudget;
import io.whence.service.request.QueryChecks;
import io.whence.source.LogSource;
import io.whence.v1.DeleteGroupRequest;
import io.whence.v1.DeleteGroupResponse;
import io.whence.v1.DeleteOffsetRequest;
import io.whence.v1.DeleteOffsetResponse;
import io.whence.v1.DeleteOffsetResult;
import io.whence.v1.TopicPartitions;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Handles DeleteOffset and DeleteGroup. */
public final class GroupDeletions {
  private GroupDeletions() {}

  public static Uni<DeleteGroupResponse> deleteGroup(DeleteGroupRequest request, CallScope scope) {
    GroupChecks.validateGroupIdForReadOrDelete(
        request.getGroup(), FieldPath.of("group"), request.getSource(), scope);
    GroupOffsets groups = scope.groupOffsets(scope.source(request.getSource()));
    return Uni.createFrom()
        .completionStage(groups.deleteGroup(request.getGroup(), scope.cancellation()))
        .map(count -> DeleteGroupResponse.newBuilder().setDeletedOffsetCount(count).build());
  }

  public static Uni<DeleteOffsetResponse> deleteOffsets(
      DeleteOffsetRequest request, CallScope scope) {
    check(request, scope);
    LogSource source = scope.source(request.getSource());
    GroupOffsets groups = scope.groupOffsets(source);
    String group = request.getGroup();
    scope
        .access()
        .requireGroupAndTopics(
            source.name(), group, request.getTopicsList().stream().map(TopicPartitions::getTopic));
    return groups
        .fetch(List.of(group), scope.brokerWait())
        .map(fetched -> List.copyOf(partitions(request, fetched.group(group))))
        .invoke(partitions -> scope.listener().onPartitions(scope.rpc(), partitions.size()))
        .chain(
            partitions ->
                Uni.createFrom()
                    .completionStage(groups.deleteOffsets(group, partitions, scope.cancellation())))
        .map(GroupDeletions::response);
  }

  private static void check(DeleteOffsetRequest request, CallScope scope) {
    GroupChecks.validateGroupIdForReadOrDelete(
        request.getGroup(), FieldPath.of("group"), request.getSource(), scope);
    QueryChecks.requireNonEmpty(request.getTopicsList(), "topics");
    PartitionBudget budget = new PartitionBudget(scope.limits().partitions(), "partitions");
    for (int i = 0; i < request.getTopicsCount(); i++) {
      GroupChecks.requireTopic(request.getTopics(i), FieldPath.of("topics", i), budget);
    }
  }

  /**
   * Returns the partitions whose offsets are to be deleted, in request order and without
   * duplicates.
   */
  private static Set<TopicPartition> partitions(
      DeleteOffsetRequest request, Optional<Group> group) {
    Map<String, List<Integer>> committed =
        group.map(GroupChecks::partitionsByTopic).orElse(Map.of());
    Set<TopicPartition> partitions = new LinkedHashSet<>();
    for (TopicPartitions topic : request.getTopicsList()) {
      List<Integer> partitionNumbers =
          topic.getPartitionsCount() > 0
              ? topic.getPartitionsList()
              : committed.getOrDefault(topic.getTopic(), List.of());
      partitionNumbers.forEach(
          partition -> partitions.add(new TopicPartition(topic.getTopic(), partition)));
    }
    return partitions;
  }

  private static DeleteOffsetResponse response(List<DeletedOffset> deleted) {
    DeleteOffsetResponse.Builder response = DeleteOffsetResponse.newBuilder();
    for (DeletedOffset offset : deleted) {
      DeleteOffsetResult.Builder result =
          DeleteOffsetResult.newBuilder()
              .setTopic(offset.partition().topic())
              .setPartition(offset.partition().partition());
      offset.offsetBefore().ifPresent(result::setOffsetBefore);
      response.addResults(result);
    }
    return response.build();
  }
}
