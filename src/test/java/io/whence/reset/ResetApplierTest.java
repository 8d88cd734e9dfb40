package io.whence.reset;

import static io.whence.reset.PlannerLogs.GROUP;
import static io.whence.reset.PlannerLogs.NEW_ID;
import static io.whence.reset.PlannerLogs.OLD_ID;
import static io.whence.reset.PlannerLogs.partition;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.commit.ChangeCause;
import io.whence.commit.CommitRequest;
import io.whence.commit.CommittedOffset;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ResetApplierTest {
  private static final FallbackDecision NONE =
      new FallbackDecision(FallbackChoice.REFUSE, Set.of());
  private static final ResetTarget TO_2 = new ResetTarget.Offset(2);
  private static final TopicPartition P0 = partition(0);
  private static final TopicPartition P1 = partition(1);
  private static final TopicPartition P2 = partition(2);

  private final PlannerLogs logs = new PlannerLogs();
  private final ResetPlans plans =
      new ResetPlans(new PlanLimits(Duration.ofMinutes(1), 10, 100), logs.clock, new Random(3));
  private final ResetApplier applier = new ResetApplier(plans);

  @BeforeEach
  void threePartitions() {
    logs.log(0, 0, "0:10 1:11 2:12 3:13").log(1, 0, "0:10 1:11 2:12 3:13").log(2, 0, "0:10");
    logs.offsets.put(GROUP, P0, 4);
  }

  @AfterEach
  void close() {
    logs.close();
  }

  private ResetPlan plan(ResetTarget target, TopicPartition... partitions) {
    return plans.store(logs.source.name(), GROUP, logs.plan(target, partitions), Set.of());
  }

  private List<AppliedReset> apply(ResetPlan plan, FallbackDecision decision) {
    return stage(plan, decision).toCompletableFuture().join();
  }

  private CompletionStage<List<AppliedReset>> stage(ResetPlan plan, FallbackDecision decision) {
    return applier.apply(plan.id(), decision, "me", logs.offsets, Cancellation.NONE);
  }

  private Optional<CommittedOffset> committed(TopicPartition partition) {
    return logs.group(GROUP).offset(partition);
  }

  private static WhenceException failure(ThrowingCallable call) {
    WhenceException[] found = new WhenceException[1];
    assertThatThrownBy(call)
        .satisfies(
            thrown ->
                found[0] =
                    (WhenceException)
                        (thrown instanceof CompletionException ? thrown.getCause() : thrown));
    return found[0];
  }

  private static void assertErrorIdentifies(
      WhenceException failure, ResetPlan plan, TopicPartition named) {
    assertThat(failure.metadata())
        .containsEntry("plan_id", plan.id())
        .containsEntry("topic", named.topic())
        .containsEntry("partition", String.valueOf(named.partition()));
  }

  @Test
  void applyResetPlan_commitsAllOffsetsInOneAtomicCommit() {
    logs.offsets.put(GROUP, P1, 2);
    ResetPlan plan = plan(TO_2, P0, P1);

    List<AppliedReset> applied = apply(plan, NONE);

    assertThat(applied).containsExactly(new AppliedReset(P0, 4, 2));
    CommitRequest request = logs.offsets.made().get(0);
    assertThat(request.atomic()).isTrue();
    assertThat(request.requestId()).isEqualTo(plan.id());
    assertThat(request.writer()).isEqualTo("me");
    assertThat(request.cause()).isEqualTo(ChangeCause.RESET);
    assertThat(committed(P0).orElseThrow().storedLeaderEpoch()).isZero();
    assertThat(committed(P0).orElseThrow().metadata()).isEmpty();
    assertThat(committed(P0).orElseThrow().storedTopicId()).isEqualTo(NEW_ID);
    assertThat(committed(P1).orElseThrow().storedLeaderEpoch()).isEqualTo(3);
    assertThat(committed(P1).orElseThrow().metadata()).isEqualTo("kept");
  }

  @Test
  void partitionWithoutCommittedOffset_applyCommitsThePlannedOffset() {
    logs.clock.advance(5);
    ResetPlan plan = plan(new ResetTarget.AtOrAfter(12), P1);

    assertThat(apply(plan, NONE)).containsExactly(new AppliedReset(P1, -1, 2));
    assertThat(committed(P1).orElseThrow().nextOffset()).isEqualTo(2);
  }

  @Test
  void applyWithUnknownPlanId_failsWithUnknownPlan() {
    WhenceException failure =
        failure(() -> applier.apply("nonesuch", NONE, "me", logs.offsets, Cancellation.NONE));

    assertThat(failure.reason()).isEqualTo(ErrorReason.UNKNOWN_PLAN);
  }

  @Test
  void planWithFailedPartition_isRejectedAsIncomplete() {
    ResetPlan plan = plan(TO_2, P0, partition(9));

    WhenceException failure =
        failure(() -> stage(plan, new FallbackDecision(FallbackChoice.ACCEPT, Set.of())));

    assertThat(failure.reason()).isEqualTo(ErrorReason.PLAN_INCOMPLETE);
    assertErrorIdentifies(failure, plan, partition(9));
    assertThat(logs.offsets.made()).isEmpty();
  }

  @Test
  void callerHasNotAcceptedFallbackOffset_applyFailsAndCommitsNothing() {
    logs.log(3, 0, "0:10");
    ResetPlan plan = plan(TO_2, P0, P2, partition(3));

    WhenceException failure = failure(() -> stage(plan, NONE));

    assertThat(plan.isReady()).isFalse();
    assertThat(failure.reason()).isEqualTo(ErrorReason.FALLBACK_NOT_ACCEPTED);
    assertThat(failure.getMessage())
        .contains(
            "orders-2 (offset 2 is beyond the log end; falls back to the log end, 1) and"
                + " 1 more");
    assertErrorIdentifies(failure, plan, P2);
    assertThat(logs.offsets.made()).isEmpty();
  }

  @Test
  void planWithFallbackOffsets_applyCommitsOnlyThoseTheCallerAccepted() {
    logs.log(3, 0, "0:10");
    TopicPartition p3 = partition(3);
    ResetPlan skippingPlan = plan(TO_2, P0, P2, p3);
    FallbackDecision leaveOut = new FallbackDecision(FallbackChoice.LEAVE_OUT, Set.of(p3));

    assertThat(apply(skippingPlan, leaveOut))
        .containsExactly(new AppliedReset(P0, 4, 2), new AppliedReset(p3, -1, 1));
    assertThat(committed(P2)).isEmpty();
    ResetPlan individuallyAcceptedPlan = plan(TO_2, P2);
    assertThat(
            apply(
                individuallyAcceptedPlan, new FallbackDecision(FallbackChoice.REFUSE, Set.of(P2))))
        .containsExactly(new AppliedReset(P2, -1, 1));
    ResetPlan acceptAllPlan = plan(new ResetTarget.Offset(9), P0);
    assertThat(apply(acceptAllPlan, new FallbackDecision(FallbackChoice.ACCEPT, Set.of())))
        .containsExactly(new AppliedReset(P0, 2, 4));
  }

  @Test
  void partitionsSkippedByPlan_keepTheirOffsets() {
    ResetPlan plan = plan(new ResetTarget.ShiftBy(-1), P0, P1);
    logs.offsets.put(GROUP, P1, 1);

    assertThat(apply(plan, NONE)).containsExactly(new AppliedReset(P0, 4, 3));
    assertThat(committed(P1).orElseThrow().nextOffset()).isEqualTo(1);
    assertThat(apply(plan(new ResetTarget.Current(), P2), NONE)).isEmpty();
  }

  @Test
  void planThatChangesNothing_commitsNothing() {
    logs.offsets.put(GROUP, P1, 40);
    ResetPlan plan = plan(new ResetTarget.Current(), P0, P1);

    assertThat(apply(plan, NONE)).isEmpty();
    assertThat(logs.offsets.made()).isEmpty();
  }

  @Test
  void commitBetweenPlanAndApply_applyFailsWithPlanOutdated() {
    logs.offsets.put(GROUP, P1, 1);
    ResetPlan plan = plan(TO_2, P0, P1);
    logs.offsets.put(GROUP, P1, 3);

    WhenceException failure = failure(() -> apply(plan, NONE));

    assertThat(failure.reason()).isEqualTo(ErrorReason.PLAN_OUTDATED);
    assertErrorIdentifies(failure, plan, P1);
    assertThat(failure.getMessage()).contains("offset 1 was committed, and now it is offset 3");
    assertThat(committed(P0).orElseThrow().nextOffset()).isEqualTo(4);
    assertThat(committed(P1).orElseThrow().nextOffset()).isEqualTo(3);
    assertThat(logs.offsets.made()).isEmpty();
  }

  @Test
  void outdatedPlan_retryWithDifferentFallbackChoice_failsWithSameError() {
    ResetPlan plan = plan(TO_2, P0, P2);
    FallbackDecision accept = new FallbackDecision(FallbackChoice.ACCEPT, Set.of());
    FallbackDecision leaveOut = new FallbackDecision(FallbackChoice.LEAVE_OUT, Set.of());
    logs.offsets.put(GROUP, P2, 0);

    WhenceException first = failure(() -> apply(plan, accept));
    WhenceException second = failure(() -> apply(plan, leaveOut));

    assertThat(first.reason()).isEqualTo(ErrorReason.PLAN_OUTDATED);
    assertThat(second).isSameAs(first);
    assertThat(committed(P0).orElseThrow().nextOffset()).isEqualTo(4);
  }

  @Test
  void sameOffsetRecommittedAfterPlanning_applyFailsWithPlanOutdated() {
    ResetPlan plan = plan(TO_2, P0);
    logs.offsets.put(GROUP, P0, 4);

    WhenceException failure = failure(() -> apply(plan, NONE));

    assertThat(failure.reason()).isEqualTo(ErrorReason.PLAN_OUTDATED);
    assertThat(failure.getMessage()).contains("offset 4 was committed again");
  }

  @Test
  void commitToPartitionThatPlanLeavesUnchanged_applyFailsWithPlanOutdated() {
    logs.offsets.put(GROUP, P1, 2);
    ResetPlan plan = plan(TO_2, P0, P1);
    logs.offsets.put(GROUP, P1, 3);

    WhenceException failure = failure(() -> apply(plan, NONE));

    assertErrorIdentifies(failure, plan, P1);
    assertThat(committed(P0).orElseThrow().nextOffset()).isEqualTo(4);
  }

  @Test
  void offsetCreatedOrDeletedAfterPlanning_applyFailsWithPlanOutdated() {
    ResetPlan plan = plan(TO_2, P0, P1);
    logs.offsets.put(GROUP, P1, 3);
    assertThat(failure(() -> apply(plan, NONE)).getMessage())
        .contains("nothing was committed, and now it is offset 3");

    ResetPlan other = plan(TO_2, P0);
    logs.offsets.deleteOffsets(GROUP, List.of(P0), Cancellation.NONE);
    assertThat(failure(() -> apply(other, NONE)).getMessage())
        .contains("offset 4 was committed, and now it is nothing");
  }

  @Test
  void topicRecreatedOrDeletedAfterPlanning_applyFailsWithPlanOutdated() {
    ResetPlan first = plan(TO_2, P0, P1);
    ResetPlan other = plan(TO_2, P0, P1);
    logs.source.put(P0, logs.source.snapshot(P0), OLD_ID);
    WhenceException stale = failure(() -> apply(first, NONE));
    logs.source.remove("orders");
    WhenceException deletedTopicFailure = failure(() -> apply(other, NONE));

    assertThat(stale.reason()).isEqualTo(ErrorReason.PLAN_OUTDATED);
    assertErrorIdentifies(stale, first, P0);
    assertThat(deletedTopicFailure.reason()).isEqualTo(ErrorReason.PLAN_OUTDATED);
    assertErrorIdentifies(deletedTopicFailure, other, P0);
    assertThat(committed(P0).orElseThrow().nextOffset()).isEqualTo(4);
  }

  @Test
  void plannedOffsetNoLongerInTheLog_applyFailsWithPlanOutdated() {
    ResetPlan plan = plan(TO_2, P0, P1);
    logs.log(1, 3, "0:10 1:11 2:12 3:13");

    WhenceException failure = failure(() -> apply(plan, NONE));

    assertThat(failure)
        .hasMessageContaining(
            "the planned offset 2 is no longer within the log; nothing was changed");

    assertThat(failure.reason()).isEqualTo(ErrorReason.PLAN_OUTDATED);
    assertErrorIdentifies(failure, plan, P1);
    assertThat(committed(P0).orElseThrow().nextOffset()).isEqualTo(4);
  }

  @Test
  void offsetCommittedBeforeTopicRecreation_isReplacedByReset() {
    logs.offsets.put(GROUP, P1, 30, OLD_ID, 8);
    ResetPlan plan = plan(TO_2, P1);

    assertThat(apply(plan, NONE)).containsExactly(new AppliedReset(P1, -1, 2));
    assertThat(committed(P1).orElseThrow().storedTopicId()).isEqualTo(NEW_ID);
  }

  @Test
  void offsetCommittedWithFencingEpoch_resetSucceedsAndPreservesTheEpoch() {
    logs.offsets.put(GROUP, P1, 3, NEW_ID, 8);

    assertThat(apply(plan(TO_2, P1), NONE)).containsExactly(new AppliedReset(P1, 3, 2));
    assertThat(committed(P1).orElseThrow().writerEpoch()).hasValue(8);
  }

  @Test
  void planAppliedTwice_returnsFirstResultWithoutSecondCommit() {
    ResetPlan plan = plan(TO_2, P0);
    List<AppliedReset> first = apply(plan, NONE);
    logs.offsets.put(GROUP, P0, 3);
    logs.clock.advance(59_999);

    List<AppliedReset> again =
        apply(plan, new FallbackDecision(FallbackChoice.LEAVE_OUT, Set.of()));

    assertThat(again).isEqualTo(first);
    assertThat(committed(P0).orElseThrow().nextOffset()).isEqualTo(3);
    assertThat(logs.offsets.made()).hasSize(1);
  }

  @Test
  void planAppliedConcurrently_commitsOnceAndCompletesAfterFsync() {
    ResetPlan plan = plan(TO_2, P0);
    logs.offsets.holdDisk();
    CompletableFuture<List<AppliedReset>> first = stage(plan, NONE).toCompletableFuture();
    CompletableFuture<List<AppliedReset>> second = stage(plan, NONE).toCompletableFuture();
    assertThat(first).isNotDone();
    assertThat(second).isNotDone();

    logs.offsets.releaseDisk();

    assertThat(first).isCompletedWithValue(List.of(new AppliedReset(P0, 4, 2)));
    assertThat(second).isCompletedWithValue(first.join());
    assertThat(logs.offsets.made()).hasSize(1);
  }

  @Test
  void applyWithFullDisk_changesNothingAndCanBeRetried() {
    ResetPlan plan = plan(TO_2, P0);
    logs.offsets.holdDisk();
    CompletionStage<List<AppliedReset>> first = stage(plan, NONE);
    logs.offsets.failDisk();

    assertThat(failure(() -> first.toCompletableFuture().join()).reason())
        .isEqualTo(ErrorReason.STORAGE_FULL);
    assertThat(committed(P0).orElseThrow().nextOffset()).isEqualTo(4);
    assertThat(apply(plan, NONE)).containsExactly(new AppliedReset(P0, 4, 2));
  }

  @Test
  void resetOnReadOnlySource_canBePlannedButNotApplied() {
    logs.offsets.makeReadOnly();
    ResetPlan plan = plan(TO_2, P0);

    assertThat(plan.isReady()).isTrue();
    assertThat(failure(() -> apply(plan, NONE)).reason()).isEqualTo(ErrorReason.READ_ONLY_SOURCE);
  }

  @Test
  void applyReset_commitsLeaderEpochOnlyIfARecordExistsAtThePlannedOffset() {
    logs.log(3, 0, "0:10 | 5:15");
    TopicPartition p3 = partition(3);

    apply(plan(new ResetTarget.Offset(5), p3), NONE);
    assertThat(committed(p3).orElseThrow().leaderEpoch()).hasValue(0);
    apply(plan(new ResetTarget.Offset(3), p3), NONE);
    assertThat(committed(p3).orElseThrow().leaderEpoch()).isEmpty();
    apply(plan(new ResetTarget.Latest(), p3), NONE);
    assertThat(committed(p3).orElseThrow().leaderEpoch()).isEmpty();
  }

  @Test
  void commitArrivesWhileResetAwaitsFsync_resetResultShowsTheNewerOffset() {
    ResetPlan plan = plan(TO_2, P0);
    logs.offsets.holdDisk();
    CompletionStage<List<AppliedReset>> applied = stage(plan, NONE);
    logs.offsets.put(GROUP, P0, 3);
    logs.offsets.releaseDisk();

    assertThat(applied.toCompletableFuture().join()).containsExactly(new AppliedReset(P0, 4, 3));
  }
}
