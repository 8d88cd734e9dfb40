package io.whence.cli.group;

import static io.whence.cli.group.ResetResponses.applied;
import static io.whence.cli.group.ResetResponses.fallback;
import static io.whence.cli.group.ResetResponses.move;
import static io.whence.cli.group.ResetResponses.plan;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.rpc.Code;
import io.whence.cli.CommandFixture;
import io.whence.cli.FakeServer;
import io.whence.v1.AppliedReset;
import io.whence.v1.ApplyResetRequest;
import io.whence.v1.GroupMember;
import io.whence.v1.GroupState;
import io.whence.v1.GroupSummary;
import io.whence.v1.ListGroupsRequest;
import io.whence.v1.ListGroupsResponse;
import io.whence.v1.PlanResetRequest;
import io.whence.v1.PlanResetResponse;
import java.io.ByteArrayInputStream;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResetWaitTest extends CommandFixture {
  private static final long TARGET_MS = 1_709_964_000_000L;

  @Test
  void groupBecomesEmptyDuringWait_plansAgainWithOriginalTargetTimestamp() {
    server.answer(running(plan("g", move(0, 50, 42)).setTargetTimestampMs(TARGET_MS)));
    server.fail(FakeServer.failure(Code.UNAVAILABLE, "DRAINING", "restarting", Map.of()));
    listAs(GroupState.GROUP_STATE_PREPARING_REBALANCE);
    listAs(GroupState.GROUP_STATE_EMPTY);
    server.answer(plan("g", move(0, 77, 42)).setPlanId("new").build());
    server.answer(applied("g", AppliedReset.newBuilder()));

    assertThat(run("reset g --by-duration 2h --wait 10m --apply".split(" "))).isZero();
    assertThat(appliedPlans()).containsExactly("new");
    assertThat(server.requests(PlanResetRequest.class).get(1).getTarget().getAtOrAfter())
        .satisfies(time -> assertThat(time.getEpochMs()).isEqualTo(TARGET_MS));
    assertThat(out.toString()).containsPattern("(?s)move +50 +42.*move +77 +42");
    assertThat(err.toString()).containsOnlyOnce("for the members of group 'g' to stop");
  }

  @Test
  void inactiveGroup_isResetWithoutWaiting() {
    server.answer(plan("g", move(0, 50, 42)).build());
    server.answer(applied("g", AppliedReset.newBuilder()));

    assertThat(run("reset g --to-offset 42 --wait 10m --apply".split(" "))).isZero();
    assertThat(appliedPlans()).containsExactly("plan-g");
    assertThat(server.requests(ListGroupsRequest.class)).isEmpty();
  }

  @Test
  void consumerJoinsBeforePlanIsApplied_waitsUntilGroupIsEmptyThenResets() {
    server.answer(plan("g", move(0, 50, 42)).build());
    server.fail(groupActive(Map.of()));
    server.answer(running(plan("g", move(0, 60, 42))));
    listAs(GroupState.GROUP_STATE_EMPTY);
    server.answer(plan("g", move(0, 77, 42)).setPlanId("new").build());
    server.answer(applied("g", AppliedReset.newBuilder()));

    assertThat(run("reset g --to-offset 42 --wait 10m --apply --format json".split(" "))).isZero();
    assertThat(appliedPlans()).containsExactly("plan-g", "new");
    assertThat(out.toString()).containsOnlyOnce("\"group\"");
  }

  @Test
  void groupKeepsCommittingUntilTheDeadline_failsWithGroupActive() {
    server.answerAll(
        request -> {
          if (request instanceof ApplyResetRequest) {
            server.fail(FakeServer.failure(Code.ABORTED, "PLAN_OUTDATED", "changed", Map.of()));
          }
          return request instanceof PlanResetRequest
              ? running(plan("g", move(0, 50, 42)))
              : listing(GroupState.GROUP_STATE_STABLE);
        });

    assertThat(run("reset g --to-offset 42 --wait 1s --apply".split(" "))).isEqualTo(2);
    assertThat(err.toString())
        .contains("did not stop", "GROUP_ACTIVE", "still has 1 member")
        .doesNotContain("PLAN_OUTDATED");
  }

  @Test
  void resetWithShiftByOption_onlySomePartitionsApplied_isNotRetried() {
    server.answer(plan("g", move(0, 50, 40), move(1, 50, 40)).build());
    server.fail(groupActive(Map.of("applied_count", "1")));

    assertThat(run("reset g --shift-by -10 --wait 10m --apply".split(" "))).isEqualTo(2);
    assertThat(server.requests(PlanResetRequest.class)).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"812, 1", "900, 2"})
  void newPlanAfterWait_promptsAgainOnlyIfFallbackOffsetChanged(long offset, int prompts) {
    System.setProperty(STDIN_IS_TERMINAL, "true");
    System.setIn(new ByteArrayInputStream("y\ny\ny\n".getBytes(UTF_8)));
    server.answer(running(plan("g", fallback(0))));
    listAs(GroupState.GROUP_STATE_EMPTY);
    server.answer(plan("g", fallback(0).setPlannedOffset(offset)).setPlanId("new").build());
    server.answer(applied("g", AppliedReset.newBuilder()));

    assertThat(run("reset g --to-time 1h --wait 10m".split(" "))).isZero();
    assertThat(err.toString().split("Reset to offset", -1)).hasSize(prompts + 1);
    assertThat(err.toString()).contains("with a new plan once its members have stopped");
    assertThat(server.request(ApplyResetRequest.class).getAcceptedFallbacksList()).hasSize(1);
  }

  @Test
  void dryRun_doesNotWait() {
    server.answer(running(plan("g", move(0, 50, 42))));

    assertThat(run("reset g --to-offset 42 --wait 10m --dry-run".split(" "))).isZero();
    assertThat(server.requests(Object.class)).hasSize(1);
    assertThat(err.toString()).contains("--wait has no effect unless the plan is applied");
  }

  @ParameterizedTest
  @CsvSource({
    "--wait soon, expected a duration from 1s to 1d",
    "--wait 0s, expected a duration from 1s to 1d",
    "--wait 1m --export, cannot be combined with --export"
  })
  void invalidWaitOption_exits2WithoutCallingTheServer(String options, String message) {
    assertThat(run(("reset g --to-earliest --apply " + options).split(" "))).isEqualTo(2);
    assertThat(err.toString()).contains(message);
    assertThat(server.requests(Object.class)).isEmpty();
  }

  private Iterable<String> appliedPlans() {
    return server.requests(ApplyResetRequest.class).stream()
        .map(ApplyResetRequest::getPlanId)
        .toList();
  }

  private void listAs(GroupState state) {
    server.answer(listing(state));
  }

  private static ListGroupsResponse listing(GroupState state) {
    return ListGroupsResponse.newBuilder()
        .addGroups(GroupSummary.newBuilder().setGroup("g").setState(state))
        .build();
  }

  private static PlanResetResponse running(PlanResetResponse.Builder plan) {
    return plan.addMembers(GroupMember.newBuilder().setMemberId("m")).build();
  }

  private static RuntimeException groupActive(Map<String, String> facts) {
    return FakeServer.failure(Code.FAILED_PRECONDITION, "GROUP_ACTIVE", "has members", facts);
  }
}
