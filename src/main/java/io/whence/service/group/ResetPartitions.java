package io.whence.service.group;

import io.whence.commit.Group;
import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.reset.ResetTarget;
import io.whence.service.call.CallLimits;
import io.whence.service.request.BadRequests;
import io.whence.service.request.FieldPath;
import io.whence.service.request.PartitionBudget;
import io.whence.source.LogSource;
import io.whence.v1.PlanResetRequest;
import io.whence.v1.TopicPartitions;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Selects the partitions whose committed offsets a PlanReset request will reset. */
final class ResetPartitions {
  private static final FieldPath TOPICS = FieldPath.of("topics");

  private ResetPartitions() {}

  /** Rejects malformed or oversized requests without reading any topic metadata. */
  static void check(PlanResetRequest request, CallLimits limits) {
    PartitionBudget budget = budget(limits);
    for (int i = 0; i < request.getTopicsCount(); i++) {
      GroupChecks.requireTopic(request.getTopics(i), FieldPath.of("topics", i), budget);
    }
    boolean hasExplicitOffsets = request.getTarget().hasOffsets();
    if (hasExplicitOffsets && request.getTopicsCount() > 0) {
      throw BadRequests.invalid(
          TOPICS,
          request.getTopicsCount() + " topics",
          "target.offsets already selects the partitions; omit topics");
    }
    if (hasExplicitOffsets) {
      budget.add(
          request.getTarget().getOffsets().getOffsetsCount(),
          FieldPath.of("target").child("offsets"));
    }
  }

  /** Returns whether the request lists topics or partitions explicitly. */
  static boolean areExplicit(PlanResetRequest request, ResetTarget target) {
    return request.getTopicsCount() > 0 || target instanceof ResetTarget.Offsets;
  }

  /** Returns the topics that the request names without a partition list. */
  static Set<String> wholeTopics(PlanResetRequest request) {
    return request.getTopicsList().stream()
        .filter(topic -> topic.getPartitionsCount() == 0)
        .map(TopicPartitions::getTopic)
        .collect(Collectors.toSet());
  }

  /** Returns the topics that {@link #of} will select from. */
  static List<String> topics(PlanResetRequest request, ResetTarget target, Group group) {
    if (target instanceof ResetTarget.Offsets explicit) {
      return explicit.offsets().keySet().stream().map(TopicPartition::topic).distinct().toList();
    }
    return request.getTopicsCount() > 0
        ? request.getTopicsList().stream().map(TopicPartitions::getTopic).toList()
        : referenceGroup(target, group).topics();
  }

  /** Returns the distinct partitions to reset. */
  static List<TopicPartition> of(
      PlanResetRequest request,
      ResetTarget target,
      Group group,
      LogSource source,
      CallLimits limits) {
    if (target instanceof ResetTarget.Offsets explicit) {
      return List.copyOf(explicit.offsets().keySet());
    }
    if (request.getTopicsCount() > 0) {
      return requestedPartitions(request.getTopicsList(), source, budget(limits));
    }
    Group reference = referenceGroup(target, group);
    if (reference.isEmpty()) {
      String name = BadRequests.truncateForDisplay(reference.name());
      throw WhenceException.of(
          ErrorReason.INVALID_ARGUMENT,
          "no such group: '"
              + name
              + "' has no committed offsets in source '"
              + source.name()
              + "'; check the name, or select topics to create the group",
          "field",
          "topics",
          "value",
          "",
          "group",
          name);
    }
    budget(limits).add(reference.offsetCount(), TOPICS);
    return reference.partitions();
  }

  /**
   * Returns the group whose committed offsets determine the partitions when the request lists no
   * topics: the group being copied, if any, and otherwise the group being reset.
   */
  private static Group referenceGroup(ResetTarget target, Group group) {
    if (target instanceof ResetTarget.OfGroup copyFrom) {
      return copyFrom.group();
    }
    return target instanceof ResetTarget.OfSourceGroup copyFrom ? copyFrom.group() : group;
  }

  private static PartitionBudget budget(CallLimits limits) {
    return new PartitionBudget(limits.partitions(), "partitions");
  }

  private static List<TopicPartition> requestedPartitions(
      List<TopicPartitions> topics, LogSource source, PartitionBudget budget) {
    Set<TopicPartition> partitions = new LinkedHashSet<>();
    for (int i = 0; i < topics.size(); i++) {
      TopicPartitions topic = topics.get(i);
      FieldPath field = FieldPath.of("topics", i);
      List<Integer> numbers = partitionNumbers(topic, source);
      budget.add(numbers.size(), field);
      for (int number : numbers) {
        TopicPartition partition = new TopicPartition(topic.getTopic(), number);
        if (!partitions.add(partition)) {
          throw duplicatePartitionError(field, partition);
        }
      }
    }
    return new ArrayList<>(partitions);
  }

  private static List<Integer> partitionNumbers(TopicPartitions topic, LogSource source) {
    if (topic.getPartitionsCount() > 0) {
      return topic.getPartitionsList();
    }
    return IntStream.range(0, source.topic(topic.getTopic()).partitionCount()).boxed().toList();
  }

  static WhenceException duplicatePartitionError(FieldPath field, TopicPartition partition) {
    return BadRequests.invalid(
        field,
        partition,
        "partition "
            + partition.partition()
            + " of topic '"
            + BadRequests.truncateForDisplay(partition.topic())
            + "' is listed twice; list each partition once");
  }
}
