package io.whence.lag;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.whence.commit.Membership;
import io.whence.model.IsolationLevel;
import io.whence.model.LogBounds;
import io.whence.model.RecordStamp;
import io.whence.model.TimestampType;
import io.whence.model.UnreadRecords;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Verdicts for a group that does not commit, in the cases that the simulation lacks. */
class LagRulesTest {
  private static final long T = 1_700_000_000_000L;
  private static final Assignments NO_MEMBERS = Assignments.of(Membership.ABSENT);

  private final LagForecaster polls = new LagForecaster(100);
  private Assignments assignments = Lags.holding("t", 1);
  private long allowedMs = AllowedDelays.DEFAULT_MS;
  private long nowMs = T;
  private LagStatus status = LagStatus.BEHIND;
  private long end = 100;

  private Map<LagRule, Verdict> after(int minutes) {
    Map<LagRule, Verdict> verdicts = Map.of();
    for (int i = 0; i < 2 * minutes; i++, nowMs += 30_000) {
      var context = new TopicSampler.Context(polls, new AbortedTails(1), nowMs);
      var key = new LagForecaster.Key("g", "t", IsolationLevel.READ_UNCOMMITTED);
      var retention = Retention.of(Map.of("retention.ms", "14400000"));
      var sum =
          new TopicPoll(context, new TopicSampler.Subject(key, allowedMs, retention, assignments));
      var unread = new UnreadRecords(end, new RecordStamp(0, T, TimestampType.CREATE_TIME, 0), T);
      var bounds = new LogBounds(status == LagStatus.BELOW_START ? end : 0, end);
      var lag =
          status.isKnown()
              ? new PartitionLag(
                  status,
                  0,
                  bounds,
                  status == LagStatus.BELOW_START ? UnreadRecords.NONE : unread,
                  nowMs)
              : new PartitionLag(status, -1, bounds, UnreadRecords.NONE, nowMs);
      var unused = sum.add(Lags.lookup(0), lag);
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
    assertThat(after(60)).containsEntry(LagRule.NO_COMMIT, Verdict.SATISFIED);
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
}
