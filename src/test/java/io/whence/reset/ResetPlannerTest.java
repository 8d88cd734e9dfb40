package io.whence.reset;

import static io.whence.reset.PlannerLogs.GROUP;
import static io.whence.reset.PlannerLogs.NOW_MS;
import static io.whence.reset.PlannerLogs.OLD_ID;
import static io.whence.reset.PlannerLogs.partition;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResetPlannerTest {
  private static final ResetTarget LATEST = new ResetTarget.Latest();
  private static final TopicPartition P0 = partition(0);

  private final PlannerLogs logs = new PlannerLogs();

  @AfterEach
  void close() {
    logs.close();
  }

  /** Creates a log with offsets 10 to 19 and timestamps 10,000 to 19,000 ms, one second apart. */
  private void createTenRecordLog() {
    logs.log(
        0,
        10,
        "10:10000 11:11000 12:12000 13:13000 14:14000 | 15:15000 16:16000 17:17000"
            + " 18:18000 19:19000");
  }

  private PlannedReset plan(ResetTarget target) {
    return logs.plan(target, P0).get(0);
  }

  @Test
  void partitionLeaderUnavailable_resetPlanMarksPartitionAsFailed() {
    createTenRecordLog();
    logs.source.behind(P0, WhenceException.of(ErrorReason.LEADER_UNAVAILABLE, "gone"));

    PlannedReset reset = plan(LATEST);

    assertThat(reset.outcome()).isEqualTo(PlanOutcome.FAILED);
    assertThat(Objects.requireNonNull(reset.error()).reason())
        .isEqualTo(ErrorReason.LEADER_UNAVAILABLE);
  }

  private static long offset(PlannedReset planned) {
    return Objects.requireNonNull(planned.target()).offset();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "0|FALLBACK|10|offset 0 is below the log start; falls back to the log start, 10",
        "9|FALLBACK|10|offset 9 is below the log start; falls back to the log start, 10",
        "10|MOVE|10|offset 10",
        "15|UNCHANGED|15|offset 15",
        "20|MOVE|20|offset 20",
        "21|FALLBACK|20|offset 21 is beyond the log end; falls back to the log end, 20",
      })
  void targetOffsetOutsideLog_fallsBackToNearestLogBound(
      long target, PlanOutcome outcome, long planned, String reason) {
    createTenRecordLog();
    logs.offsets.put(GROUP, P0, 15);

    PlannedReset reset = plan(new ResetTarget.Offset(target));
    PlannedReset listed = plan(new ResetTarget.Offsets(Map.of(P0, target)));

    assertThat(reset.outcome()).isEqualTo(outcome);
    assertThat(offset(reset)).isEqualTo(planned);
    assertThat(reset.reason()).isEqualTo(reason);
    assertThat(listed).isEqualTo(reset);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "-6|FALLBACK|10|6 before the committed offset 15 is below the log start; falls"
            + " back to the log start, 10",
        "-5|MOVE|10|5 before the committed offset 15",
        "5|MOVE|20|5 after the committed offset 15",
        "6|FALLBACK|20|6 after the committed offset 15 is beyond the log end; falls back"
            + " to the log end, 20",
        "9223372036854775807|FALLBACK|20|9223372036854775807 after the committed offset"
            + " 15 is beyond the log end; falls back to the log end, 20",
        "-9223372036854775808|FALLBACK|10|9223372036854775808 before the committed"
            + " offset 15 is below the log start; falls back to the log start, 10",
      })
  void shiftBeyondLogBounds_fallsBackToNearestLogBound(
      long distance, PlanOutcome outcome, long planned, String reason) {
    createTenRecordLog();
    logs.offsets.put(GROUP, P0, 15);

    PlannedReset reset = plan(new ResetTarget.ShiftBy(distance));

    assertThat(reset.outcome()).isEqualTo(outcome);
    assertThat(offset(reset)).isEqualTo(planned);
    assertThat(reset.reason()).isEqualTo(reason);
  }

  @Test
  void targetRelativeToCommittedOffset_noCommittedOffset_skipsPartition() {
    createTenRecordLog();

    PlannedReset shift = plan(new ResetTarget.ShiftBy(1));
    PlannedReset current = plan(new ResetTarget.Current());

    assertThat(shift.outcome()).isEqualTo(PlanOutcome.SKIP);
    assertThat(shift.reason()).isEqualTo("no committed offset to shift");
    assertThat(current.outcome()).isEqualTo(PlanOutcome.SKIP);
    assertThat(current.reason()).isEqualTo("no committed offset");
    assertThat(current.target()).isNull();
    assertThat(current.bounds()).isNotNull();
  }

  @Test
  void resetToCurrentOffsetBeyondLogEnd_keepsOffsetAndWarns() {
    createTenRecordLog();
    logs.offsets.put(GROUP, P0, 25);

    PlannedReset current = plan(new ResetTarget.Current());

    assertThat(current.outcome()).isEqualTo(PlanOutcome.UNCHANGED);
    assertThat(offset(current)).isEqualTo(25);
    assertThat(current.warnings())
        .containsExactly("the committed offset 25 is beyond the log end, 20");
  }

  @Test
  void targetTimeAfterLastRecord_fallsBackToLogEnd() {
    logs.log(0, 0, "0:10 | 811:20");
    logs.offsets.put(GROUP, P0, 700);
    long june = Instant.parse("2024-06-01T00:00:00Z").toEpochMilli();

    PlannedReset reset = plan(new ResetTarget.AtOrAfter(june));

    assertThat(reset.outcome()).isEqualTo(PlanOutcome.FALLBACK);
    assertThat(offset(reset)).isEqualTo(812);
    assertThat(reset.reason())
        .isEqualTo(
            "no record at or after 2024-06-01T00:00:00Z yet; falls back to the log end," + " 812");
  }

  @Test
  void targetTimeAfterLastRecordAndGroupAlreadyAtLogEnd_plansNoChange() {
    logs.log(0, 0, "0:10 | 811:20");
    logs.offsets.put(GROUP, P0, 812);

    PlannedReset reset = plan(new ResetTarget.AtOrAfter(1_000));

    assertThat(reset.outcome()).isEqualTo(PlanOutcome.UNCHANGED);
    assertThat(offset(reset)).isEqualTo(812);
    assertThat(reset.reason()).startsWith("no record at or after");
  }

  @Test
  void resetToTimeOrMaxTimestamp_emptyLog_fallsBackToLogEnd() {
    logs.log(0, 20, "10:10000 19:19000");

    for (PlannedReset reset :
        List.of(plan(new ResetTarget.AtOrAfter(5)), plan(new ResetTarget.MaxTimestamp()))) {
      assertThat(reset.outcome()).isEqualTo(PlanOutcome.FALLBACK);
      assertThat(offset(reset)).isEqualTo(20);
      assertThat(reset.reason()).isEqualTo("the log is empty; falls back to the log end, 20");
    }
  }

  @Test
  void resetToTimeOrMaxTimestamp_recordsHaveNoTimestamps_fallsBackToLogEnd() {
    logs.log(0, 0, "0:-1 1:-1");

    for (PlannedReset reset :
        List.of(plan(new ResetTarget.AtOrAfter(5)), plan(new ResetTarget.MaxTimestamp()))) {
      assertThat(reset.outcome()).isEqualTo(PlanOutcome.FALLBACK);
      assertThat(offset(reset)).isEqualTo(2);
      assertThat(reset.reason())
          .isEqualTo("no record has a timestamp; falls back to the log end, 2");
    }
  }

  @Test
  void targetTimeBeforeLogStart_warnsAboutDeletedRecords() {
    createTenRecordLog();

    PlannedReset beforeLogStart = plan(new ResetTarget.AtOrAfter(9_000));
    PlannedReset withinLog = plan(new ResetTarget.AtOrAfter(11_500));

    assertThat(offset(beforeLogStart)).isEqualTo(10);
    assertThat(beforeLogStart.outcome()).isEqualTo(PlanOutcome.MOVE);
    assertThat(beforeLogStart.warnings())
        .containsExactly(
            "the log starts at 10: older records were deleted, and some may have been at"
                + " or after 1970-01-01T00:00:09Z");
    assertThat(offset(withinLog)).isEqualTo(12);
    assertThat(withinLog.reason())
        .isEqualTo("the first record at or after 1970-01-01T00:00:11.500Z");
    assertThat(withinLog.warnings()).isEmpty();
  }

  @Test
  void resetToRecordWithFutureTimestamp_addsWarningToPlan() {
    logs.log(0, 0, "0:" + NOW_MS + " 1:" + (NOW_MS + 1));

    assertThat(plan(new ResetTarget.Earliest()).warnings()).isEmpty();
    assertThat(plan(new ResetTarget.MaxTimestamp()).warnings())
        .containsExactly(
            "the record at 1 has a timestamp from the future, 1970-01-01T00:16:40.001Z");
  }

  @Test
  void resetPlan_reportsSkippedOrReplayedRecordCountAndTimestampDifference() {
    logs.log(0, 0, "0:1000 1:2000 | 4:5000 5:6000 || 9:9000");
    logs.offsets.put(GROUP, P0, 2);

    PlannedReset forward = plan(new ResetTarget.Offset(9));
    PlannedReset back = plan(new ResetTarget.Earliest());
    PlannedReset end = plan(LATEST);

    assertThat(effect(forward).recordsSkipped()).isEqualTo(2);
    assertThat(effect(forward).recordsReplayed()).isZero();
    assertThat(forward.timeDistanceMs()).hasValue(4000);
    assertThat(effect(back).recordsSkipped()).isZero();
    assertThat(effect(back).recordsReplayed()).isEqualTo(2);
    assertThat(back.timeDistanceMs()).hasValue(-4000);
    assertThat(effect(end).recordsSkipped()).isEqualTo(3);
    assertThat(end.timeDistanceMs()).isEmpty();
    assertThat(Objects.requireNonNull(end.target()).record()).isNull();
  }

  private static ResetEffect effect(PlannedReset planned) {
    return Objects.requireNonNull(planned.effect());
  }

  @Test
  void committedOffsetBelowLogStart_countsSkippedRecordsFromLogStart() {
    createTenRecordLog();
    logs.offsets.put(GROUP, P0, 3);

    PlannedReset reset = plan(new ResetTarget.Offset(12));

    assertThat(effect(reset).recordsSkipped()).isEqualTo(2);
    assertThat(reset.offsetBefore()).hasValue(3);
    assertThat(reset.warnings())
        .containsExactly(
            "the committed offset 3 is below the log start, 10: deleted records are not"
                + " counted");
  }

  @Test
  void committedOffsetBeyondLogEnd_countsReplayedRecordsFromLogEnd() {
    createTenRecordLog();
    logs.offsets.put(GROUP, P0, 500);

    PlannedReset reset = plan(new ResetTarget.Offset(12));

    assertThat(effect(reset).recordsReplayed()).isEqualTo(8);
    assertThat(effect(reset).nextUnread()).isNull();
    assertThat(reset.timeDistanceMs()).isEmpty();
    assertThat(reset.warnings())
        .containsExactly("the committed offset 500 is beyond the log end, 20");
  }

  @Test
  void offsetCommittedBeforeTopicRecreation_isIgnoredWithWarning() {
    createTenRecordLog();
    logs.offsets.put(GROUP, P0, 15, OLD_ID);

    PlannedReset move = plan(new ResetTarget.Offset(15));
    PlannedReset shift = plan(new ResetTarget.ShiftBy(1));

    assertThat(move.outcome()).isEqualTo(PlanOutcome.MOVE);
    assertThat(move.offsetBefore()).isEmpty();
    assertThat(move.effect()).isNull();
    assertThat(shift.outcome()).isEqualTo(PlanOutcome.SKIP);
    assertThat(List.of(move, shift))
        .allSatisfy(
            reset ->
                assertThat(reset.warnings())
                    .containsExactly(
                        "the committed offset 15 predates the recreation of the topic"
                            + " and is ignored"));
  }

  @Test
  void resetToOffsetsOfAnotherGroup_copiesThemAndSkipsPartitionsWithNoCommit() {
    createTenRecordLog();
    logs.log(1, 0, "0:1").log(2, 0, "0:1").log(3, 0, "0:1");
    logs.offsets.put("other", P0, 13);
    logs.offsets.put("other", partition(1), 5);
    logs.offsets.put("other", partition(2), 1, OLD_ID);

    List<PlannedReset> resets =
        logs.plan(
            new ResetTarget.OfGroup(logs.group("other")),
            P0,
            partition(1),
            partition(2),
            partition(3));

    assertThat(resets)
        .extracting(PlannedReset::outcome)
        .containsExactly(
            PlanOutcome.MOVE, PlanOutcome.FALLBACK, PlanOutcome.SKIP, PlanOutcome.SKIP);
    assertThat(resets)
        .extracting(PlannedReset::reason)
        .containsExactly(
            "offset 13, committed by group 'other'",
            "offset 5, committed by group 'other', is beyond the log end; falls back to"
                + " the log end, 1",
            "group 'other' has no committed offset for this topic",
            "group 'other' has no committed offset for this partition");
    assertThat(resets.get(2).warnings())
        .containsExactly("offset 1 of group 'other' predates the recreation of the topic");
  }

  @Test
  void deletedPartition_failsIfRequestedExplicitlyAndIsOtherwiseSkipped() {
    createTenRecordLog();
    TopicPartition deletedTopic = new TopicPartition("gone", 0);
    TopicPartition missingPartition = partition(7);

    List<PlannedReset> named = logs.plan(true, LATEST, deletedTopic, P0, missingPartition);
    List<PlannedReset> implicit = logs.plan(false, LATEST, deletedTopic, P0, missingPartition);

    assertThat(named)
        .extracting(PlannedReset::outcome)
        .containsExactly(PlanOutcome.FAILED, PlanOutcome.MOVE, PlanOutcome.FAILED);
    assertThat(Objects.requireNonNull(named.get(0).error()).reason())
        .isEqualTo(ErrorReason.UNKNOWN_TOPIC);
    assertThat(implicit)
        .extracting(PlannedReset::outcome)
        .containsExactly(PlanOutcome.SKIP, PlanOutcome.MOVE, PlanOutcome.SKIP);
    assertThat(implicit.get(0).reason()).isEqualTo("the topic was deleted");
    assertThat(implicit.get(2).reason()).isEqualTo("the partition no longer exists");
  }

  @Test
  void failureOfOnePartition_doesNotAffectPlanForOthers() {
    createTenRecordLog();
    logs.log(1, 0, "0:1").log(2, 0, "0:1");
    logs.source.fail(partition(1), WhenceException.of(ErrorReason.DAMAGED_LOG, "torn"));
    logs.source.fail(partition(2), new IllegalStateException("a secret"));

    List<PlannedReset> resets = logs.plan(LATEST, partition(2), partition(1), P0);

    assertThat(resets)
        .extracting(PlannedReset::outcome)
        .containsExactly(PlanOutcome.MOVE, PlanOutcome.FAILED, PlanOutcome.FAILED);
    assertThat(Objects.requireNonNull(resets.get(1).error()).reason())
        .isEqualTo(ErrorReason.DAMAGED_LOG);
    assertThat(resets.get(2).reason()).isEqualTo("the server failed");
  }

  @Test
  void deadlineExceededInOnePartition_failsWholePlan() {
    createTenRecordLog();
    logs.source.fail(P0, WhenceException.of(ErrorReason.DEADLINE_EXCEEDED, "too late"));

    assertThatThrownBy(() -> logs.plan(LATEST, P0)).hasMessage("too late");
  }

  @Test
  void duplicatePartition_isRejected() {
    createTenRecordLog();

    assertThatThrownBy(() -> logs.plan(LATEST, P0, P0))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
