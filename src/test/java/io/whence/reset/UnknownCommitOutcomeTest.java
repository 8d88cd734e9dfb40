package io.whence.reset;

import static io.whence.reset.PlannerLogs.GROUP;
import static io.whence.reset.PlannerLogs.partition;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests applying reset plans when the outcome of the commit is unknown. */
class UnknownCommitOutcomeTest {
  private static final TopicPartition P0 = partition(0);
  private static final TopicPartition P1 = partition(1);

  private final PlannerLogs logs = new PlannerLogs();
  private final ResetPlans plans =
      new ResetPlans(new PlanLimits(Duration.ofMinutes(1), 10, 100), logs.clock, new Random(3));
  private final ResetApplier applier = new ResetApplier(plans);
  private final FaultyGroupOffsets faultyOffsets = new FaultyGroupOffsets(logs.offsets);

  @BeforeEach
  void twoPartitions() {
    logs.log(0, 0, "0:10 1:11 2:12 3:13").log(1, 0, "0:10 1:11 2:12 3:13");
    logs.offsets.put(GROUP, P0, 4);
  }

  @AfterEach
  void close() {
    logs.close();
  }

  private ResetPlan plan(TopicPartition... partitions) {
    return plans.store(
        logs.source.name(), GROUP, logs.plan(new ResetTarget.Offset(2), partitions), Set.of());
  }

  private List<AppliedReset> apply(ResetPlan plan) {
    FallbackDecision none = new FallbackDecision(FallbackChoice.REFUSE, Set.of());
    return applier
        .apply(plan.id(), none, "me", faultyOffsets, Cancellation.NONE)
        .toCompletableFuture()
        .join();
  }

  private AbstractThrowableAssert<?, ? extends Throwable> assertFails(
      ResetPlan plan, ErrorReason reason) {
    return assertThatThrownBy(() -> apply(plan))
        .isInstanceOf(CompletionException.class)
        .cause()
        .isInstanceOfSatisfying(
            WhenceException.class, e -> assertThat(e.reason()).isEqualTo(reason));
  }

  private long committed(TopicPartition partition) {
    return logs.group(GROUP).offset(partition).orElseThrow().nextOffset();
  }

  @Test
  void failureToReadOffsetsAfterCommit_doesNotFailTheReset() {
    ResetPlan plan = plan(P0);
    faultyOffsets.failReads();

    assertThat(apply(plan)).containsExactly(new AppliedReset(P0, 4, 2));
    assertThat(apply(plan)).containsExactly(new AppliedReset(P0, 4, 2));
  }

  @Test
  void commitResponseLost_retriedResetSucceedsWithoutSecondCommit() {
    logs.offsets.put(GROUP, P1, 2);
    ResetPlan plan = plan(P0, P1);
    faultyOffsets.loseResponse();

    assertFails(plan, ErrorReason.LEADER_UNAVAILABLE);
    assertThat(committed(P0)).isEqualTo(2);
    assertThat(apply(plan)).containsExactly(new AppliedReset(P0, 4, 2));
    assertThat(apply(plan)).containsExactly(new AppliedReset(P0, 4, 2));
    assertThat(logs.offsets.made()).hasSize(1);
  }

  @Test
  void groupCommitsAfterResetResponseIsLost_retryReportsThatResetMayHaveBeenApplied() {
    ResetPlan plan = plan(P0, P1);
    faultyOffsets.loseResponse();
    assertFails(plan, ErrorReason.LEADER_UNAVAILABLE);
    logs.offsets.put(GROUP, P1, 3);

    assertFails(plan, ErrorReason.PLAN_OUTDATED)
        .hasMessageContaining("an earlier attempt to apply this plan")
        .hasMessageNotContaining("nothing was changed");
    assertThat(committed(P1)).isEqualTo(3);
  }

  @Test
  void groupCommitsAfterResetIsRejected_retryReportsThatNothingWasChanged() {
    ResetPlan plan = plan(P0, P1);
    faultyOffsets.reject();
    assertFails(plan, ErrorReason.LEADER_UNAVAILABLE);
    logs.offsets.put(GROUP, P0, 2);
    logs.offsets.put(GROUP, P1, 2);

    assertFails(plan, ErrorReason.PLAN_OUTDATED).hasMessageContaining("nothing was changed");
  }

  @Test
  void plannedOffsetsCommittedByAnotherWriter_applyFailsWithPlanOutdated() {
    ResetPlan plan = plan(P0, P1);
    logs.offsets.put(GROUP, P0, 2);
    logs.offsets.put(GROUP, P1, 2);

    assertFails(plan, ErrorReason.PLAN_OUTDATED).hasMessageContaining("nothing was changed");
  }
}
