package io.whence.lag;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.whence.lag.AlertReplay.Episode;
import io.whence.lag.SimulatedGroup.Kind;
import io.whence.lag.SimulatedGroup.Scenario;
import io.whence.lag.SimulatedTopic.Lateness;
import io.whence.lag.SimulatedTopic.Traffic;
import io.whence.ops.KafkaMetrics;
import io.whence.ops.LagGauges;
import io.whence.testkit.Seeds;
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

  /** Every group meets every bound with this seed. Other seeds have exceptions. */
  private static final long REGRESSION_SEED = 1;

  /** Counts the groups that fail one kind of check. */
  private static final class Misses {
    private final String name;
    private final List<String> messages = new ArrayList<>();
    private int checked;

    Misses(String name) {
      this.name = name;
    }

    void check(long seed, Runnable assertions) {
      checked++;
      try {
        assertions.run();
      } catch (AssertionError miss) {
        messages.add("seed " + seed + ": " + miss.getMessage());
      }
    }

    void assertShareAtMost(double share, SoftAssertions softly) {
      messages.forEach(System.out::println);
      System.out.printf("%s: %d of %d%n", name, messages.size(), checked);
      softly.assertThat(checked).as("checks for %s", name).isPositive();
      softly.assertThat(messages).as(name).hasSizeLessThanOrEqualTo((int) (share * checked));
    }
  }

  @TempDir Path directory;
  private final Misses falseAlerts = new Misses("groups with a false alert");
  private final Misses lateAlerts = new Misses("faults with a late, interrupted or missing alert");
  private final Misses forecasts = new Misses("groups with an inaccurate forecast");
  private final DoubleSummaryStatistics misjudgedShares = new DoubleSummaryStatistics();
  private final DoubleSummaryStatistics deadlineShares = new DoubleSummaryStatistics();
  private final DoubleSummaryStatistics estimateErrors = new DoubleSummaryStatistics();

  @Test
  @Tag(Tags.EXTERNAL_TOOLS)
  void twelveHours_alertsFireForFaultsOnly() throws IOException {
    simulate(REGRESSION_SEED, 12, 2);
    assertMissRatesAtMost(0, 0, 0);
  }

  @Test
  @Tag(Tags.CAMPAIGN)
  void oneWeek_alertsFireForFaultsOnly() throws IOException {
    simulate(REGRESSION_SEED, 7 * 24, 1);
    assertMissRatesAtMost(0, 0, 0);
  }

  @Test
  @Tag(Tags.CAMPAIGN)
  void twentySeeds_falseAndLateAlertsAreRare() throws IOException {
    long first = Seeds.seed();
    for (int i = 0; i < 20; i++) {
      simulate(first + i, 12, 2);
    }
    assertMissRatesAtMost(0.01, 0.01, 0.02);
  }

  private void simulate(long seed, int hours, int defaultVariants) throws IOException {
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
      checkGroup(
          seed,
          group,
          episodes.stream().filter(each -> each.group().equals(group.scenario.name())).toList());
    }
    assertThat(episodes).extracting(Episode::alert).contains(NEAR_RETENTION);
  }

  private void assertMissRatesAtMost(double falseAlert, double lateAlert, double forecast) {
    System.out.println("misjudged share of a healthy group's polls: " + misjudgedShares);
    System.out.println("time to alert as a share of the deadline: " + deadlineShares);
    System.out.println("relative error of catch-up times: " + estimateErrors);
    SoftAssertions softly = new SoftAssertions();
    softly.assertThat(estimateErrors.getCount()).as("catch-up times given").isGreaterThan(100);
    falseAlerts.assertShareAtMost(falseAlert, softly);
    lateAlerts.assertShareAtMost(lateAlert, softly);
    forecasts.assertShareAtMost(forecast, softly);
    softly.assertAll();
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

  private void checkGroup(long seed, SimulatedGroup group, List<Episode> episodes) {
    String expected =
        group.scenario.kind() == Kind.STUCK ? "WhenceGroupStalled" : "WhenceGroupLagGrows";
    falseAlerts.check(seed, () -> checkNoFalseAlert(group, episodes, expected));
    // On sparse traffic, no record may reach the stuck partition early enough.
    if (group.scenario.hasFault() && group.faultStart <= group.faultEnd - 2_400) {
      lateAlerts.check(seed, () -> checkAlertInTime(group, episodes, expected));
    }
    forecasts.check(seed, () -> checkForecasts(group));
  }

  private static void checkNoFalseAlert(
      SimulatedGroup group, List<Episode> episodes, String expected) {
    assertThat(episodes)
        .as("false alerts of %s", group.scenario.name())
        .noneMatch(each -> group.isHealthyAt(each.start()) || group.isHealthyAt(each.end()))
        .allMatch(
            each -> List.of(expected, "WhenceGroupBehind", NEAR_RETENTION).contains(each.alert()));
  }

  private void checkAlertInTime(SimulatedGroup group, List<Episode> episodes, String expected) {
    String name = group.scenario.name();
    int deadline = Math.max(1_800, 4 * group.scenario.commitSeconds());
    List<Episode> raised = episodes.stream().filter(each -> each.alert().equals(expected)).toList();
    assertThat(raised)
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
    assertThat(misjudged).as("misjudged polls of %s", name).isLessThanOrEqualTo(0.01);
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
      assertThat(Arrays.stream(errors).max().orElse(0))
          .as("catch-up error of %s", name)
          .isLessThanOrEqualTo(0.2);
    }
  }
}
