package io.whence.server;

import static io.whence.server.MatrixData.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.whence.v1.ApplyResetRequest;
import io.whence.v1.ApplyResetResponse;
import io.whence.v1.CommitEntry;
import io.whence.v1.CommitOffsetRequest;
import io.whence.v1.CommitOffsetResponse;
import io.whence.v1.DeleteGroupRequest;
import io.whence.v1.ErrorReason;
import io.whence.v1.GroupKind;
import io.whence.v1.GroupMember;
import io.whence.v1.GroupState;
import io.whence.v1.GroupSummary;
import io.whence.v1.ListGroupsRequest;
import io.whence.v1.PlanResetRequest;
import io.whence.v1.PlanResetResponse;
import io.whence.v1.PlannedReset;
import io.whence.v1.ResetTarget;
import io.whence.v1.TopicPartitions;
import java.util.List;

/**
 * Checks one source's commits, resets and group listing against Kafka's own client. Each check
 * returns its cell of the broker compatibility table.
 */
record MatrixGroups(Client client, String source, MatrixData data) {
  private CommitOffsetResponse commitOffset(String group, long offset) {
    return client.groups.commitOffset(
        CommitOffsetRequest.newBuilder()
            .setSource(source)
            .setGroup(group)
            .addEntries(CommitEntry.newBuilder().setTopic(TOPIC).setNextOffset(offset))
            .build());
  }

  private PlanResetResponse plan(String group) {
    return client.groups.planReset(
        PlanResetRequest.newBuilder()
            .setSource(source)
            .setGroup(group)
            .addTopics(TopicPartitions.newBuilder().setTopic(TOPIC))
            .setTarget(ResetTarget.newBuilder().setAtOrAfter(MatrixReads.at(30)))
            .build());
  }

  private ApplyResetResponse apply(PlanResetResponse plan) {
    return client.groups.applyReset(
        ApplyResetRequest.newBuilder().setSource(source).setPlanId(plan.getPlanId()).build());
  }

  /**
   * Returns the table cell for a commit: "Not atomic" if the response warns about concurrent
   * commits, and otherwise "Yes".
   */
  private static String guarantee(List<String> warnings) {
    assertThat(warnings)
        .hasSizeLessThan(2)
        .allMatch(warning -> warning.contains("concurrent commit"));
    return warnings.isEmpty() ? "Yes" : "Not atomic";
  }

  private static void assertRejectedAsGroupActive(Runnable call) {
    assertThat(Client.reason(Client.failure(call))).isEqualTo("GROUP_ACTIVE");
  }

  String commit() throws Exception {
    String group = "commit-" + source;
    data.withMember(group, () -> assertRejectedAsGroupActive(() -> commitOffset(group, 10)));
    CommitOffsetResponse response = commitOffset(group, 20);
    commitOffset("new-" + source, 5);

    assertThat(commitOffset(group, 19).getResults(0).getError().getReason())
        .isEqualTo(ErrorReason.ERROR_REASON_REGRESSION);
    assertThat(data.committed(group)).containsExactly(20L);
    assertThat(data.committed("new-" + source)).containsExactly(5L);
    return guarantee(response.getWarningsList());
  }

  String reset() throws Exception {
    String group = "reset-" + source;
    assertThat(plan(group).getCreatesGroup()).isTrue();
    data.commit(group, 100);
    data.withMember(
        group,
        () -> {
          PlanResetResponse active = plan(group);
          assertThat(active.getMembersList())
              .extracting(GroupMember::getClientId)
              .containsExactly("reader");
          assertRejectedAsGroupActive(() -> apply(active));
        });
    PlanResetResponse plan = plan(group);
    ApplyResetResponse applied = apply(plan);

    assertThat(plan.getMayExpireEarly()).isTrue();
    assertThat(plan.getPartitionsList())
        .extracting(PlannedReset::getRecordsReplayed)
        .containsExactly(70L, 70L);
    assertThat(data.committed(group)).containsExactly(30L, 30L);
    return guarantee(applied.getWarningsList());
  }

  String listAndDelete() throws Exception {
    var request = ListGroupsRequest.newBuilder().setSource(source).setIncludeMembers(true).build();
    data.withMember(
        "listed",
        () ->
            assertThat(client.groups.listGroups(request).getGroupsList())
                .extracting(
                    GroupSummary::getGroup,
                    GroupSummary::getKind,
                    GroupSummary::getState,
                    GroupSummary::getMembersCount)
                .contains(
                    tuple("listed", GroupKind.GROUP_KIND_CLASSIC, GroupState.GROUP_STATE_STABLE, 1),
                    tuple("", GroupKind.GROUP_KIND_SIMPLE, GroupState.GROUP_STATE_EMPTY, 0)));

    client.groups.deleteGroup(
        DeleteGroupRequest.newBuilder().setSource(source).setGroup("").build());
    assertThat(data.committed("")).isEmpty();
    return "Yes";
  }
}
