package io.whence.cli.group;

import static io.whence.cli.group.ResetResponses.move;
import static io.whence.cli.group.ResetResponses.plan;
import static io.whence.cli.group.ResetResponses.reset;
import static org.assertj.core.api.Assertions.assertThat;

import io.whence.cli.CommandFixture;
import io.whence.v1.ApplyResetResponse;
import io.whence.v1.PlanOutcome;
import io.whence.v1.PlanResetRequest;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GroupWarningsTest extends CommandFixture {
  @ParameterizedTest
  @ValueSource(strings = {"--dry-run", "--export"})
  void resetPlanWarnings_arePrintedToStandardError(String mode) {
    server.answer(plan("g", move(0, 1, 2)).addWarnings("active members: m1").build());

    assertThat(run("reset", "g", "--to-latest", mode)).isZero();
    assertThat(err.toString()).contains("warning: group g: active members: m1");
    assertThat(out.toString()).doesNotContain("m1");
  }

  @Test
  void appliedReset_printsEachWarningOnce() {
    server.answer(plan("g", move(0, 1, 2)).addWarnings("known").build());
    server.answer(
        ApplyResetResponse.newBuilder().addWarnings("known").addWarnings("added").build());

    assertThat(run("reset", "g", "--to-latest", "--apply")).isZero();
    assertThat(err.toString()).containsOnlyOnce("known").containsOnlyOnce("added");
  }

  @Test
  void resetFromAnotherSource_allPartitionsSkipped_exits4() {
    server.answer(plan("g", reset(0, PlanOutcome.PLAN_OUTCOME_SKIP)).build());
    String command =
        "reset g --from-source old --mirror-prefix east. --mirror-topic a=b --mirror-topic c=d";

    assertThat(run((command + " --dry-run").split(" "))).isEqualTo(4);
    assertThat(err.toString()).contains("every partition was skipped");
    var target = server.request(PlanResetRequest.class).getTarget().getSourceGroup();
    assertThat(target.getTopicPrefix()).isEqualTo("east.");
    assertThat(target.getTopicNamesMap()).isEqualTo(Map.of("a", "b", "c", "d"));
  }

  @Test
  void jsonFormat_warningsAppearInJsonAndNotOnStandardError() {
    server.answer(plan("g", move(0, 1, 2)).addWarnings("active members: m1").build());

    assertThat(run("reset", "g", "--to-latest", "--format", "json")).isZero();
    assertThat(out.toString()).contains("active members: m1");
    assertThat(err.toString()).isEmpty();
  }
}
