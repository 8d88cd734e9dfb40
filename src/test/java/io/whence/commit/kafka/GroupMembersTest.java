package io.whence.commit.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.commit.Membership;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.MemberAssignment;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class GroupMembersTest {
  private static Membership.Member member(String id, String... topics) {
    Set<TopicPartition> partitions =
        List.of(topics).stream()
            .map(topic -> new TopicPartition(topic, 0))
            .collect(Collectors.toSet());
    return KafkaMemberships.member(
        new MemberDescription(
            id,
            Optional.empty(),
            Optional.empty(),
            "app",
            "/10.0.0.7",
            new MemberAssignment(partitions),
            Optional.empty(),
            Optional.empty(),
            Optional.empty()));
  }

  @Test
  void activeGroupError_listsMembersWithClientHostAndTopics() {
    WhenceException failure =
        GroupMembers.activeGroupError("g", List.of(member("m1", "u", "t"), member("m2")));
    assertThat(failure.reason()).isEqualTo(ErrorReason.GROUP_ACTIVE);
    assertThat(failure.metadata())
        .containsEntry("group", "g")
        .containsEntry(
            "members",
            "m1 (client app at 10.0.0.7, topics: t, u); m2 (client app at 10.0.0.7, topics: none)");
    assertThat(failure).hasMessageContaining("stop them first: m1 (client app");
  }

  @Test
  void manyMembersAndTopics_errorListsOnlyTheFirstFew() {
    List<Membership.Member> many =
        IntStream.range(0, 13)
            .mapToObj(i -> member("m" + i, "a", "b", "c", "d", "e", "f", "g"))
            .toList();
    assertThat(GroupMembers.activeGroupError("g", many).metadata().get("members"))
        .contains("topics: a, b, c, d, e and 2 more", "m9 (")
        .doesNotContain("m10 (")
        .endsWith("; and 3 more");
  }

  @Test
  void activeGroupErrorWithoutMembers_statesThatMemberListIsUnavailable() {
    assertThat(GroupMembers.activeGroupError("g", List.of()).metadata().get("members"))
        .isEqualTo("member list unavailable");
  }
}
