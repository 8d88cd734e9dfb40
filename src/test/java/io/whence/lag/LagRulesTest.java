package io.whence.lag;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.whence.commit.GroupKind;
import io.whence.commit.Membership;
import io.whence.model.IsolationLevel;
import io.whence.model.LogBounds;
import io.whence.model.RecordStamp;
import io.whence.model.TimestampType;
import io.whence.model.TopicPartition;
import io.whence.model.UnreadRecords;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Verdicts for a group that does not commit, in the cases that the simulation lacks. */
class LagRulesTest {
  private static final long T = 1_700_000_000_000L;
  private static final Assignments NO_MEMBERS = Assignments.of(Membership.ABSENT);
  private static final Assignments TWO_LISTENERS = Assignments.of(Lags.listeners("t", "other"));

  private LagForecaster polls = new LagForecaster(100);
  private Assignments assignments = Lags.holding("t", 1);
  private long allowedMs = AllowedDelays.DEFAULT_MS;
  private long nowMs = T;
  private LagStatus status = LagStatus.BEHIND;
  private long end = 100;
  private long committed;
  private long retentionMs = 4 * 3_600_000;
  private LagTrend trend;

  private Map<LagRule, Verdict> after(int minutes) {
    return poll(2 * minutes);
  }

  private Map<LagRule, Verdict> poll(int count) {
    Map<LagRule, Verdict> verdicts = Map.of();
    for (int i = 0; i < count; i++, nowMs += 30_000) {
      var context = new TopicSampler.Context(polls, new AbortedTails(1), nowMs);
      var key = new LagForecaster.Key("g", "t", IsolationLevel.READ_UNCOMMITTED);
      var retention = Retention.of(Map.of("retention.ms", Long.toString(retentionMs)));
      var sum =
          new TopicPoll(context, new TopicSampler.Subject(key, allowedMs, retention, assignments));
      var unread =
          new UnreadRecords(end, new RecordStamp(committed, T, TimestampType.CREATE_TIME, 0), T);
      var bounds = new LogBounds(status == LagStatus.BELOW_START ? end : 0, end);
      var lag =
          status.isKnown()
              ? new PartitionLag(
                  status,
                  committed,
                  bounds,
                  status == LagStatus.BELOW_START ? UnreadRecords.NONE : unread,
                  nowMs)
              : new PartitionLag(status, -1, bounds, UnreadRecords.NONE, nowMs);
      trend = sum.add(Lags.lookup(0), lag).trend();
      verdicts = sum.finish().map(TopicLag::verdicts).orElse(Map.of());
    }
    return verdicts;
  }

  private Set<LagRule> violatedAfter(int minutes) {
    return Maps.filterValues(after(minutes), Verdict.VIOLATED::equals).keySet();
  }

  @Test
  void recordsWaitAtStartup_verdictIsUnknownUntilTheAllowedDelay() {
    allowedMs = 45 * 60_000;
    assertThat(after(45))
        .containsEntry(LagRule.STALLED, Verdict.UNKNOWN)
        .containsEntry(LagRule.STOPPED, Verdict.UNKNOWN);
    assertThat(violatedAfter(1)).containsExactly(LagRule.STALLED);
    assignments = NO_MEMBERS;
    assertThat(violatedAfter(9)).containsExactly(LagRule.STALLED);
    assertThat(violatedAfter(2)).containsExactly(LagRule.STOPPED);
    assertThat(violatedAfter(5)).containsExactly(LagRule.STOPPED, LagRule.BEHIND);
  }

  @Test
  void failedLookup_neitherEndsAnAlertNorRestartsTheWait() {
    assertThat(violatedAfter(11)).containsExactly(LagRule.STALLED);
    status = LagStatus.FAILED;
    assertThat(after(5)).isEmpty();
    status = LagStatus.BEHIND;
    assertThat(violatedAfter(1)).containsExactly(LagRule.STALLED);
  }

  @Test
  void stoppedGroup_keepsItsAlertWhenRecordsExpireOrAMemberJoins() {
    assignments = NO_MEMBERS;
    assertThat(violatedAfter(11)).containsExactly(LagRule.STOPPED);
    status = LagStatus.BELOW_START;
    assertThat(violatedAfter(1)).containsExactly(LagRule.STOPPED);
    assignments = Lags.holding("t", 1);
    assertThat(violatedAfter(5)).containsExactly(LagRule.STOPPED);
  }

  @Test
  void stuckMemberIsEvictedBesideMembersOfAnotherTopic_topicIsNotUnsubscribed() {
    assignments = TWO_LISTENERS;
    assertThat(violatedAfter(11)).containsExactly(LagRule.STALLED);
    assignments = Lags.holding("other", 1);
    assertThat(violatedAfter(20)).containsExactly(LagRule.STALLED);
  }

  @Test
  void unlimitedDelay_alertsOnlyForRetention() {
    allowedMs = AllowedDelays.UNLIMITED;
    assertThat(violatedAfter(110)).isEmpty();
    assertThat(violatedAfter(20)).containsExactly(LagRule.NEAR_RETENTION);
  }

  @Test
  void partitionWithoutCommit_countsOnlyNewRecords() {
    status = LagStatus.NO_OFFSET;
    assertThat(after(60)).containsEntry(LagRule.NO_COMMIT, Verdict.UNDECIDABLE);
    end++;
    assertThat(violatedAfter(10)).isEmpty();
    assertThat(violatedAfter(1)).containsExactly(LagRule.NO_COMMIT);
  }

  @Test
  void topicThatTheGroupLeft_isSilentUntilItIsAssignedAgain() {
    assignments = Lags.holding("other", 1);
    assertThat(violatedAfter(20)).isEmpty();
    assignments = NO_MEMBERS;
    assertThat(violatedAfter(20)).isEmpty();
    assignments = Lags.holding("t", 1);
    assertThat(violatedAfter(4)).isEmpty();
    assertThat(violatedAfter(7)).containsExactly(LagRule.STALLED);
  }

  @Test
  void listenerIsEvictedBeforeItIsStuck_alertsAndARestartDoesNotEndThat() {
    assignments = TWO_LISTENERS;
    assertThat(violatedAfter(1)).isEmpty();
    assignments = Lags.holding("other", 1);
    assertThat(violatedAfter(9)).isEmpty();
    assertThat(violatedAfter(1)).containsExactly(LagRule.STALLED);

    polls = new LagForecaster(100);
    for (int i = 0; i < 500; i++) {
      assertThat(poll(1)).containsEntry(LagRule.STALLED, Verdict.UNDECIDABLE);
    }

    assignments = TWO_LISTENERS;
    committed++;
    assertThat(poll(1)).containsEntry(LagRule.STALLED, Verdict.SATISFIED);
  }

  @Test
  void listenerCommitsAndLeaves_neverAlerts() {
    assignments = TWO_LISTENERS;
    assertThat(violatedAfter(1)).isEmpty();
    committed++;
    assertLeavingRaisesNoAlert();
  }

  @Test
  void memberChangesItsSubscriptionWithoutACommit_neverAlerts() {
    var member = new Membership.Member("other", "app", "host", List.of(new TopicPartition("t", 0)));
    assignments =
        Assignments.of(new Membership(GroupKind.CLASSIC, Membership.State.STABLE, List.of(member)));
    assertThat(violatedAfter(1)).isEmpty();
    assertLeavingRaisesNoAlert();
  }

  @Test
  void listenersAreKilledAndRedeployedWithoutTheTopic_neverAlerts() {
    assignments = Assignments.of(Lags.listeners("t", "retired"));
    assertThat(violatedAfter(1)).isEmpty();
    assertLeavingRaisesNoAlert();
  }

  @Test
  void otherMembersRestartAfterAnEviction_alertContinues() {
    assignments = TWO_LISTENERS;
    assertThat(violatedAfter(1)).isEmpty();
    assignments = Lags.holding("other", 1);
    assertThat(violatedAfter(10)).containsExactly(LagRule.STALLED);
    assignments = Lags.holding("restarted", 1);
    assertThat(violatedAfter(20)).containsExactly(LagRule.STALLED);
  }

  @Test
  void stoppedGroupReturnsWithoutTheTopic_alertEnds() {
    assignments = NO_MEMBERS;
    assertThat(violatedAfter(11)).containsExactly(LagRule.STOPPED);
    assignments = Lags.holding("other", 1);
    assertThat(after(3).values()).containsOnly(Verdict.SATISFIED);
  }

  private void assertLeavingRaisesNoAlert() {
    assignments = Lags.holding("other", 1);
    for (int i = 0; i < 500; i++) {
      assertThat(poll(1)).doesNotContainValue(Verdict.VIOLATED);
    }
    assertThat(poll(1).values()).containsOnly(Verdict.SATISFIED);
    polls = new LagForecaster(100);
    for (int i = 0; i < 500; i++) {
      assertThat(poll(1)).doesNotContainValue(Verdict.VIOLATED);
    }
  }

  @Test
  void pollBetweenTheRoundsOfACooperativeRebalance_mutesNothing() {
    assertThat(violatedAfter(11)).containsExactly(LagRule.STALLED);
    for (String held : List.of("other", "t", "other", "t")) {
      assignments = Lags.holding(held, 1);
      assertThat(poll(1)).containsEntry(LagRule.STALLED, Verdict.VIOLATED);
    }
  }

  @Test
  void firstPollFallsInACooperativeRebalance_mutesNothing() {
    allowedMs = 60_000;
    assignments = Lags.holding("other", 1);
    assertThat(poll(1)).doesNotContainValue(Verdict.SATISFIED);
    assignments = Lags.holding("t", 1);
    assertThat(violatedAfter(1)).containsExactly(LagRule.STALLED);
  }

  @Test
  void unreadRecordsExpiredBeforeARestart_alertEndsOnlyWithACommit() {
    assignments = NO_MEMBERS;
    status = LagStatus.BELOW_START;
    assertThat(after(20)).containsEntry(LagRule.STOPPED, Verdict.UNDECIDABLE);
    committed++;
    assertThat(poll(1)).containsEntry(LagRule.STOPPED, Verdict.SATISFIED);
  }

  @Test
  void consumerDiesAtNoon_followsTheTimelineInTheManual() {
    retentionMs = 24 * 3_600_000;
    nowMs = T - 600_000;
    while (nowMs <= T) {
      end += 100;
      committed = end - 10;
      assertThat(poll(1)).doesNotContainValue(Verdict.VIOLATED);
    }
    Map<String, Duration> firstSeen = new HashMap<>();
    while (nowMs < T + retentionMs) {
      Duration elapsed = Duration.ofMillis(nowMs - T);
      end += 100;
      Maps.filterValues(poll(1), Verdict.VIOLATED::equals)
          .keySet()
          .forEach(rule -> firstSeen.putIfAbsent("rule " + rule, elapsed));
      firstSeen.putIfAbsent("trend " + trend, elapsed);
      assignments = NO_MEMBERS;
    }

    assertThat(firstSeen)
        .isEqualTo(
            Map.of(
                "trend STEADY",
                Duration.ofSeconds(30),
                "trend STALLED",
                Duration.ofMinutes(1),
                "rule STOPPED",
                Duration.ofMinutes(10),
                "rule BEHIND",
                Duration.ofHours(1).plusSeconds(30),
                "rule NEAR_RETENTION",
                Duration.ofHours(18).plusSeconds(30)));
  }
}
