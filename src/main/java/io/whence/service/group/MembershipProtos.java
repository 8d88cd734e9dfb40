package io.whence.service.group;

import io.whence.commit.DescribedGroups;
import io.whence.commit.Group;
import io.whence.commit.Membership;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.service.call.CallErrors;
import io.whence.v1.GroupMember;
import io.whence.v1.GroupState;
import io.whence.v1.GroupSummary;
import io.whence.v1.TopicPartitions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Converts group membership to protobuf. */
final class MembershipProtos {
  private MembershipProtos() {}

  /** Adds a group's state and members to its summary, or the error that prevented reading them. */
  static void addTo(GroupSummary.Builder summary, Group group, DescribedGroups described) {
    try {
      described
          .membership(group.name())
          .ifPresent(
              membership ->
                  summary
                      .setState(state(membership.state()))
                      .addAllMembers(members(membership))
                      .addAllUnsubscribedTopics(membership.unsubscribedTopics(group.topics())));
    } catch (WhenceException e) {
      summary.setMembersError(CallErrors.partitionError(e));
    }
  }

  static List<GroupMember> members(Membership membership) {
    return membership.members().stream().map(MembershipProtos::member).toList();
  }

  private static GroupMember member(Membership.Member member) {
    Map<String, TopicPartitions.Builder> topics = new LinkedHashMap<>();
    for (TopicPartition partition : member.assignment()) {
      topics
          .computeIfAbsent(partition.topic(), name -> TopicPartitions.newBuilder().setTopic(name))
          .addPartitions(partition.partition());
    }
    GroupMember.Builder result =
        GroupMember.newBuilder()
            .setMemberId(member.id())
            .setClientId(member.clientId())
            .setHost(member.host());
    topics.values().forEach(result::addAssignment);
    return result.build();
  }

  static GroupState state(Membership.State state) {
    return state == Membership.State.UNKNOWN
        ? GroupState.GROUP_STATE_UNSPECIFIED
        : GroupState.valueOf("GROUP_STATE_" + state.name());
  }
}
