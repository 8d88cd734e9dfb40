package io.whence.commit.kafka;

import io.whence.commit.GroupKind;
import io.whence.commit.Membership;
import io.whence.commit.Membership.Member;
import io.whence.model.TopicPartition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.admin.ShareGroupDescription;
import org.apache.kafka.clients.admin.ShareMemberDescription;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.admin.StreamsGroupMemberDescription;
import org.apache.kafka.clients.admin.StreamsGroupSubtopologyDescription;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;

/** Converts the AdminClient's group descriptions to {@link Membership} objects. */
final class KafkaMemberships {
  private KafkaMemberships() {}

  static Membership ofConsumers(ConsumerGroupDescription group) {
    return membership(
        kind(group.type(), group.isSimpleConsumerGroup()),
        group.groupState(),
        group.members().stream().map(KafkaMemberships::member));
  }

  static Membership ofStreams(StreamsGroupDescription group) {
    Map<String, List<String>> inputTopics = new HashMap<>();
    for (StreamsGroupSubtopologyDescription subtopology : group.subtopologies()) {
      List<String> topics = new ArrayList<>(subtopology.sourceTopics());
      topics.addAll(subtopology.repartitionSourceTopics().keySet());
      inputTopics.put(subtopology.subtopologyId(), topics);
    }
    return membership(
        GroupKind.STREAMS,
        group.groupState(),
        group.members().stream().map(member -> member(member, inputTopics)));
  }

  static Membership ofShare(ShareGroupDescription group) {
    return membership(
        GroupKind.SHARE,
        group.groupState(),
        group.members().stream().map(KafkaMemberships::member));
  }

  static GroupKind kind(GroupType type, boolean simple) {
    return switch (type) {
      case CONSUMER -> GroupKind.CONSUMER;
      case STREAMS -> GroupKind.STREAMS;
      case SHARE -> GroupKind.SHARE;
      default -> simple ? GroupKind.SIMPLE : GroupKind.CLASSIC;
    };
  }

  static Member member(MemberDescription member) {
    return new Member(
        member.consumerId(),
        member.clientId(),
        member.host(),
        member.assignment().topicPartitions().stream().map(KafkaTypes::partition).toList(),
        member.groupInstanceId());
  }

  private static Member member(ShareMemberDescription member) {
    return new Member(
        member.consumerId(),
        member.clientId(),
        member.host(),
        member.assignment().topicPartitions().stream().map(KafkaTypes::partition).toList());
  }

  private static Member member(
      StreamsGroupMemberDescription member, Map<String, List<String>> inputTopics) {
    List<TopicPartition> partitions = new ArrayList<>();
    for (var tasks : member.assignment().activeTasks()) {
      for (String topic : inputTopics.getOrDefault(tasks.subtopologyId(), List.of())) {
        tasks.partitions().forEach(number -> partitions.add(new TopicPartition(topic, number)));
      }
    }
    return new Member(
        member.memberId(), member.clientId(), member.clientHost(), partitions, member.instanceId());
  }

  private static Membership membership(GroupKind kind, GroupState state, Stream<Member> members) {
    return new Membership(
        kind,
        Membership.State.valueOf(state.name()),
        members.sorted(Comparator.comparing(Member::id)).toList());
  }
}
