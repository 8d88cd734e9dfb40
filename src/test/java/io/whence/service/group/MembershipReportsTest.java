package io.whence.service.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.commit.DescribedGroups;
import io.whence.commit.Group;
import io.whence.commit.GroupKind;
import io.whence.commit.Membership;
import io.whence.commit.Membership.Member;
import io.whence.commit.Membership.State;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import io.whence.v1.GroupMember;
import io.whence.v1.GroupSummary;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests how group listings and reset plans report a group's state and members. */
class MembershipReportsTest {
  private static final Group GROUP = Group.empty("g");
  private static final Member MEMBER =
      new Member("m1", "app", "/10.0.0.7", List.of(ResetCalls.orders(2), ResetCalls.orders(0)));

  private static DescribedGroups described(GroupKind kind, State state, Member... members) {
    return name -> Optional.of(new Membership(kind, state, List.of(members)));
  }

  private static GroupSummary summary(DescribedGroups described) {
    GroupSummary.Builder summary = GroupSummary.newBuilder();
    MembershipProtos.addTo(summary, GROUP, described);
    return summary.build();
  }

  @Test
  void resetPlan_groupHasActiveMembers_listsTheMembersAndWarns() {
    DescribedGroups active = described(GroupKind.CLASSIC, State.STABLE, MEMBER);
    var plan = ResetRisks.membershipWarnings(GROUP, active);

    assertThat(plan.getMembersList())
        .isEqualTo(summary(active).getMembersList())
        .containsExactly(
            GroupMember.newBuilder()
                .setMemberId("m1")
                .setClientId("app")
                .setHost("10.0.0.7")
                .addAssignment(ResetCalls.topic("orders", 0, 2))
                .build());
    assertThat(plan.getWarningsList()).singleElement().asString().contains("m1 (client app");
    assertThat(plan.getCreatesGroup()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "SIMPLE, DEAD, true, false",
    "CLASSIC, EMPTY, false, true",
    "SIMPLE, EMPTY, false, false",
    "CONSUMER, EMPTY, false, false"
  })
  void resetPlan_inactiveGroup_warnsIfGroupWillBeCreatedOrOffsetsMayExpireEarly(
      GroupKind kind, State state, boolean creates, boolean expires) {
    var plan = ResetRisks.membershipWarnings(GROUP, described(kind, state));

    assertThat(plan.getCreatesGroup()).isEqualTo(creates);
    assertThat(plan.getMayExpireEarly()).isEqualTo(expires);
    int neverJoined = kind == GroupKind.SIMPLE ? 1 : 0;
    assertThat(plan.getWarningsList())
        .hasSize((creates || expires ? 1 : 0) + neverJoined)
        .filteredOn(warning -> warning.contains("may have no effect"))
        .hasSize(neverJoined);
  }

  @Test
  void resetPlan_groupOutsideKafka_doesNotWarnAboutJobs() {
    assertThat(ResetRisks.membershipWarnings(GROUP, name -> Optional.empty()).getWarningsList())
        .containsExactly("the group does not exist; this reset creates it");
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "UNKNOWN")
  void eachGroupState_isReportedAndUnsubscribedTopicsAreListedOnlyIfStable(
      org.apache.kafka.common.GroupState kafka) {
    Membership membership =
        new Membership(GroupKind.CLASSIC, State.valueOf(kafka.name()), List.of(MEMBER));

    assertThat(summary(name -> Optional.of(membership)).getState().name()).endsWith(kafka.name());
    assertThat(membership.unsubscribedTopics(List.of("old", "orders")))
        .isEqualTo(membership.state() == State.STABLE ? List.of("old") : List.of());
  }

  @Test
  void describeGroupsFails_errorIsReportedWithoutFailingTheCall() {
    DescribedGroups failing =
        name -> {
          throw WhenceException.of(ErrorReason.LEADER_UNAVAILABLE, "timed out");
        };
    var plan = ResetRisks.membershipWarnings(GROUP, failing);

    assertThat(summary(failing).getMembersError().getMessage()).isEqualTo("timed out");
    assertThat(plan.getWarningsList()).singleElement().asString().contains("timed out");
    assertThat(plan.getCreatesGroup()).isFalse();
  }

  @Test
  void shareGroup_resetPlanIsRejected() {
    assertThatThrownBy(
            () -> ResetRisks.membershipWarnings(GROUP, described(GroupKind.SHARE, State.EMPTY)))
        .hasMessageContaining("is a share group");
  }
}
