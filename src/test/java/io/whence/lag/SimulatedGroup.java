package io.whence.lag;

import io.whence.commit.Membership;
import io.whence.lag.Scenario.Kind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * A consumer group with one event, which may be a fault, and a server that polls it every 30
 * seconds. The group rebalances about four times a day and restarts daily. The server restarts
 * every three days, and once during the event. Times are in seconds since the start of the
 * simulation.
 */
final class SimulatedGroup {
  static final int EVENT_SECONDS = 7_200;
  static final long EPOCH_MS = 1_700_000_000_000L;
  private static final int DAY = 86_400;
  private static final Assignments NO_MEMBERS = Assignments.of(Membership.ABSENT);

  record Estimate(int second, long catchUpMs) {}

  final Scenario scenario;
  final List<Estimate> estimates = new ArrayList<>();

  /** The minutes in which a partition's records had truly waited too long with no commit. */
  final BitSet overdueMinutes = new BitSet();

  final int eventEnd;

  /** The first second of a fault in which a record waits and the server has started. */
  int faultStart;

  int recoveredAt = Integer.MAX_VALUE / 2;
  int healthyPolls;
  int misjudgedPolls;

  private final Kind kind;
  private final Random random;
  private final SimulatedTopic topic;
  private final Assignments assigned;
  private final int[] commitPhases;
  private final double capacity;
  private final double faultShare;
  private final double recoverySpeed;
  private final int jobPeriod;
  private final int crashPeriod;
  private final int eventStart;
  private final int restartInEvent;
  private double credit;
  private double hotCredit;
  private int absentUntil;
  private SimulatedServer server;
  private int nextPoll;
  private Optional<TopicLag> published = Optional.empty();

  SimulatedGroup(Scenario scenario, int seconds, Random random) {
    this.scenario = scenario;
    this.random = random;
    kind = scenario.kind();
    topic = new SimulatedTopic(scenario, random);
    server = new SimulatedServer(scenario, topic);
    assigned = Lags.holding("t", scenario.partitions() + 1);
    commitPhases =
        random.ints(Math.min(scenario.partitions(), random.nextInt(1, 5)), 0, 600).toArray();
    double rate = Math.max(1, scenario.traffic().batchesPerSecond);
    capacity = rate * (kind == Kind.BATCH ? random.nextDouble(4, 20) : random.nextDouble(2.5, 5));
    faultShare =
        kind == Kind.AT_90_PERCENT
            ? 0.9
            : kind == Kind.AT_80_PERCENT ? 0.8 : random.nextDouble(0.3, 0.9);
    recoverySpeed = random.nextDouble(1.3, 2);
    jobPeriod = random.nextInt(1, 3) * 1_800;
    crashPeriod = random.nextInt(60, 360);
    eventStart = random.nextInt(3_600, seconds - 4 * EVENT_SECONDS);
    eventEnd = eventStart + (kind == Kind.IMPORT ? 0 : EVENT_SECONDS);
    restartInEvent = random.nextInt(3_600, 5_400);
    nextPoll =
        kind == Kind.BACKLOG ? eventEnd : kind == Kind.DEAD_AT_STARTUP ? eventStart + 1_200 : 0;
    faultStart = Math.max(eventStart, nextPoll);
  }

  /** Returns whether the group has kept up for long enough that alerts have ended. */
  boolean keepsUpAt(int second) {
    return second < eventStart || second > recoveredAt + 1_800;
  }

  Optional<TopicLag> published() {
    return published;
  }

  void runSecond(int second) {
    long nowMs = EPOCH_MS + second * 1_000L;
    int produced = topic.produce(nowMs, kind == Kind.ABORTED && isInEvent(second));
    if (kind == Kind.IMPORT && second == eventStart) {
      topic.importSeconds(1_800);
    }
    if (kind == Kind.BATCH) {
      runJob(second);
    } else {
      runConsumer(second, produced);
    }
    if (second == faultStart
        && !kind.isSlow()
        && !topic.hasUncommitted(kind == Kind.STUCK ? 1 : scenario.partitions())) {
      faultStart++;
    }
    // A server that restarts needs new samples, so the deadline of an alert would not apply.
    boolean mayRestart = second < eventStart - 1_800 || second > recoveredAt;
    if (second == faultStart + restartInEvent || (mayRestart && random.nextInt(3 * DAY) == 0)) {
      server = new SimulatedServer(scenario, topic);
      published = Optional.empty();
      nextPoll = Math.max(nextPoll, second + random.nextInt(60, 180));
    }
    if (second >= nextPoll) {
      poll(second, nowMs);
      nextPoll = second + random.nextInt(30, 32);
    } else if (second % 14_400 < 600 && second % 2 == 0 && published.isPresent()) {
      server.call(nowMs, assignments(second)); // Someone runs lag --watch for ten minutes.
    }
  }

  private boolean isInEvent(int second) {
    return second >= eventStart && (second < eventEnd || kind == Kind.LEFT_TOPIC);
  }

  private Assignments assignments(int second) {
    int elapsed = isInEvent(second) ? second - eventStart : -1;
    boolean hasMember =
        switch (kind) {
          case KILLED_WITHOUT_MEMBERS -> false;
          case KILLED, DEAD_AT_STARTUP -> elapsed < 45;
          case EVICTED -> elapsed < 300;
          case CRASH_LOOP -> elapsed % crashPeriod < 45;
          default -> true;
        };
    if (!hasMember
        || (second < absentUntil && (elapsed < 0 || kind.isSlow() || !scenario.hasFault()))) {
      return NO_MEMBERS;
    }
    return kind == Kind.LEFT_TOPIC && elapsed >= 0 ? Lags.holding("other", 1) : assigned;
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
    boolean isInEvent = isInEvent(second);
    boolean isRecovering = !isInEvent && second >= eventEnd && second < recoveredAt;
    if (!isRecovering && random.nextInt(DAY / 5) == 0) {
      rebalance(second);
    }
    if (second == eventStart && !kind.isSlow()) {
      topic.commit(0, 1); // The last commit before a fault is as late as it can be.
    }
    if (second < absentUntil) {
      return;
    }
    if (isInEvent) {
      runEvent(second, produced);
    } else if (isRecovering && kind.hasBacklog() && kind != Kind.HOT) {
      consume(second, recoverySpeed * produced, -1);
    } else {
      consume(second, capacity, -1);
    }
    if (isRecovering && topic.isDrained()) {
      recoveredAt = second;
    }
  }

  private void runEvent(int second, int produced) {
    switch (kind) {
      case STUCK -> consume(second, capacity, 0);
      case HOT -> {
        for (hotCredit += 0.5 * produced / scenario.partitions(); hotCredit >= 1; hotCredit--) {
          topic.processNext(0);
        }
        consume(second, capacity, 0);
      }
      case AT_80_PERCENT, AT_90_PERCENT, AT_30_TO_90_PERCENT ->
          consume(second, faultShare * produced, -1);
      case HEALTHY, RETRY, ABORTED, IDLE_WITHOUT_COMMIT -> consume(second, capacity, -1);
      default -> {}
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
      if ((second - commitPhases[member]) % scenario.commitSeconds() == 0) {
        topic.commit(member, commitPhases.length);
      }
    }
  }

  private void poll(int second, long nowMs) {
    TopicLag lag = server.poll(nowMs, assignments(second));
    published = Optional.of(lag);
    if (topic.longestWaitWithoutCommitMs() >= scenario.allowedMs()) {
      overdueMinutes.set((second + 59) / 60);
    }
    LagForecast forecast = lag.forecast();
    if (keepsUpAt(second)) {
      healthyPolls++;
      boolean isPlausible =
          forecast.trend() == LagTrend.CATCHING_UP
              ? kind == Kind.BATCH
              : forecast.trend() == LagTrend.STEADY || forecast.trend() == LagTrend.UNKNOWN;
      misjudgedPolls += isPlausible ? 0 : 1;
    } else if (kind.hasBacklog()
        && kind != Kind.HOT
        && forecast.catchUpMs().orElse(0) > 0
        && second - scenario.commitSeconds() - forecast.windowMs().orElseThrow() / 1_000
            > eventEnd) {
      estimates.add(new Estimate(second, forecast.catchUpMs().getAsLong()));
    }
  }
}
