package io.whence.lag;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.whence.lag.AlertReplay.Episode;
import io.whence.lag.Scenario.Kind;
import io.whence.lag.SimulatedTopic.Traffic;
import io.whence.ops.KafkaMetrics;
import io.whence.ops.LagGauges;
import io.whence.testkit.Seeds;
import io.whence.testkit.Tags;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.EnumMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Feeds simulated groups through the forecaster and the gauges to the shipped alert rules. */
class LagSimulationTest {
  private static final Path RELEASED_RULES =
      Path.of("src/test/resources/compat/f2d14eaf/alerts.yaml");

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
  private final Map<Kind, IntSummaryStatistics> alertSeconds = new EnumMap<>(Kind.class);
  private final List<String> starvedGroups = new ArrayList<>();
  private final DoubleSummaryStatistics estimateErrors = new DoubleSummaryStatistics();

  @Test
  @Tag(Tags.EXTERNAL_TOOLS)
  void twelveHours_alertsFireForFaultsOnly() throws IOException {
    checkReleasedRules(simulate(REGRESSION_SEED, 12));
    assertMissRatesAtMost(0, 0, 0);
  }

  @Test
  @Tag(Tags.EXTERNAL_TOOLS)
  void partitionsReadInTurn_growthAlertsAndEstimateIsAccurate() throws IOException {
    List<String> names =
        List.of(
            "AT_30_TO_90_PERCENT-DAILY-12p-1s-ALL-turns",
            "AT_30_TO_90_PERCENT-SMOOTH-48p-300s-ALL-txn-turns");

    Run run = simulate(REGRESSION_SEED, 7 * 24, scenario -> names.contains(scenario.name()));

    assertThat(run.groups).hasSameSizeAs(names);
    assertThat(estimateErrors.getCount()).isPositive();
    assertThat(List.of(falseAlerts, lateAlerts, forecasts))
        .flatMap(each -> each.messages)
        .isEmpty();
  }

  @Test
  @Tag(Tags.CAMPAIGN)
  void oneWeek_alertsFireForFaultsOnly() throws IOException {
    var unused = simulate(REGRESSION_SEED, 7 * 24);
    assertMissRatesAtMost(0, 0, 0);
  }

  /** The figures in docs/lag.md are from {@code -Dwhence.seed=1798462574}. */
  @Test
  @Tag(Tags.CAMPAIGN)
  void twentySeeds_falseAndLateAlertsAreRare() throws IOException {
    long first = Seeds.seed();
    for (int i = 0; i < 20; i++) {
      var unused = simulate(first + i, 12);
    }
    assertMissRatesAtMost(0.01, 0.01, 0.02);
  }

  private record Run(List<SimulatedGroup> groups, AlertReplay alerts, List<Episode> episodes) {}

  private Run simulate(long seed, int hours) throws IOException {
    Run run = simulate(seed, hours, scenario -> true);
    assertThat(run.episodes)
        .extracting(Episode::alert)
        .contains(NEAR_RETENTION, "WhenceGroupBehind");
    return run;
  }

  private Run simulate(long seed, int hours, Predicate<Scenario> selection) throws IOException {
    Random random = new Random(seed);
    List<SimulatedGroup> groups = new ArrayList<>();
    Scenario.all(random)
        .forEach(
            each ->
                groups.add(new SimulatedGroup(each, hours * 3_600, new Random(random.nextLong()))));
    groups.removeIf(group -> !selection.test(group.scenario));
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
        gauges.update(new LagPollResult(lags, 0, 0, 0, "", List.of()), 0);
        alerts.scrape(registry);
      }
    }
    List<Episode> episodes = alerts.evaluate(AlertReplay.RULES, directory);
    for (SimulatedGroup group : groups) {
      checkGroup(seed, group, episodesOf(group, episodes));
    }
    return new Run(groups, alerts, episodes);
  }

  private void assertMissRatesAtMost(double falseAlert, double lateAlert, double forecast) {
    System.out.println("misjudged share of a healthy group's polls: " + misjudgedShares);
    alertSeconds.forEach(
        (kind, seconds) -> System.out.println("seconds to alert, " + kind + ": " + seconds));
    System.out.println(
        "groups that alerted for a starved partition while catching up: " + starvedGroups);
    System.out.println("relative error of catch-up times: " + estimateErrors);
    SoftAssertions softly = new SoftAssertions();
    softly.assertThat(estimateErrors.getCount()).as("catch-up times given").isGreaterThan(100);
    falseAlerts.assertShareAtMost(falseAlert, softly);
    lateAlerts.assertShareAtMost(lateAlert, softly);
    forecasts.assertShareAtMost(forecast, softly);
    softly.assertAll();
  }

  private static List<Episode> episodesOf(SimulatedGroup group, List<Episode> episodes) {
    return episodes.stream()
        .filter(each -> each.group().equals(group.scenario.name()))
        .sorted(Comparator.comparingInt(Episode::start))
        .toList();
  }

  private void checkReleasedRules(Run run) throws IOException {
    List<Episode> episodes = run.alerts.evaluate(RELEASED_RULES, directory);
    for (SimulatedGroup group : run.groups) {
      Kind kind = group.scenario.kind();
      var alerts =
          assertThat(episodesOf(group, episodes)).as("1.0.0 alerts of %s", group.scenario.name());
      if (kind == Kind.HEALTHY || kind == Kind.BATCH) {
        alerts.isEmpty();
      } else if (kind.isSlow()) {
        alerts.extracting(Episode::alert).contains(Scenario.GROWS);
      } else if ((kind == Kind.STUCK || kind == Kind.HUNG) && mustAlert(group)) {
        alerts.extracting(Episode::alert).contains(Scenario.STALLED);
      }
    }
  }

  /** On sparse traffic, no record may reach a stuck partition early enough. */
  private static boolean mustAlert(SimulatedGroup group) {
    return group.scenario.hasFault() && group.faultStart <= group.eventEnd - 2_400;
  }

  private void checkGroup(long seed, SimulatedGroup group, List<Episode> episodes) {
    falseAlerts.check(seed, () -> checkNoFalseAlert(group, episodes));
    if (mustAlert(group)) {
      lateAlerts.check(seed, () -> checkAlertInTime(group, episodes));
    }
    forecasts.check(seed, () -> checkForecasts(group));
  }

  /** A consumer with a backlog can truly starve a partition for the allowed delay. */
  private void checkNoFalseAlert(SimulatedGroup group, List<Episode> episodes) {
    Scenario scenario = group.scenario;
    Predicate<Episode> isTrue =
        each ->
            switch (each.alert()) {
              case Scenario.STALLED, Scenario.STOPPED ->
                  (scenario.hasFault() || scenario.kind().hasBacklog())
                      && group.overdueMinutes.get(each.start() / 60);
              case Scenario.GROWS -> scenario.kind().isSlow();
              default -> scenario.hasFault();
            };
    assertThat(episodes)
        .as("false alerts of %s, with an event until %d", scenario.name(), group.eventEnd)
        .noneMatch(each -> group.keepsUpAt(each.start()) || group.keepsUpAt(each.end()))
        .allMatch(isTrue);
    if (!scenario.hasFault() && !episodes.isEmpty()) {
      starvedGroups.add(scenario.name());
    }
  }

  private void checkAlertInTime(SimulatedGroup group, List<Episode> episodes) {
    Kind kind = group.scenario.kind();
    List<Episode> raised =
        episodes.stream()
            .filter(
                each ->
                    kind.alerts.contains(each.alert())
                        && (kind.isSlow() || each.start() < group.eventEnd))
            .toList();
    String description =
        "%s, faulty from %d to %d: %s"
            .formatted(group.scenario.name(), group.faultStart, group.eventEnd, raised);
    assertThat(raised.size()).as(description).isBetween(1, kind.alerts.size());
    Episode first = raised.get(0);
    Episode last = raised.get(raised.size() - 1);
    alertSeconds
        .computeIfAbsent(kind, key -> new IntSummaryStatistics())
        .accept(first.start() - group.faultStart);
    assertThat(first.start() - group.faultStart)
        .as(description)
        .isLessThanOrEqualTo(60 * kind.deadlineMinutes);
    assertThat(last.start()).as(description).isLessThanOrEqualTo(first.end() + 60);
    assertThat(last.end()).as(description).isGreaterThanOrEqualTo(group.eventEnd - 60);
  }

  private void checkForecasts(SimulatedGroup group) {
    String name = group.scenario.name();
    double misjudged = group.misjudgedPolls / (double) Math.max(1, group.healthyPolls);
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
