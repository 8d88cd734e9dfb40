package io.whence.lag;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.whence.commit.Membership;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.LogBounds;
import io.whence.model.RecordStamp;
import io.whence.model.TimestampType;
import io.whence.model.UnreadRecords;
import io.whence.model.WhenceException;
import io.whence.testkit.Seeds;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Forecasts for a scripted producer and consumer on a simulated clock. */
class LagForecasterTest {
  private static final long TICK_MS = 100;
  private static final long HOUR_MS = 3_600_000;

  private LagForecaster forecaster = new LagForecaster(100);
  private Assignments assigned = Lags.holding("t", 2);
  private long allowedMs = AllowedDelays.DEFAULT_MS;
  private long nowMs = 10_000 * HOUR_MS;
  private long commitEveryMs = 5_000;
  private double producedPerSecond;
  private double consumedPerSecond;
  private double end;
  private double position;
  private long committed;
  private long lateMs;

  private void advance(long ms) {
    for (long passed = 0; passed < ms; passed += TICK_MS) {
      nowMs += TICK_MS;
      end += producedPerSecond * TICK_MS / 1000;
      position = Math.min(end, position + consumedPerSecond * TICK_MS / 1000);
      if (nowMs % commitEveryMs == 0) {
        committed = (long) position;
      }
    }
  }

  private LagForecast sample(String group) {
    long lag = (long) end - committed;
    long ageMs = (long) (1_000 * (double) lag / Math.max(1, producedPerSecond)) + lateMs;
    var next = new RecordStamp(committed, nowMs - ageMs, TimestampType.CREATE_TIME, 0);
    return add(
        group,
        new PartitionLag(
            lag == 0 ? LagStatus.CAUGHT_UP : LagStatus.BEHIND,
            committed,
            new LogBounds(0, (long) end),
            lag == 0 ? UnreadRecords.NONE : new UnreadRecords(lag, next, nowMs),
            nowMs));
  }

  private LagForecast add(String group, PartitionLag lag) {
    return sum(group).add(Lags.lookup(0), lag);
  }

  private TopicPoll sum(String group) {
    var key = new LagForecaster.Key(group, "t", IsolationLevel.READ_UNCOMMITTED);
    var context = new TopicSampler.Context(forecaster, new AbortedTails(1), nowMs);
    return new TopicPoll(
        context, new TopicSampler.Subject(key, allowedMs, Retention.UNKNOWN, assigned));
  }

  /** Returns the trends of the next polls, which are 30 seconds apart. */
  private List<LagTrend> trends(int polls) {
    return IntStream.range(0, polls).mapToObj(i -> poll(1, 30_000).trend()).toList();
  }

  /** Samples now and after each interval, and returns the last forecast. */
  private LagForecast poll(int intervals, long intervalMs) {
    LagForecast forecast = sample("g");
    for (int i = 0; i < intervals; i++) {
      advance(intervalMs);
      forecast = sample("g");
    }
    return forecast;
  }

  private void script(double backlog, double produced, double consumed) {
    end = position + backlog;
    producedPerSecond = produced;
    consumedPerSecond = consumed;
  }

  private long runUntilCaughtUp() {
    long startMs = nowMs;
    while (position < end) {
      advance(TICK_MS);
    }
    return nowMs - startMs;
  }

  @Test
  void constantRates_catchUpEstimateIsWithin20Percent() {
    Random random = Seeds.random();
    for (int i = 0; i < 100; i++) {
      forecaster = new LagForecaster(100);
      commitEveryMs = TICK_MS * (1 + random.nextInt(50));
      double produced = random.nextInt(3) * random.nextDouble(10, 1_000);
      double consumed = Math.max(produced, 10) * random.nextDouble(1.5, 4);
      script((consumed - produced) * random.nextDouble(2_000, 4_000), produced, consumed);
      long intervalMs = TICK_MS * (10 + random.nextInt(300));

      LagForecast forecast =
          poll((int) (random.nextInt(750_000, 900_000) / intervalMs), intervalMs);

      assertThat(forecast.trend()).isEqualTo(LagTrend.CATCHING_UP);
      assertThat(forecast.catchUpMs().orElseThrow())
          .isCloseTo(runUntilCaughtUp(), withinPercentage(20));
    }
  }

  @Test
  void slowCallEndsAfterLaterOnes_trendIsKept() {
    script(1_000_000, 100, 200);
    assertThat(poll(20, 30_000).trend()).isEqualTo(LagTrend.CATCHING_UP);
    nowMs -= 90_000;
    committed -= 18_000;
    var unused = sample("g");
    nowMs += 90_000;
    committed += 18_000;
    assertThat(trends(5)).containsOnly(LagTrend.CATCHING_UP);
  }

  @Test
  void lateRecordInABacklogFromBeforeStartup_isNoTrend() {
    script(180_000, 100, 100);
    var unused = trends(8);
    for (int i = 0; i < 20; i++) {
      end += 500; // The traffic rises, while the consumer holds its distance.
      lateMs = -5_000L * (i + 1) + (i == 15 ? HOUR_MS : 0);
      assertThat(trends(1)).doesNotContain(LagTrend.FALLING_BEHIND);
    }
  }

  @Test
  void singleCommitBetweenTwoSamples_givesNoTrend() {
    commitEveryMs = 45_000;
    script(120_000, 100, 80);
    advance(40_000);

    assertThat(poll(1, 10_000)).isEqualTo(LagForecast.UNKNOWN);
  }

  @Test
  void consumerResumesAfterStall_catchUpEstimateExcludesTheStall() {
    script(100_000, 100, 0);
    assertThat(poll(600, 2_000).trend()).isEqualTo(LagTrend.STALLED);
    consumedPerSecond = 500;

    assertThat(poll(3, 2_000).trend()).isEqualTo(LagTrend.UNKNOWN);
    assertThat(poll(20, 2_000).catchUpMs().orElseThrow())
        .isCloseTo(runUntilCaughtUp(), withinPercentage(20));
  }

  @Test
  void consumerAt90PercentThatCommitsEvery45Seconds_fallsBehindThroughout() {
    commitEveryMs = 45_000;
    script(60_000, 100, 90);

    assertThat(trends(20)).isSubsetOf(LagTrend.UNKNOWN, LagTrend.FALLING_BEHIND);
    assertThat(trends(200)).containsOnly(LagTrend.FALLING_BEHIND);
  }

  @ParameterizedTest
  @ValueSource(longs = {30_000, 60_000, 300_000, 900_000})
  void healthyConsumer_isUnknownUntilItsFirstCommitAndThenSteady(long intervalMs) {
    commitEveryMs = intervalMs;
    allowedMs = Math.max(allowedMs, 2 * intervalMs);
    script(0, 100, 1_000);
    advance(1_000);

    assertThat(trends((int) (intervalMs / 30_000) - 1)).isSubsetOf(LagTrend.UNKNOWN);
    assertThat(trends(200)).containsOnly(LagTrend.STEADY);
  }

  @ParameterizedTest
  @CsvSource({"3, 2, 3600", "45, 30, 3600", "45, 30, 300", "200, 2, 3600"})
  void uniformlyLateTimestamps_consumerAtAConstantDistanceDoesNotFallBehind(
      int behindSeconds, int pollSeconds, int lateSeconds) {
    lateMs = lateSeconds * 1_000L;
    commitEveryMs = 1_000;
    script(0, 100, 1_000);
    var unused = trends(4);
    end += 100 * behindSeconds;
    consumedPerSecond = 100;

    for (int i = 0; i < 7_200 / pollSeconds; i++) {
      end += 0.1; // The backlog grows by the odd offset.
      assertThat(poll(1, pollSeconds * 1_000L).trend()).isIn(LagTrend.STEADY, LagTrend.UNKNOWN);
    }
  }

  /** Polls a topic whose partitions each get 100 records a second, and are behind as given. */
  private LagForecast pollTopic(int polls, IntToLongFunction... backlogsBySecond) {
    LagForecast forecast = LagForecast.UNKNOWN;
    for (int second = 0; second < 30 * polls; second += 30, nowMs += 30_000) {
      TopicPoll sum = sum("g");
      var bounds = new LogBounds(0, 2_000_000 + 100L * second);
      for (int partition = 0; partition < backlogsBySecond.length; partition++) {
        long backlog = backlogsBySecond[partition].applyAsLong(second);
        long offset = bounds.endOffset() - backlog;
        var next = new RecordStamp(offset, nowMs - 10 * backlog, TimestampType.CREATE_TIME, 0);
        var lag =
            new PartitionLag(
                LagStatus.BEHIND, offset, bounds, new UnreadRecords(backlog, next, nowMs), nowMs);
        var unused = sum.add(Lags.lookup(partition), lag);
      }
      forecast = sum.finish().orElseThrow().forecast();
    }
    return forecast;
  }

  @ParameterizedTest
  @ValueSource(longs = {100, 4_500, 30_000})
  void hotPartitionBesideASteadyOne_fallsBehind(long otherBacklog) {
    LagForecast forecast = pollTopic(30, second -> 180_000 + 20L * second, second -> otherBacklog);

    assertThat(forecast.trend()).isEqualTo(LagTrend.FALLING_BEHIND);
    assertThat(forecast.catchUpMs()).isEmpty();
  }

  @Test
  void partitionFarBehindBesideOneThatKeepsUp_topicDoesNotKeepUp() {
    LagForecast forecast = pollTopic(40, second -> 180_000, second -> 4_500);

    assertThat(forecast.trend()).isEqualTo(LagTrend.STEADY);
    assertThat(forecast.keepsUp()).isFalse();
  }

  @Test
  void stuckPartitionBesideOneThatKeepsUp_stallsTheTopicWithinMinutes() {
    assertThat(pollTopic(5, second -> 180_000 + 100L * second, second -> 100).trend())
        .isEqualTo(LagTrend.STALLED);
  }

  @Test
  void partitionSticksBesideOneThatIsHoursBehind_stallsTheTopicAfterTheAllowedDelay() {
    LagForecast forecast =
        pollTopic(24, second -> 1_080_000, second -> 100 + 100L * Math.max(0, second - 60));

    assertThat(forecast.trend()).isEqualTo(LagTrend.STALLED);
  }

  @Test
  void hourlyCommitsWithinTheAllowedDelay_areSteady() {
    allowedMs = 90 * 60_000;
    commitEveryMs = HOUR_MS;
    script(0, 100, 1_000);
    var unused = trends(120);

    assertThat(trends(600)).containsOnly(LagTrend.STEADY);
  }

  @Test
  void stuckConsumerSkipsOneRecordAndSticksAgain_isStalledWithinMinutes() {
    script(100, 100, 0);
    assertThat(poll(120, 30_000).trend()).isEqualTo(LagTrend.STALLED);
    position++;

    assertThat(trends(6)).endsWith(LagTrend.STALLED);
  }

  @Test
  void importThatTakesAnHourToRead_isNeverFallingBehind() {
    script(0, 100, 200);
    var unused = trends(10);
    end += 360_000;

    assertThat(trends(100)).doesNotContain(LagTrend.FALLING_BEHIND).endsWith(LagTrend.CATCHING_UP);
  }

  @Test
  void partitionWithoutConsumer_isStalledOnceItsLongerAllowedDelayHasPassed() {
    allowedMs = 90 * 60_000;
    script(0, 100, 200);
    var unused = trends(10);
    consumedPerSecond = 0;
    assigned = Assignments.of(Membership.ABSENT);

    assertThat(trends(170)).doesNotContain(LagTrend.STALLED);
    assertThat(trends(20)).endsWith(LagTrend.STALLED);
  }

  @Test
  void consumerSlowsDown_isReportedAsFallingBehindWithinSixMinutes() {
    script(1_000_000, 100, 200);
    assertThat(poll(40, 30_000).trend()).isEqualTo(LagTrend.CATCHING_UP);
    consumedPerSecond = 50;

    LagForecast forecast = poll(12, 30_000);

    assertThat(forecast.trend()).isEqualTo(LagTrend.FALLING_BEHIND);
    assertThat(forecast.catchUpMs()).isEmpty();
  }

  @Test
  void constantBacklog_reportsSteadyTrendAndNoCatchUpEstimate() {
    script(50_000, 100, 100);

    LagForecast forecast = poll(25, 31_000);

    assertThat(forecast.trend()).isEqualTo(LagTrend.STEADY);
    assertThat(forecast.catchUpMs()).isEmpty();
  }

  @Test
  void consumerKeepingUp_lagTrendStaysSteadyBetweenCommits() {
    script(0, 1_000, 10_000);
    advance(1_300);
    var unused = poll(10, 1_100);

    for (int i = 0; i < 500; i++) {
      LagForecast forecast = poll(1, 1_100);
      assertThat(forecast.trend()).isEqualTo(LagTrend.STEADY);
      assertThat(forecast.catchUpMs()).hasValue(0);
    }
  }

  @Test
  void consumerThatStopsCommitting_isStalledAfterAMinute() {
    script(100_000, 100, 200);
    var unused = poll(10, 10_000);
    consumedPerSecond = 0;

    assertThat(poll(5, 10_000).trend()).isEqualTo(LagTrend.CATCHING_UP);
    LagForecast forecast = poll(1, 10_000);

    assertThat(forecast.trend()).isEqualTo(LagTrend.STALLED);
    assertThat(forecast.catchUpMs()).isEmpty();
  }

  @Test
  void lagOfOneThatCouldBeATransactionMarker_groupIsNotReportedAsStalled() {
    assertThat(trendWithoutReadAcl("marker", 1)).isEqualTo(LagTrend.UNKNOWN);
    assertThat(trendWithoutReadAcl("records", 2)).isEqualTo(LagTrend.STALLED);
  }

  private LagTrend trendWithoutReadAcl(String group, long offsetLag) {
    var lag =
        new PartitionLag(
            LagStatus.BEHIND,
            10,
            new LogBounds(0, 10 + offsetLag),
            UnreadRecords.UNKNOWN,
            nowMs,
            null,
            WhenceException.of(ErrorReason.NOT_AUTHORIZED, "no Read ACL"));
    var unused = add(group, lag);
    nowMs += 1_200_000;
    return add(group, lag).trend();
  }

  @Test
  void consumerThatCommitsEveryFewMinutes_isNotStalledOnceItsIntervalIsKnown() {
    commitEveryMs = 180_000;
    script(1_000_000, 100, 200);
    var unused = poll(13, 30_000);

    for (int i = 0; i < 30; i++) {
      assertThat(poll(1, 30_000).trend()).isEqualTo(LagTrend.CATCHING_UP);
    }
  }

  @Test
  void rewindOrAnHourWithoutSamples_makesTheTrendUnknown() {
    script(10_000_000, 100, 200);
    var unused = poll(5, 10_000);
    position = 0;
    assertThat(poll(1, 10_000).trend()).isEqualTo(LagTrend.UNKNOWN);

    assertThat(poll(5, 10_000).trend()).isEqualTo(LagTrend.CATCHING_UP);
    assertThat(poll(1, HOUR_MS + TICK_MS).trend()).isEqualTo(LagTrend.UNKNOWN);
  }

  @Test
  void forecasterAtCapacity_keepsTrackedGroupsAndIgnoresNewOnes() {
    forecaster = new LagForecaster(2);
    script(100, 0, 0);
    for (int i = 0; i < 3; i++) {
      advance(1_200_000);
      LagTrend expected = i == 0 ? LagTrend.UNKNOWN : LagTrend.STALLED;
      assertThat(sample("a").trend()).isEqualTo(expected);
      assertThat(sample("b").trend()).isEqualTo(expected);
      assertThat(sample("c").trend()).isEqualTo(LagTrend.UNKNOWN);
    }
  }

  @ParameterizedTest
  @CsvSource({"0, 0, false", "30000, 0, false", "0, 50, true", "30000, 50, true"})
  void expiredRecords_countAsUnreadUntilTheNextCommit(long afterMs, long offset, boolean caughtUp) {
    script(100, 0, 0);
    sample("g");
    advance(afterMs);
    var emptyLog = new LogBounds(100, 100);
    var lag = new PartitionLag(LagStatus.BELOW_START, offset, emptyLog, UnreadRecords.NONE, nowMs);

    assertThat(add("g", lag).keepsUp()).isEqualTo(caughtUp);
  }

  private static LagForecast forecast(LagTrend trend, long catchUpMs) {
    OptionalLong catchUp = catchUpMs < 0 ? OptionalLong.empty() : OptionalLong.of(catchUpMs);
    return new LagForecast(trend, OptionalLong.empty(), catchUp, RetentionMargin.NONE);
  }

  @Test
  void samplesOfCalls_addACatchUpTimeButCannotChangeAPolledTrend() {
    LagForecast sampled = forecast(LagTrend.CATCHING_UP, 900);
    LagForecast stalled = forecast(LagTrend.STALLED, -1);

    assertThat(forecast(LagTrend.CATCHING_UP, -1).orElse(sampled)).isEqualTo(sampled);
    assertThat(stalled.orElse(sampled)).isEqualTo(stalled);
  }

  @Test
  void combiningPartitionForecasts_returnsTheWorstForecast() {
    LagForecast slow = forecast(LagTrend.CATCHING_UP, 900);
    LagForecast stalled = forecast(LagTrend.STALLED, -1);

    assertThat(forecast(LagTrend.STEADY, 0).worst(slow).worst(forecast(LagTrend.CATCHING_UP, 5)))
        .isEqualTo(slow);
    assertThat(slow.worst(forecast(LagTrend.STEADY, -1))).isEqualTo(forecast(LagTrend.STEADY, -1));
    assertThat(slow.worst(LagForecast.UNKNOWN)).isEqualTo(LagForecast.UNKNOWN);
    assertThat(LagForecast.UNKNOWN.worst(stalled).worst(slow)).isEqualTo(stalled);
  }
}
