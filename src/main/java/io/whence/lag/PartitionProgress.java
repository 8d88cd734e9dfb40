package io.whence.lag;

import static io.whence.lag.LagForecast.TOLERATED_LAG_MS;

import io.whence.lag.CommitSeries.Commit;
import io.whence.lag.TopicLagSum.Assigned;
import org.jspecify.annotations.Nullable;

/** Finds a group's commits and stalls in the samples of one partition. Not thread-safe. */
final class PartitionProgress {
  /** Closer samples can come from concurrent requests and arrive out of order. */
  static final long MIN_INTERVAL_MS = 1_000;

  /** A commit that passes a log end of this age keeps up, however often callers take samples. */
  private static final long MARK_MS = 30_000;

  private static final long MIN_STALL_MS = 60_000;

  /** The commit interval to assume at first. A longer one may only reflect an idle partition. */
  private static final long MAX_ASSUMED_INTERVAL_MS = 540_000;

  /** A partition without a consumer may be waiting for an hourly job for this long. */
  private static final long MAX_PAUSE_MS = 5_400_000;

  /** Commits are ignored for this long after a pause, so that a short job has no trend. */
  private static final long JOB_MS = 300_000;

  /**
   * A partition's offsets at one time.
   *
   * @param next the offset of the next unread record, which may follow transaction markers
   * @param behind whether there are unread records, as opposed to only transaction markers
   * @param timeLagMs negative if unknown
   */
  record Sample(
      long timeMs,
      long committed,
      long next,
      long end,
      boolean behind,
      long timeLagMs,
      boolean belowStart) {}

  /** What the partitions of a topic know about the consumer that they share. */
  static final class Siblings {
    private long intervalMs;
    private long committedAtMs;

    /** The longest that a recently consumed record had waited. */
    private long delayMs;
  }

  private Sample latest;
  private Sample mark;
  private Sample nextMark;
  private @Nullable CommitSeries commits;
  private long arrivals;
  private long committedAtMs;
  private long intervalMs;
  private long keptUpAtMs;
  private long pausedAtMs;
  private boolean unassigned;
  private boolean stalled;

  /** Whether the last commit kept up, and its records had not waited long. */
  private boolean wasPrompt;

  /** Whether a record has proved older than the last catch-up, so that time lag overstates. */
  private boolean hasOldTimestamps;

  /** The time lag without the effect of late records; negative if unknown. */
  private long delayMs;

  /** How long records have waited for a commit, in total and while one could be expected. */
  private long waitMs;

  private long overdueMs;

  PartitionProgress(Sample first) {
    latest = mark = nextMark = first;
    delayMs = first.timeLagMs;
  }

  /** Returns false after a rewind, a log truncation, a jump to the log start or a clock change. */
  boolean isComparableWith(Sample sample) {
    return sample.timeMs - latest.timeMs < MIN_INTERVAL_MS
        ? latest.timeMs - sample.timeMs < MIN_STALL_MS
        : sample.committed >= latest.committed
            && sample.end >= latest.end
            && (!latest.belowStart || sample.committed == latest.committed);
  }

  void add(Sample sample, Assigned assigned, Siblings siblings) {
    long gapMs = sample.timeMs - latest.timeMs;
    if (gapMs < MIN_INTERVAL_MS) {
      return;
    }
    unassigned = assigned == Assigned.UNKNOWN ? unassigned : assigned == Assigned.NO;
    if (sample.timeMs - nextMark.timeMs >= MARK_MS) {
      mark = nextMark;
      nextMark = sample;
    }
    arrivals = sample.end - latest.end;
    if (commits != null) {
      commits.addArrivals(arrivals, gapMs);
    }
    if (sample.committed > latest.committed || !sample.behind) {
      addCommit(sample, gapMs, siblings);
    } else if (latest.behind) {
      delayMs += delayMs < 0 ? 0 : gapMs;
      addWait(sample.timeMs, gapMs, siblings);
    }
    latest = sample;
  }

  private void addCommit(Sample sample, long gapMs, Siblings siblings) {
    boolean keptUp =
        !sample.behind
            || (sample.next >= mark.end && sample.timeMs - mark.timeMs <= TOLERATED_LAG_MS);
    if (sample.committed > latest.committed) {
      wasPrompt = keptUp && delayMs < 2 * MAX_ASSUMED_INTERVAL_MS;
      learnInterval(sample.timeMs, keptUp, siblings);
    }
    keptUpAtMs = keptUp ? mark.timeMs : keptUpAtMs;
    long sinceKeptUpMs = sample.timeMs - keptUpAtMs;
    if (keptUp) {
      delayMs = 0;
      hasOldTimestamps = false;
    } else if (latest.timeLagMs >= 0 && sample.timeLagMs > latest.timeLagMs + gapMs) {
      // The next record is older than its predecessor, so assume that the lag is unchanged.
      delayMs -= Math.max(0, Math.min(delayMs, waitMs));
    } else {
      hasOldTimestamps |= sample.timeLagMs > sinceKeptUpMs;
      delayMs = Math.min(sample.timeLagMs, sinceKeptUpMs);
    }
    long timeLagMs = delayMs;
    if (hasOldTimestamps || delayMs < 0) {
      timeLagMs = sinceKeptUpMs < TOLERATED_LAG_MS ? 0 : -1;
    }
    var commit =
        new Commit(sample.timeMs, keptUp ? 0 : sample.end - sample.committed, timeLagMs, gapMs);
    if (commits != null) {
      commits.add(commit);
    } else if (keptUp || sample.timeMs - pausedAtMs >= JOB_MS) {
      commits = new CommitSeries(commit);
    }
    waitMs = overdueMs = 0;
    stalled = false;
  }

  private void learnInterval(long nowMs, boolean keptUp, Siblings siblings) {
    long seenMs = committedAtMs == 0 ? 0 : nowMs - committedAtMs;
    // A stall is not a commit interval, but a consumer may have started to commit less often.
    seenMs =
        Math.min(
            MAX_ASSUMED_INTERVAL_MS, stalled ? Math.max(MIN_STALL_MS, 2 * intervalMs) : seenMs);
    boolean mayCommitRarely = intervalMs == 0 || intervalMs >= MAX_ASSUMED_INTERVAL_MS;
    if (keptUp && mayCommitRarely && overdueMs > MAX_ASSUMED_INTERVAL_MS) {
      seenMs = overdueMs;
    }
    // Forget slowly, because a rebalance causes an early commit.
    intervalMs = Math.max(seenMs, intervalMs * 3 / 4);
    siblings.intervalMs = intervalMs == 0 ? siblings.intervalMs : intervalMs;
    siblings.delayMs =
        Math.max(
            delayMs, nowMs == siblings.committedAtMs ? siblings.delayMs : siblings.delayMs * 3 / 4);
    committedAtMs = siblings.committedAtMs = nowMs;
  }

  private void addWait(long nowMs, long gapMs, Siblings siblings) {
    waitMs += gapMs;
    if (waitMs >= MAX_PAUSE_MS && unassigned) {
      overdueMs = waitMs;
    } else if (!unassigned) {
      overdueMs += gapMs;
    }
    long knownMs = intervalMs > 0 ? intervalMs : siblings.intervalMs;
    long limitMs = Math.max(MIN_STALL_MS, 2 * (knownMs > 0 ? knownMs : MAX_ASSUMED_INTERVAL_MS));
    // A consumer that reads its partitions in time order may not have reached this record yet. That
    // excuses only a short wait in a partition that kept up before.
    boolean isQueued =
        nowMs - siblings.committedAtMs < limitMs
            && !(wasPrompt && waitMs >= 2 * MAX_ASSUMED_INTERVAL_MS)
            && (waitMs < Math.min(siblings.delayMs, MAX_ASSUMED_INTERVAL_MS)
                || (delayMs >= 0 && delayMs < siblings.delayMs + limitMs));
    stalled = overdueMs >= limitMs && !isQueued;
    boolean isPaused = unassigned && waitMs >= Math.max(limitMs, JOB_MS) && !isQueued;
    pausedAtMs = isPaused ? nowMs : pausedAtMs;
    commits = stalled || isPaused ? null : commits;
  }

  /** Returns the lag at the last commit, or null if there is none to compare. */
  @Nullable Commit lastCommit() {
    return commits == null ? null : commits.latest();
  }

  long arrivals() {
    return arrivals;
  }

  LagForecast forecast(Sample sample) {
    if (stalled && sample.behind && sample.committed == latest.committed) {
      return LagForecast.of(LagTrend.STALLED, waitMs, -1);
    }
    return commits != null && sample.behind == latest.behind
        ? commits.forecast(latest.timeMs)
        : LagForecast.of(LagTrend.UNKNOWN, 0, sample.behind ? -1 : 0);
  }
}
