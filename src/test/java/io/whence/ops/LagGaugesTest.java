package io.whence.ops;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.whence.lag.LagForecast;
import io.whence.lag.LagPollResult;
import io.whence.lag.LagRule;
import io.whence.lag.LagTrend;
import io.whence.lag.Lags;
import io.whence.lag.RetentionMargin;
import io.whence.lag.TopicLag;
import io.whence.lag.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class LagGaugesTest {
  private final MeterRegistry registry = new SimpleMeterRegistry();

  private static TopicLag lag(String group, String topic, long messages, long waitingMs) {
    return Lags.of(group, topic, messages, messages, waitingMs);
  }

  private static void update(LagGauges gauges, TopicLag... lags) {
    gauges.update(new LagPollResult(List.of(lags), 0, 0, 0, "", List.of()), 1);
  }

  /** Returns the values of a metric by group and topic. */
  private Map<String, Double> values(String metric) {
    Map<String, Double> values = new TreeMap<>();
    registry
        .find(metric)
        .gauges()
        .forEach(gauge -> values.put(groupAndTopic(gauge), gauge.value()));
    return values;
  }

  private static String groupAndTopic(Meter meter) {
    return meter.getId().getTag("group") + "/" + meter.getId().getTag("topic");
  }

  private Map<String, Double> messages() {
    return values("whence.group.lag.messages");
  }

  private Map<String, Double> seconds() {
    return values("whence.group.lag.seconds");
  }

  private double aggregatedPairs() {
    return registry.get("whence.group.lag.folded").gauge().value();
  }

  private static TopicLag lagWithForecast(
      String group, LagTrend trend, OptionalLong catchUpMs, long marginMs) {
    var forecast =
        new LagForecast(trend, OptionalLong.of(1), catchUpMs, RetentionMargin.of(marginMs));
    return Lags.of(group, "t", 5, 5, 1, forecast, Lags.assignment(2, 0, 0));
  }

  @Test
  void lagForecastGauges_omitUnknownValuesAndReportWorstCaseForAggregatedGroups() {
    LagGauges gauges = new LagGauges("prod", 3, registry);

    update(
        gauges,
        lag("a", "t", 5, 1),
        lagWithForecast("b", LagTrend.CATCHING_UP, OptionalLong.of(90_000), 7_000),
        lagWithForecast("c", LagTrend.STALLED, OptionalLong.empty(), 3_000),
        lagWithForecast("d", LagTrend.CATCHING_UP, OptionalLong.of(1), 2_000),
        Lags.of("e", "t", -1, -1, -1, LagForecast.UNKNOWN, Lags.assignment(3, 3, 40)));

    String other = "_other/_other";
    assertThat(values("whence.group.lag.trend")).isEqualTo(Map.of("b/t", 1.0, other, 4.0));
    assertThat(values("whence.group.lag.catch.up.seconds")).isEqualTo(Map.of("b/t", 90.0));
    assertThat(values("whence.group.lag.retention.margin.seconds"))
        .isEqualTo(Map.of("b/t", 7.0, other, 2.0));
    assertThat(values("whence.group.lag.assigned.partitions"))
        .isEqualTo(Map.of("a/t", 0.0, "b/t", 2.0, other, 7.0));
    assertThat(values("whence.group.lag.uncommitted.offsets")).isEqualTo(Map.of(other, 40.0));
    assertThat(messages()).containsEntry(other, 10.0);
  }

  @Test
  void aggregatedVerdict_isViolatedIfAnyIs_andOtherwiseUnknownIfAnyIs() {
    update(
        new LagGauges("prod", 1, registry),
        Lags.withVerdicts(
            lag("a", "t", 1, 1),
            Map.of(LagRule.STALLED, Verdict.VIOLATED, LagRule.BEHIND, Verdict.SATISFIED)),
        Lags.withVerdicts(
            lag("b", "t", 1, 1),
            Map.of(LagRule.GROWING, Verdict.SATISFIED, LagRule.BEHIND, Verdict.UNDECIDABLE)));

    assertThat(registry.get("whence.group.lag.violated").gauges())
        .extracting(gauge -> gauge.getId().getTag("rule") + "=" + gauge.value())
        .containsExactlyInAnyOrder("stalled=1.0", "behind=0.0");
  }

  @Test
  void groupTopicPairsWithinSeriesLimit_eachHaveASeries() {
    LagGauges gauges = new LagGauges("prod", 2, registry);

    update(gauges, lag("a", "orders", 5, 1_500), lag("b", "orders", 0, 0));

    assertThat(messages()).isEqualTo(Map.of("a/orders", 5.0, "b/orders", 0.0));
    assertThat(seconds()).isEqualTo(Map.of("a/orders", 1.5, "b/orders", 0.0));
    assertThat(aggregatedPairs()).isZero();
  }

  @Test
  void groupTopicPairsBeyondSeriesLimit_areAggregatedIntoOneOverflowSeries() {
    LagGauges gauges = new LagGauges("prod", 3, registry);

    update(
        gauges,
        lag("a", "t", 1, 100),
        lag("b", "t", 2, 200),
        lag("c", "t", 3, 9_000),
        lag("d", "t", 4, 400),
        lag("e", "t", Long.MAX_VALUE, 300));

    assertThat(messages())
        .isEqualTo(Map.of("a/t", 1.0, "b/t", 2.0, "_other/_other", (double) Long.MAX_VALUE));
    assertThat(seconds()).isEqualTo(Map.of("a/t", 0.1, "b/t", 0.2, "_other/_other", 9.0));
    assertThat(aggregatedPairs()).isEqualTo(3);
  }

  @Test
  void aggregatedGroupHasUnknownTimeLag_aggregateLagSecondsGaugeIsOmitted() {
    update(new LagGauges("prod", 1, registry), lag("a", "t", 0, 0), lag("b", "t", 60, -1));

    assertThat(messages()).isEqualTo(Map.of("_other/_other", 60.0));
    assertThat(seconds()).isEmpty();
  }

  @Test
  void aggregatedGroupHasNoCommittedOffset_aggregateCatchUpTimeGaugeIsOmitted() {
    update(
        new LagGauges("prod", 1, registry),
        lagWithForecast("a", LagTrend.CATCHING_UP, OptionalLong.of(51_000), 1),
        Lags.of("b", "t", -1, -1, -1, LagForecast.UNKNOWN, Lags.assignment(1, 1, 9)));

    assertThat(values("whence.group.lag.catch.up.seconds")).isEmpty();
  }

  @Test
  void groupWithSteadyLag_reportsZeroCatchUpTimeOnlyIfItKeepsUpWithProducers() {
    update(
        new LagGauges("prod", 2, registry),
        lagWithForecast("keeps-up", LagTrend.STEADY, OptionalLong.of(0), 1),
        lagWithForecast("stays-behind", LagTrend.STEADY, OptionalLong.empty(), 1));

    assertThat(values("whence.group.lag.catch.up.seconds")).isEqualTo(Map.of("keeps-up/t", 0.0));
  }

  @Test
  void newGroups_doNotEvictExistingSeries() {
    LagGauges gauges = new LagGauges("prod", 3, registry);
    update(gauges, lag("m", "t", 1, 0), lag("n", "t", 2, 0));

    update(
        gauges, lag("a", "t", 7, 0), lag("b", "t", 8, 0), lag("m", "t", 3, 0), lag("n", "t", 4, 0));

    assertThat(messages()).isEqualTo(Map.of("m/t", 3.0, "n/t", 4.0, "_other/_other", 15.0));
  }

  @Test
  void groupDeletedAtSeriesLimit_previouslyAggregatedGroupGetsItsOwnSeries() {
    LagGauges gauges = new LagGauges("prod", 2, registry);
    update(gauges, lag("a", "t", 1, 0), lag("b", "t", 2, 0), lag("c", "t", 3, 0));
    assertThat(messages()).containsOnlyKeys("a/t", "_other/_other");

    update(gauges, lag("b", "t", 2, 0), lag("c", "t", 3, 0));

    assertThat(messages()).isEqualTo(Map.of("b/t", 2.0, "c/t", 3.0));
    assertThat(seconds()).containsOnlyKeys("b/t", "c/t");
    assertThat(aggregatedPairs()).isZero();
  }

  @Test
  void lagUpdate_reusesRegisteredGaugeInstance() {
    LagGauges gauges = new LagGauges("prod", 5, registry);
    update(gauges, lag("a", "t", 1, 10));
    Gauge before = registry.get("whence.group.lag.messages").gauge();

    update(gauges, lag("a", "t", 2, 10), lag("b", "t", 1, 10));

    assertThat(registry.get("whence.group.lag.messages").tag("group", "a").gauge())
        .as("the gauge must stay registered, or a concurrent scrape could miss it")
        .isSameAs(before);
    assertThat(before.value()).isEqualTo(2);
  }

  @Test
  void groupIdEqualsTheReservedOverflowLabel_isAggregatedIntoTheOverflowSeries() {
    LagGauges gauges = new LagGauges("prod", 5, registry);

    update(gauges, lag("_other", "_other", 1, 5_000), lag("a", "t", 2, 0));

    assertThat(messages()).isEqualTo(Map.of("_other/_other", 1.0, "a/t", 2.0));
    assertThat(aggregatedPairs()).isEqualTo(1);
  }

  @Test
  void unreadRecordWithoutTimestamp_hasNoLagSecondsSeries() {
    LagGauges gauges = new LagGauges("prod", 5, registry);
    update(gauges, lag("a", "t", 1, 1_000));

    update(gauges, lag("a", "t", 1, -1));

    assertThat(messages()).containsOnlyKeys("a/t");
    assertThat(seconds()).isEmpty();
  }

  @Test
  void failedPoll_removesOutdatedSeries() {
    LagGauges gauges = new LagGauges("prod", 5, registry);
    gauges.update(
        new LagPollResult(List.of(lag("a", "t", 1, 1)), 3, 0, 2, "a problem", List.of()), 1);
    assertThat(registry.get("whence.group.lag.unknown.partitions").gauge().value()).isEqualTo(3);
    assertThat(registry.get("whence.group.lag.failed.groups").gauge().value()).isEqualTo(2);

    gauges.recordFailedPoll();

    assertThat(messages()).isEmpty();
    assertThat(registry.get("whence.group.lag.unknown.partitions").gauge().value()).isZero();
    assertThat(registry.get("whence.group.lag.failed.groups").gauge().value()).isZero();
    assertThat(registry.get("whence.group.lag.failed.looks").counter().count()).isEqualTo(1);
  }

  @Test
  void seriesCount_neverExceedsTheLimit() {
    for (int max = 1; max <= 4; max++) {
      MeterRegistry freshRegistry = new SimpleMeterRegistry();
      LagGauges gauges = new LagGauges("prod", max, freshRegistry);
      for (int round = 0; round < 20; round++) {
        List<TopicLag> lags = new ArrayList<>();
        for (int i = 0; i < round % 7; i++) {
          lags.add(lag("g" + (i * round) % 11, "t" + i, 1, 1));
        }
        gauges.update(new LagPollResult(lags, 0, 0, 0, "", List.of()), 1);
        assertThat(freshRegistry.find("whence.group.lag.messages").gauges())
            .hasSizeLessThanOrEqualTo(max);
        assertThat(
                freshRegistry.find("whence.group.lag.messages").gauges().stream()
                    .mapToDouble(Gauge::value)
                    .sum())
            .isEqualTo(lags.size());
      }
    }
  }

  @Test
  void close_removesOnlyThatSourcesMeters() {
    LagGauges gauges = new LagGauges("prod", 5, registry);
    LagGauges other = new LagGauges("test", 5, registry);
    update(gauges, lag("a", "t", 1, 1));
    update(other, lag("a", "t", 2, 1));

    gauges.close();

    assertThat(registry.getMeters())
        .isNotEmpty()
        .allSatisfy(meter -> assertThat(meter.getId().getTag("source")).isEqualTo("test"));
    assertThat(messages()).isEqualTo(Map.of("a/t", 2.0));
    other.close();
    update(other, lag("a", "t", 3, 1));
    assertThat(registry.getMeters()).isEmpty();
  }
}
