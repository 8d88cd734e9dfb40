package io.whence.lag;

import io.whence.lag.SimulatedTopic.Lateness;
import io.whence.lag.SimulatedTopic.Traffic;
import io.whence.lag.TopicLagSum.Assigned;
import io.whence.model.IsolationLevel;
import io.whence.model.TopicPartition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/**
 * A consumer group with at most one fault, and a server that polls it every 30 seconds. The group
 * rebalances about four times a day and restarts daily. The server restarts every three days, and
 * once during the fault. Times are in seconds since the start of the simulation.
 */
final class SimulatedGroup {
  static final int FAULT_SECONDS = 7_200;
  static final long EPOCH_MS = 1_700_000_000_000L;
  private static final int DAY = 86_400;

  enum Kind {
    HEALTHY,
    /** A healthy job that starts every 30 or 60 minutes and exits when it has read everything. */
    BATCH,
    STUCK,
    /** Reads half of one partition's traffic during the fault, and keeps up with the others. */
    HOT,
    /** Reads 90% of the traffic during the fault. */
    SLOW,
    /** Reads 30% to 90% of the traffic during the fault. */
    VERY_SLOW
  }

  record Scenario(
      Kind kind,
      Traffic traffic,
      int partitions,
      int commitSeconds,
      Lateness lateness,
      boolean transactional) {
    String name() {
      return "%s-%s-%dp-%ds%s%s"
          .formatted(
              kind,
              traffic,
              partitions,
              commitSeconds,
              "-" + lateness,
              transactional ? "-txn" : "");
    }

    boolean hasFault() {
      return kind != Kind.HEALTHY && kind != Kind.BATCH;
    }
  }

  record Estimate(int second, long catchUpMs) {}

  final Scenario scenario;
  final List<Estimate> estimates = new ArrayList<>();
  final int faultEnd;

  /** For a stuck partition, this moves on until a record arrives. */
  int faultStart;

  int recoveredAt = Integer.MAX_VALUE / 2;
  int healthyPolls;
  int misjudgedPolls;

  private final Random random;
  private final SimulatedTopic topic;
  private final int[] commitPhases;
  private final double capacity;
  private final double faultShare;
  private final double recoverySpeed;
  private final int jobPeriod;
  private final int restartInFault;
  private final Retention retention;
  private double credit;
  private double hotCredit;
  private int absentUntil;
  private LagForecaster forecaster = new LagForecaster(1_000);
  private int nextPoll;
  private Optional<TopicLag> published = Optional.empty();

  SimulatedGroup(Scenario scenario, int seconds, Random random) {
    this.scenario = scenario;
    this.random = random;
    topic =
        new SimulatedTopic(
            scenario.traffic,
            scenario.partitions,
            scenario.lateness,
            scenario.transactional,
            random);
    commitPhases =
        random.ints(Math.min(scenario.partitions, random.nextInt(1, 5)), 0, 600).toArray();
    double rate = Math.max(1, scenario.traffic.batchesPerSecond);
    capacity = rate * (scenario.kind == Kind.BATCH ? 20 : random.nextDouble(2.5, 5));
    faultShare = scenario.kind == Kind.SLOW ? 0.9 : random.nextDouble(0.3, 0.9);
    recoverySpeed = random.nextDouble(1.3, 2);
    jobPeriod = random.nextInt(1, 3) * 1_800;
    faultStart = scenario.hasFault() ? random.nextInt(3_600, seconds - 4 * FAULT_SECONDS) : seconds;
    // Three hours of retention bring a stuck group close to it.
    retention =
        Retention.of(
            Map.of("retention.ms", scenario.lateness == Lateness.ALL ? "604800000" : "10800000"));
    faultEnd = faultStart + FAULT_SECONDS;
    restartInFault = random.nextInt(3_600, 6_000);
  }

  /** Returns whether the group has been free of faults for long enough that alerts have ended. */
  boolean isHealthyAt(int second) {
    return second < faultEnd - FAULT_SECONDS || second > recoveredAt + 1_800;
  }

  Optional<TopicLag> published() {
    return published;
  }

  void runSecond(int second) {
    int produced = topic.produce(EPOCH_MS + second * 1_000L);
    if (scenario.kind == Kind.BATCH) {
      runJob(second);
    } else {
      runConsumer(second, produced);
    }
    // A server that restarts needs new samples, so the deadline of an alert would not apply.
    boolean mayRestart = second < faultStart - 1_800 || second > recoveredAt;
    if (second == faultStart + restartInFault || (mayRestart && random.nextInt(3 * DAY) == 0)) {
      forecaster = new LagForecaster(1_000);
      published = Optional.empty();
      nextPoll = second + random.nextInt(60, 180);
    }
    if (second >= nextPoll) {
      poll(second);
      nextPoll = second + random.nextInt(30, 32);
    } else if (second % 14_400 < 600 && second % 2 == 0 && published.isPresent()) {
      var unused = sample(second); // Someone runs lag --watch for ten minutes.
    }
  }

  private void runJob(int second) {
    if (second >= absentUntil) {
      consume(second, capacity, -1);
      if (topic.isDrained()) {
        topic.commit(0, 1);
        absentUntil = (second / jobPeriod + 1) * jobPeriod;
      }
    }
  }

  private void runConsumer(int second, int produced) {
    boolean isFaulty = second >= faultStart && second < faultEnd;
    boolean isRecovering = second >= faultEnd && second < recoveredAt;
    if (!isRecovering && random.nextInt(DAY / 5) == 0) {
      rebalance(second);
    }
    if (second < absentUntil) {
      return;
    }
    if (isFaulty && scenario.kind == Kind.STUCK) {
      consume(second, capacity, 0);
      faultStart += topic.hasUnprocessed(0) ? 0 : 1;
    } else if (isFaulty && scenario.kind == Kind.HOT) {
      for (hotCredit += 0.5 * produced / scenario.partitions; hotCredit >= 1; hotCredit--) {
        topic.processNext(0);
      }
      consume(second, capacity, 0);
    } else if (isFaulty) {
      consume(second, faultShare * produced, -1);
    } else if (isRecovering) {
      boolean skipsPartition = scenario.kind == Kind.STUCK || scenario.kind == Kind.HOT;
      while (skipsPartition && topic.hasUnprocessed(0)) {
        topic.processNext(0);
      }
      consume(
          second, skipsPartition ? capacity : recoverySpeed * produced, skipsPartition ? 0 : -1);
    } else {
      consume(second, capacity, -1);
    }
    if (isRecovering && topic.isDrained() && !topic.hasUnprocessed(0)) {
      recoveredAt = second;
    }
  }

  private void rebalance(int second) {
    topic.commit(0, 1);
    absentUntil =
        second + (random.nextInt(5) == 0 ? random.nextInt(45, 120) : random.nextInt(3, 45));
    Arrays.fill(commitPhases, absentUntil - 1);
  }

  private void consume(int second, double batches, int stuckPartition) {
    credit = topic.process(credit + batches, stuckPartition);
    for (int member = 0; member < commitPhases.length; member++) {
      if ((second - commitPhases[member]) % scenario.commitSeconds == 0) {
        topic.commit(member, commitPhases.length);
      }
    }
  }

  private TopicLag sample(int second) {
    long nowMs = EPOCH_MS + second * 1_000L;
    boolean hasMembers = second >= absentUntil;
    var key = new LagForecaster.Key(scenario.name(), "t", IsolationLevel.READ_UNCOMMITTED);
    var sum = new TopicLagSum(forecaster.sample(key, nowMs), retention, new AbortedTails());
    for (int partition = 0; partition < scenario.partitions; partition++) {
      var unused =
          sum.add(
              new TopicPartition("t", partition),
              topic.lag(partition, nowMs),
              hasMembers ? Assigned.YES : Assigned.NO);
    }
    return TopicLag.of(key.group(), "t", sum.finish(true), hasMembers ? scenario.partitions : 0);
  }

  private void poll(int second) {
    TopicLag lag = sample(second);
    published = Optional.of(lag);
    LagForecast forecast = lag.forecast();
    if (isHealthyAt(second)) {
      healthyPolls++;
      misjudgedPolls +=
          forecast.trend() == LagTrend.STEADY || forecast.trend() == LagTrend.UNKNOWN ? 0 : 1;
    } else if (forecast.catchUpMs().orElse(0) > 0
        && second - scenario.commitSeconds - forecast.windowMs().orElseThrow() / 1_000 > faultEnd) {
      estimates.add(new Estimate(second, forecast.catchUpMs().getAsLong()));
    }
  }
}
