package io.whence.lag;

import static java.util.Comparator.comparingLong;

import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Determines whether a consumer gains or loses ground by comparing its lag at commits, in one
 * partition or summed over a topic. Lag between commits only shows the commit cycle. Not
 * thread-safe.
 */
final class CommitSeries {
  /** The latest commit is compared with one that is up to two of these periods older. */
  static final long PERIOD_MS = 900_000;

  /** A consumer holds its distance if it moves through time within 1/20 of the clock's speed. */
  private static final int SPEED_TOLERANCE = 20;

  /** Noise and jitter are forgotten over the longest window that is compared. */
  private static final long DECAY_MS = 2 * PERIOD_MS;

  /**
   * A sum ignores the oldest tenth of its backlog, so a hot partition counts and an outlier does
   * not.
   */
  private static final int OUTLIER_DIVISOR = 10;

  /** Each end of a window can be off by a sample, so a shorter window is mostly error. */
  private static final int MIN_WINDOW_SAMPLES = 4;

  /** With more slack, a long allowed delay would hide a slow consumer for a whole period. */
  private static final long MAX_SLACK_MS = PERIOD_MS / 4;

  /** A catch-up time may be off by a fifth, of which the backlog's error may cause a third. */
  private static final int MIN_BACKLOG_PER_ERROR = 15;

  /** Sample timing or uneven reading may cause half of that fifth. */
  private static final int MIN_SHRINKAGE_PER_ERROR = 10;

  /** Random arrivals cause that fifth only at four standard deviations. */
  private static final int MIN_SHRINKAGE_PER_DEVIATION = 20;

  /** Counting an estimate down magnifies its error, so it is dropped after a third of its time. */
  private static final int COUNTDOWN_DIVISOR = 3;

  /**
   * The lag at the first sample after a commit. Its fields are primitives, because each tracked
   * partition keeps up to five commits.
   *
   * @param backlog the offset lag; 0 if the commit passed a recent log end
   * @param waitMs the wait of the last committed record, or {@link LogEnds#UNKNOWN}
   * @param nextWaitMs that of the next record, which does not include time spent awaiting a commit
   * @param timeLagMs negative if unknown
   * @param gapMs the time since the previous sample, within which the commit happened
   */
  record Commit(
      long timeMs, long backlog, long waitMs, long nextWaitMs, long timeLagMs, long gapMs) {
    boolean keptUp() {
      return backlog == 0;
    }

    boolean hasWait() {
      return waitMs != LogEnds.UNKNOWN;
    }

    boolean hasTimeLag() {
      return timeLagMs >= 0;
    }

    /** Sums the last commits of partitions. */
    static Commit sum(List<Commit> commits, long nowMs) {
      long backlog = commits.stream().mapToLong(Commit::backlog).sum();
      return new Commit(
          (long) commits.stream().mapToLong(Commit::timeMs).average().orElse((double) nowMs),
          backlog,
          covering(commits, backlog, Commit::waitMs),
          covering(commits, backlog, Commit::nextWaitMs),
          covering(commits, backlog, Commit::timeLagMs),
          commits.stream().mapToLong(Commit::gapMs).max().orElse(0));
    }

    /** Returns the least age that covers the backlog, except for outliers. */
    private static long covering(List<Commit> commits, long backlog, ToLongFunction<Commit> age) {
      long uncovered = backlog - backlog / OUTLIER_DIVISOR;
      long ageMs = 0;
      for (Commit commit : commits.stream().sorted(comparingLong(age)).toList()) {
        if (uncovered <= 0) {
          break;
        }
        ageMs = age.applyAsLong(commit);
        uncovered -= commit.backlog;
      }
      return ageMs;
    }
  }

  private final long toleratedMs;

  /** The commit that the latest is compared with; null while the group keeps up. */
  private @Nullable Commit start;

  private Commit nextStart;

  /** The furthest point of the current trend, from which a reversal is measured. */
  private Commit extreme;

  private Commit latest;
  private LagTrend trend = LagTrend.UNKNOWN;

  /** The most offsets that recently arrived between two samples. Smaller changes mean nothing. */
  private float noise;

  private float arrivalsPerMs;

  /** The most offsets by which a recent commit departed from the rate of catching up. */
  private float jitter;

  CommitSeries(Commit first, long toleratedMs) {
    this.toleratedMs = toleratedMs;
    nextStart = extreme = latest = first;
    add(first);
  }

  Commit latest() {
    return latest;
  }

  void addArrivals(long offsets, long gapMs) {
    noise = Math.max((float) offsets, noise * (1 - (float) gapMs / DECAY_MS));
    arrivalsPerMs = noise / (float) gapMs;
  }

  private void addJitter(Commit commit) {
    if (start == null || trend != LagTrend.CATCHING_UP) {
      jitter = 0;
      return;
    }
    float stepMs = (float) (commit.timeMs - latest.timeMs);
    float rate = (float) (latest.backlog - start.backlog) / (float) (latest.timeMs - start.timeMs);
    float departure = Math.abs((float) (commit.backlog - latest.backlog) - rate * stepMs);
    jitter = Math.max(departure, jitter * (1 - stepMs / DECAY_MS));
  }

  void add(Commit commit) {
    addJitter(commit);
    latest = commit;
    long reversal = (extreme.backlog - commit.backlog) * (trend == LagTrend.CATCHING_UP ? -1 : 1);
    // Start over at a turning point, so that the earlier trend does not mask the new one.
    if (start == null
        || commit.keptUp()
        || (reversal > 2 * noise && extreme.timeMs > start.timeMs)) {
      startOver(commit);
      return;
    }
    if (commit.timeMs - nextStart.timeMs >= PERIOD_MS) {
      start = nextStart;
      nextStart = commit;
    }
    LagTrend previous = trend;
    trend = compare(start, commit);
    if (reversal <= 0 || (trend != previous && trend == LagTrend.CATCHING_UP)) {
      extreme = commit;
    }
  }

  private void startOver(Commit commit) {
    if (start == null) {
      noise = 0;
    }
    start = commit.keptUp() ? null : commit;
    nextStart = extreme = commit;
    trend = LagTrend.UNKNOWN;
  }

  /**
   * Neither lag decides alone. The wait also grows while a consumer works off a spike, and the
   * backlog also grows with the traffic of a consumer that holds its distance. Time lag stands in
   * for an unknown wait.
   */
  private LagTrend compare(Commit from, Commit to) {
    long windowMs = to.timeMs - from.timeMs;
    long growth = to.backlog - from.backlog;
    long gapMs = Math.max(from.gapMs, to.gapMs);
    boolean hasWaits = from.hasWait() && to.hasWait();
    // Each wait can be off by a sample, and a group with a longer allowed delay may vary more.
    long slackMs = Math.min((toleratedMs - LagForecast.TOLERATED_LAG_MS) / 2, MAX_SLACK_MS);
    long errorMs = Math.max(slackMs, hasWaits ? 2 * Math.max(gapMs, LogEnds.SPACING_MS) : gapMs);
    long toleranceMs = Math.max(errorMs, windowMs / SPEED_TOLERANCE);
    long driftMs = hasWaits ? to.waitMs - from.waitMs : to.timeLagMs - from.timeLagMs;
    boolean hasTimes = hasWaits || (from.hasTimeLag() && to.hasTimeLag());
    if (trend == LagTrend.FALLING_BEHIND && (growth > 0 || windowMs < PERIOD_MS)) {
      return trend;
    }
    // Only a late record makes the time lag grow faster than the clock.
    if (windowMs < MIN_WINDOW_SAMPLES * gapMs
        || (hasTimes && !hasWaits && driftMs > windowMs + gapMs)) {
      return trend;
    }
    if (!isTolerated() && growth > noise && (!hasTimes || driftMs > toleranceMs)) {
      return LagTrend.FALLING_BEHIND;
    }
    boolean holdsDistance = hasTimes ? Math.abs(driftMs) <= toleranceMs : growth >= -noise;
    if (!holdsDistance) {
      return growth < -noise ? LagTrend.CATCHING_UP : LagTrend.UNKNOWN;
    }
    return windowMs > SPEED_TOLERANCE * gapMs && (growth <= noise || windowMs >= PERIOD_MS)
        ? LagTrend.STEADY
        : LagTrend.UNKNOWN;
  }

  private boolean isTolerated() {
    long delayMs = latest.nextWaitMs == LogEnds.UNKNOWN ? latest.timeLagMs : latest.nextWaitMs;
    return delayMs >= 0 && delayMs < toleratedMs;
  }

  LagForecast forecast(long nowMs) {
    if (start == null || (isTolerated() && trend != LagTrend.FALLING_BEHIND)) {
      return LagForecast.keepingUp(nowMs - latest.timeMs + latest.gapMs);
    }
    long windowMs = latest.timeMs - start.timeMs;
    double shrinkage = (double) (start.backlog - latest.backlog);
    long elapsedMs = nowMs - latest.timeMs;
    // A consumer that reads its partitions in turn may not have touched these since their commits.
    long untouchedMs = Math.max(0, elapsedMs - PartitionProgress.MIN_INTERVAL_MS);
    double error = noise + arrivalsPerMs * (double) untouchedMs;
    // Estimate only once sample timing, uneven reading and random arrivals cannot cost a fifth.
    boolean isPrecise =
        latest.backlog >= MIN_BACKLOG_PER_ERROR * error
            && shrinkage >= MIN_SHRINKAGE_PER_ERROR * (jitter - noise)
            && shrinkage >= MIN_SHRINKAGE_PER_ERROR * error
            && shrinkage
                >= MIN_SHRINKAGE_PER_DEVIATION * Math.sqrt(arrivalsPerMs * (double) windowMs);
    LagForecast forecast = LagForecast.of(trend, windowMs);
    if (trend != LagTrend.CATCHING_UP || !isPrecise) {
      return forecast;
    }
    long catchUpMs = (long) Math.ceil((double) latest.backlog * (double) windowMs / shrinkage);
    return catchUpMs > COUNTDOWN_DIVISOR * elapsedMs
        ? forecast.withCatchUpMs(catchUpMs - elapsedMs)
        : forecast;
  }
}
