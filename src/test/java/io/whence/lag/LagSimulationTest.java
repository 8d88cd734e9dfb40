package io.whence.lag;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.whence.lag.AlertReplay.Episode;
import io.whence.lag.SimulatedGroup.Kind;
import io.whence.lag.SimulatedGroup.Scenario;
import io.whence.lag.SimulatedTopic.Lateness;
import io.whence.lag.SimulatedTopic.Traffic;
import io.whence.ops.KafkaMetrics;
import io.whence.ops.LagGauges;
import io.whence.testkit.Tags;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Random;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Feeds simulated groups through the forecaster and the gauges to the shipped alert rules. */
class LagSimulationTest {
  private static final List<Integer> PARTITIONS = List.of(1, 3, 12, 48, 200);
  private static final List<Integer> COMMIT_SECONDS = List.of(1, 5, 45, 120, 600);

  private static final String NEAR_RETENTION = "WhenceGroupNearRetention";

  @TempDir Path directory;
  private final SoftAssertions softly = new SoftAssertions();
  private final DoubleSummaryStatistics misjudgedShares = new DoubleSummaryStatistics();
  private final DoubleSummaryStatistics deadlineShares = new DoubleSummaryStatistics();
  private final DoubleSummaryStatistics estimateErrors = new DoubleSummaryStatistics();

  @Test
  @Tag(Tags.EXTERNAL_TOOLS)
  void twelveHours_alertsFireForFaultsOnly() throws IOException {
    simulate(12, 2);
  }

  @Test
  @Tag(Tags.CAMPAIGN)
  void oneWeek_alertsFireForFaultsOnly() throws IOException {
    simulate(7 * 24, 1);
  }

  /** The bounds are statistical, so the seed is fixed unless {@code -Dwhence.seed} sets another. */
  private void simulate(int hours, int defaultVariants) throws IOException {
    long seed = Long.getLong("whence.seed", 1);
    System.out.println("LagSimulationTest seed " + seed);
    Random random = new Random(seed);
    int variants = Integer.getInteger("whence.simulation.variants", defaultVariants);
    List<SimulatedGroup> groups = new ArrayList<>();
    scenarios(variants, random)
        .forEach(
            each ->
                groups.add(new SimulatedGroup(each, hours * 3_600, new Random(random.nextLong()))));
    var registry = new SimpleMeterRegistry();
    var alerts = new AlertReplay();
    try (LagGauges gauges =
        new KafkaMetrics(registry)
            .registerLagGauges("prod", 1_000, LagGauges.Selection.RECORD_TIME)) {
      for (int minute = 0; minute < hours * 60; minute++) {
        List<TopicLag> lags = new ArrayList<>();
        for (SimulatedGroup group : groups) {
          for (int second = Math.max(0, minute * 60 - 59); second <= minute * 60; second++) {
            group.runSecond(second);
          }
          group.published().ifPresent(lags::add);
        }
        gauges.update(new LagPollResult(lags, 0, 0, ""), 0);
        alerts.scrape(registry);
      }
    }
    List<Episode> episodes = alerts.evaluate(directory);
    for (SimulatedGroup group : groups) {
      checkAlerts(
          group,
          episodes.stream().filter(each -> each.group().equals(group.scenario.name())).toList());
      checkForecasts(group);
    }
    printFigures();
    softly.assertThat(estimateErrors.getCount()).as("catch-up times given").isGreaterThan(100);
    softly.assertThat(episodes).extracting(Episode::alert).contains(NEAR_RETENTION);
    softly.assertAll();
  }

  private void printFigures() {
    System.out.println("misjudged share of a healthy group's polls: " + misjudgedShares);
    System.out.println("time to alert as a share of the deadline: " + deadlineShares);
    System.out.println("relative error of catch-up times: " + estimateErrors);
  }

  /**
   * Returns up to five variants of each kind and traffic. Together they cycle through the sizes.
   */
  private static List<Scenario> scenarios(int variants, Random random) {
    List<Scenario> scenarios = new ArrayList<>();
    for (Kind kind : Kind.values()) {
      for (Traffic traffic : Traffic.values()) {
        if (!isMeaningful(kind, traffic)) {
          continue;
        }
        for (int i = 0; i < variants; i++) {
          int n = scenarios.size();
          int partitions = PARTITIONS.get((n + n / COMMIT_SECONDS.size()) % PARTITIONS.size());
          int commitSeconds = COMMIT_SECONDS.get(n % COMMIT_SECONDS.size());
          scenarios.add(
              new Scenario(
                  kind,
                  traffic,
                  partitions,
                  commitSeconds,
                  Lateness.values()[n % Lateness.values().length],
                  random.nextBoolean()));
        }
      }
    }
    return scenarios;
  }

  /** A rate needs enough records. Groups with a fault are healthy most of the time. */
  private static boolean isMeaningful(Kind kind, Traffic traffic) {
    return switch (kind) {
      case HEALTHY -> traffic == Traffic.SPARSE;
      case STUCK -> true;
      case HOT -> traffic == Traffic.SMOOTH;
      case BATCH, SLOW, VERY_SLOW -> traffic != Traffic.SPARSE;
    };
  }

  private void checkAlerts(SimulatedGroup group, List<Episode> episodes) {
    String name = group.scenario.name();
    String expected =
        group.scenario.kind() == Kind.STUCK ? "WhenceGroupStalled" : "WhenceGroupLagGrows";
    softly
        .assertThat(episodes)
        .as("false alerts of %s", name)
        .noneMatch(each -> group.isHealthyAt(each.start()) || group.isHealthyAt(each.end()))
        .allMatch(
            each -> List.of(expected, "WhenceGroupBehind", NEAR_RETENTION).contains(each.alert()));
    // On sparse traffic, no record may reach the stuck partition early enough.
    if (!group.scenario.hasFault() || group.faultStart > group.faultEnd - 2_400) {
      return;
    }
    int deadline = Math.max(1_800, 4 * group.scenario.commitSeconds());
    List<Episode> raised = episodes.stream().filter(each -> each.alert().equals(expected)).toList();
    softly
        .assertThat(raised)
        .as("%s, faulty from %d to %d", name, group.faultStart, group.faultEnd)
        .hasSize(1)
        .allMatch(each -> each.start() <= group.faultStart + deadline, "fires in time")
        .allMatch(each -> each.end() >= group.faultEnd - 60, "lasts as long as the fault");
    raised.forEach(
        each -> deadlineShares.accept((each.start() - group.faultStart) / (double) deadline));
  }

  private void checkForecasts(SimulatedGroup group) {
    String name = group.scenario.name();
    double misjudged = group.misjudgedPolls / (double) group.healthyPolls;
    misjudgedShares.accept(misjudged);
    softly.assertThat(misjudged).as("misjudged polls of %s", name).isLessThanOrEqualTo(0.01);
    Traffic traffic = group.scenario.traffic();
    if (traffic == Traffic.SMOOTH || traffic == Traffic.QUIET) {
      double[] errors =
          group.estimates.stream()
              .filter(
                  each ->
                      group.recoveredAt - each.second()
                          >= Math.max(300, group.scenario.commitSeconds()))
              .mapToDouble(
                  each ->
                      Math.abs(
                          each.catchUpMs() / 1_000.0 / (group.recoveredAt - each.second()) - 1))
              .toArray();
      Arrays.stream(errors).forEach(estimateErrors);
      softly
          .assertThat(Arrays.stream(errors).max().orElse(0))
          .as("catch-up error of %s", name)
          .isLessThanOrEqualTo(0.2);
    }
  }
}
