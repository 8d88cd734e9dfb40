package io.whence.service.group;

import io.smallrye.mutiny.Uni;
import io.whence.commit.DescribedGroups;
import io.whence.commit.Group;
import io.whence.commit.GroupKind;
import io.whence.commit.GroupOffsets;
import io.whence.commit.Membership;
import io.whence.commit.StopAdvice;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.reset.ResetRequest;
import io.whence.reset.ResetTarget;
import io.whence.service.call.CallScope;
import io.whence.source.LogSource;
import io.whence.v1.PlanResetResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Produces the warnings for a plan to reset a consumer group's offsets. There is a warning if the
 * group has active members, if the group does not exist (its name may be misspelled), if it may
 * belong to a job that never joins it, if the new offsets may expire early, or if the plan omits
 * some partitions.
 */
final class ResetRisks {
  private static final String MAY_HAVE_NO_EFFECT =
      "the reset may have no effect: no consumer has joined this group, and Kafka cannot show"
          + " whether a job that assigns its own partitions is running. Stop such a job first."
          + " Flink and Spark keep their own offsets, and ignore a reset when they restore a"
          + " checkpoint or savepoint";

  private ResetRisks() {}

  /**
   * Returns a partial response that contains only the group-level warnings and flags. The caller
   * merges this response into the plan. Rejects share groups.
   */
  static Uni<PlanResetResponse> check(ResetRequest reset, LogSource source, CallScope scope) {
    Group group = reset.group();
    GroupOffsets offsets = scope.groupOffsets(source);
    return offsets
        .describe(List.of(group.name()), scope.brokerWait())
        .map(
            described ->
                membershipWarnings(group, described)
                    .addAllWarnings(skippedPartitionWarnings(reset, source))
                    .addAllWarnings(offsets.commitWarnings())
                    .build());
  }

  /**
   * Returns warnings about the topics and partitions that a plan skips by default, when the request
   * does not list any topics.
   */
  private static List<String> skippedPartitionWarnings(ResetRequest reset, LogSource source) {
    if (reset.explicitPartitions()) {
      return List.of();
    }
    List<String> streamsInternalTopics = new ArrayList<>();
    List<String> partiallyResetTopics = new ArrayList<>();
    reset.partitions().stream()
        .collect(Collectors.groupingBy(TopicPartition::topic, TreeMap::new, Collectors.counting()))
        .forEach(
            (topic, plannedPartitionCount) -> {
              if (reset.skipsStreamsTopic(topic)) {
                streamsInternalTopics.add(topic);
              } else if (resolvesWithoutOffset(reset.target())
                  && plannedPartitionCount < partitionCount(source, topic)) {
                partiallyResetTopics.add(topic);
              }
            });
    List<String> warnings = new ArrayList<>();
    if (!streamsInternalTopics.isEmpty()) {
      warnings.add(
          "Kafka Streams internal topics are skipped unless named: "
              + String.join(", ", streamsInternalTopics)
              + ". State stores keep their contents; kafka-streams-application-reset clears them");
    }
    if (!partiallyResetTopics.isEmpty()) {
      warnings.add(
          "partitions without a committed offset are not reset; to include them, name their topics: "
              + String.join(", ", partiallyResetTopics));
    }
    return warnings;
  }

  /**
   * Returns whether the reset target can be applied to a partition that has no committed offset. If
   * it cannot, such a partition is skipped even when the request lists it.
   */
  private static boolean resolvesWithoutOffset(ResetTarget target) {
    return !(target instanceof ResetTarget.ShiftBy
        || target instanceof ResetTarget.Current
        || target instanceof ResetTarget.OfGroup
        || target instanceof ResetTarget.OfSourceGroup);
  }

  /**
   * Returns the topic's partition count, or 0 if the topic is unavailable. In that case the plan
   * reports the error for each of the topic's partitions.
   */
  private static int partitionCount(LogSource source, String topic) {
    try {
      return source.topic(topic).partitionCount();
    } catch (WhenceException e) {
      return 0;
    }
  }

  static PlanResetResponse.Builder membershipWarnings(Group group, DescribedGroups described) {
    PlanResetResponse.Builder plan = PlanResetResponse.newBuilder();
    Optional<Membership> fromKafka;
    try {
      fromKafka = described.membership(group.name());
    } catch (WhenceException e) {
      // A group with a custom protocol can still commit offsets, and can be reset once it stops.
      if (e.metadata().containsKey("protocol_type") && group.isEmpty()) {
        throw e;
      }
      return plan.addWarnings("could not check the group's members and state: " + e.getMessage());
    }
    Membership membership = fromKafka.orElseGet(() -> membershipFromOffsets(group));
    membership.rejectShareGroup(group.name());
    if (!membership.members().isEmpty()) {
      plan.addAllMembers(MembershipProtos.members(membership))
          .addWarnings(
              "the group has active members; stop them before applying the plan: "
                  + Membership.summary(membership.members())
                  + StopAdvice.of(membership.members()));
    } else if (membership.state() == Membership.State.DEAD && group.isEmpty()) {
      plan.setCreatesGroup(true).addWarnings("the group does not exist; this reset creates it");
    } else if (membership.kind() == GroupKind.CLASSIC) {
      plan.setMayExpireEarly(true)
          .addWarnings(
              "start the consumers soon: offsets expire once the group has been empty for"
                  + " offsets.retention.minutes (7 days by default), and a reset does not restart"
                  + " that timer");
    }
    if (fromKafka.isPresent()
        && membership.kind() == GroupKind.SIMPLE
        && membership.members().isEmpty()) {
      plan.addWarnings(MAY_HAVE_NO_EFFECT);
    }
    return plan;
  }

  /**
   * Derives a group's membership when there is no group coordinator to query, as for offsets that
   * Whence stores itself. Such a group has no members, and exists only if it has committed offsets.
   */
  private static Membership membershipFromOffsets(Group group) {
    return group.isEmpty()
        ? Membership.ABSENT
        : new Membership(group.state().kind(), Membership.State.EMPTY, List.of());
  }
}
