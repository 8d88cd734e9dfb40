package io.whence.lag;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.LogBounds;
import io.whence.model.RecordStamp;
import io.whence.model.TimestampType;
import io.whence.model.TopicPartition;
import io.whence.model.UnreadRecords;
import io.whence.model.WhenceException;
import io.whence.testkit.Seeds;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Forecasts for a scripted producer and consumer on a simulated clock. */
class LagForecasterTest {
  private static final long TICK_MS = 100;
  private static final long HOUR_MS = 3_600_000;

  private LagForecaster forecaster = new LagForecaster(2);
  private Retention retention = Retention.UNKNOWN;
  private long nowMs = 10 * HOUR_MS;
  private long commitEveryMs = 5_000;
  private double producedPerSecond;
  private double consumedPerSecond;
  private long logStart;
  private double end;
  private double position;
  private long committed;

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
    var next = new RecordStamp(committed, nowMs - HOUR_MS, TimestampType.CREATE_TIME, 0);
    LagStatus status = lag == 0 ? LagStatus.CAUGHT_UP : LagStatus.BEHIND;
    return forecaster.add(
        new LagForecaster.Key(
            group, new TopicPartition("t", 0), null, IsolationLevel.READ_UNCOMMITTED),
        new PartitionLag(
            committed < logStart ? LagStatus.BELOW_START : status,
            committed,
            new LogBounds(logStart, (long) end),
            lag == 0 ? UnreadRecords.NONE : new UnreadRecords(lag, next, nowMs),
            nowMs),
        nowMs,
        retention);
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
    Random random = Seeds.random(this);
    for (int i = 0; i < 300; i++) {
      forecaster = new LagForecaster(1);
      commitEveryMs = TICK_MS * (1 + random.nextInt(50));
      double produced = random.nextInt(3) * random.nextDouble(10, 1_000);
      double consumed = Math.max(produced, 10) * random.nextDouble(1.5, 4);
      script((consumed - produced) * random.nextDouble(400, 2_000), produced, consumed);
      long intervalMs = TICK_MS * (10 + random.nextInt(300));

      LagForecast forecast =
          poll((int) (random.nextInt(150_000, 300_000) / intervalMs), intervalMs);

      assertThat(forecast.trend()).isEqualTo(LagTrend.CATCHING_UP);
      assertThat(forecast.catchUpMs().orElseThrow())
          .isCloseTo(runUntilCaughtUp(), withinPercentage(20));
    }
  }

  @Test
  void secondSample_producesTheFirstForecast() {
    commitEveryMs = 500;
    script(60_000, 100, 300);

    assertThat(sample("g")).isEqualTo(LagForecast.UNKNOWN);
    LagForecast forecast = poll(1, 10_000);

    assertThat(forecast.windowMs()).hasValue(10_000);
    assertThat(forecast.catchUpMs().orElseThrow())
        .isCloseTo(runUntilCaughtUp(), withinPercentage(1));
  }

  @Test
  void consumerResumesAfterStall_catchUpEstimateExcludesTheStall() {
    script(100_000, 100, 0);
    assertThat(poll(60, 2_000).trend()).isEqualTo(LagTrend.STALLED);
    consumedPerSecond = 500;

    assertThat(poll(3, 2_000).trend()).isEqualTo(LagTrend.UNKNOWN);
    assertThat(poll(8, 2_000).catchUpMs().orElseThrow())
        .isCloseTo(runUntilCaughtUp(), withinPercentage(20));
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

    LagForecast forecast = poll(20, 31_000);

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
    var key =
        new LagForecaster.Key(
            group, new TopicPartition("t", 0), null, IsolationLevel.READ_UNCOMMITTED);
    var lag =
        new PartitionLag(
            LagStatus.BEHIND,
            10,
            new LogBounds(0, 10 + offsetLag),
            UnreadRecords.UNKNOWN,
            nowMs,
            null,
            WhenceException.of(ErrorReason.NOT_AUTHORIZED, "no Read ACL"));
    var unused = forecaster.add(key, lag, nowMs, retention);
    return forecaster.add(key, lag, nowMs + 120_000, retention).trend();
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

    assertThat(poll(1, 10_000).trend()).isEqualTo(LagTrend.CATCHING_UP);
    assertThat(poll(1, HOUR_MS + TICK_MS).trend()).isEqualTo(LagTrend.UNKNOWN);
  }

  @Test
  void forecasterAtCapacity_keepsTrackedGroupsAndIgnoresNewOnes() {
    script(100, 0, 0);
    for (int i = 0; i < 3; i++) {
      advance(5_000);
      LagTrend expected = i == 0 ? LagTrend.UNKNOWN : LagTrend.STALLED;
      assertThat(sample("a").trend()).isEqualTo(expected);
      assertThat(sample("b").trend()).isEqualTo(expected);
      assertThat(sample("c").trend()).isEqualTo(LagTrend.UNKNOWN);
    }
  }

  private OptionalLong marginWith(String policy, long retentionMs) {
    retention =
        Retention.of(Map.of("cleanup.policy", policy, "retention.ms", Long.toString(retentionMs)));
    return sample("g").retentionMarginMs();
  }

  @Test
  void timeBasedRetention_timeUntilDeletionIsRetentionMinusNextRecordAge() {
    assertThat(marginWith("delete", 3 * HOUR_MS)).as("nothing unread").isEmpty();
    script(100, 0, 0);

    assertThat(marginWith("delete", 3 * HOUR_MS)).hasValue(2 * HOUR_MS);
    assertThat(marginWith("compact, delete", HOUR_MS / 2)).hasValue(0);
    assertThat(marginWith("compact", 3 * HOUR_MS)).isEmpty();
    assertThat(marginWith("delete", -1)).isEmpty();
    logStart = 1;
    assertThat(marginWith("delete", -1)).as("already lost").hasValue(0);
  }

  @Test
  void sizeBasedRetention_timeUntilDeletionIsKnownOnceTheLogStartMoves() {
    retention = Retention.of(Map.of("retention.ms", "-1", "retention.bytes", "1000000"));
    position = 7_000;
    committed = 7_000;
    script(100, 10, 0);
    assertThat(poll(2, 10_000).retentionMarginMs()).isEmpty();

    logStart = 1_000;

    assertThat(poll(1, 10_000).retentionMarginMs()).hasValue(600_000);
  }

  private static LagForecast forecast(LagTrend trend, long catchUpMs) {
    OptionalLong catchUp = catchUpMs < 0 ? OptionalLong.empty() : OptionalLong.of(catchUpMs);
    return new LagForecast(trend, OptionalLong.empty(), catchUp, OptionalLong.empty());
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
