package io.whence.lag;

import com.google.common.collect.ImmutableList;
import io.whence.lag.SimulatedTopic.Lateness;
import io.whence.lag.SimulatedTopic.Traffic;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Describes a {@link SimulatedGroup}.
 *
 * @param byPartition whether the consumer reads its partitions in turn, instead of in time order
 */
record Scenario(
    Kind kind,
    Traffic traffic,
    int partitions,
    int commitSeconds,
    Lateness lateness,
    boolean transactional,
    boolean byPartition) {
  static final String STALLED = "WhenceGroupStalled";
  static final String STOPPED = "WhenceGroupStopped";
  static final String GROWS = "WhenceGroupLagGrows";

  private static final List<Integer> PARTITIONS = List.of(1, 3, 12, 48, 200);
  private static final List<Integer> COMMIT_SECONDS = List.of(1, 5, 45, 120, 300);

  /** The group's behavior in its two-hour event, and the minutes within which it must alert. */
  enum Kind {
    HEALTHY(0),
    /** A job that starts every 30 or 60 minutes and exits when it has read everything. */
    BATCH(0),
    /** Always reads a record 30 minutes after its arrival. */
    RETRY(0),
    /** Half an hour's traffic arrives at once. */
    IMPORT(0),
    /** The server starts while the group works off a two-hour backlog. */
    BACKLOG(0),
    /** Every transaction is aborted. */
    ABORTED(0),
    /** The group moves to another topic for good. */
    LEFT_TOPIC(0),
    IDLE_WITHOUT_COMMIT(0),
    STUCK(15, STALLED),
    HUNG(15, STALLED),
    /** Hangs, and leaves the group after five minutes. */
    EVICTED(15, STOPPED),
    KILLED(15, STOPPED),
    /** Uses assign(), so that it never has members. */
    KILLED_WITHOUT_MEMBERS(15, STOPPED),
    CRASH_LOOP(15, STALLED, STOPPED),
    /** The server starts 20 minutes after the group has died. */
    DEAD_AT_STARTUP(15, STOPPED),
    /** Reads half of one partition's traffic, and keeps up with the others. */
    HOT(25, GROWS),
    AT_80_PERCENT(25, GROWS),
    AT_90_PERCENT(30, GROWS),
    AT_30_TO_90_PERCENT(30, GROWS);

    final int deadlineMinutes;
    final ImmutableList<String> alerts;

    Kind(int deadlineMinutes, String... alerts) {
      this.deadlineMinutes = deadlineMinutes;
      this.alerts = ImmutableList.copyOf(alerts);
    }

    boolean isSlow() {
      return alerts.contains(GROWS);
    }

    /** Returns whether the group works on a backlog, which needs enough records for a rate. */
    boolean hasBacklog() {
      return isSlow() || this == IMPORT || this == BACKLOG;
    }
  }

  /** Returns each kind with each traffic. Together they cycle through the other properties. */
  static List<Scenario> all(Random random) {
    List<Scenario> scenarios = new ArrayList<>();
    int n = random.nextInt(75);
    for (Kind kind : Kind.values()) {
      for (Traffic traffic : Traffic.values()) {
        if (kind == Kind.HOT
            ? traffic == Traffic.SMOOTH
            : traffic != Traffic.SPARSE || !kind.hasBacklog()) {
          n += 7;
          scenarios.add(
              new Scenario(
                  kind,
                  traffic,
                  PARTITIONS.get(n / 5 % 5),
                  COMMIT_SECONDS.get((n + kind.ordinal()) % 5),
                  Lateness.values()[n % 3],
                  random.nextBoolean() || kind == Kind.ABORTED,
                  random.nextBoolean()));
        }
      }
    }
    return scenarios;
  }

  String name() {
    return kind
        + "-"
        + traffic
        + "-"
        + partitions
        + "p-"
        + commitSeconds
        + "s-"
        + lateness
        + (transactional ? "-txn" : "")
        + (byPartition ? "-turns" : "");
  }

  boolean hasFault() {
    return !kind.alerts.isEmpty();
  }

  long allowedMs() {
    return kind == Kind.BATCH
        ? 5_400_000
        : kind == Kind.RETRY ? 2_700_000 : AllowedDelays.DEFAULT_MS;
  }

  /** Three hours of retention bring a stuck group close to it. */
  long retentionMs() {
    return lateness == Lateness.ALL || kind == Kind.BACKLOG ? 604_800_000 : 10_800_000;
  }
}
