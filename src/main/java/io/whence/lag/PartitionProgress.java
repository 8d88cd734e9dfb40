package io.whence.lag;

import com.google.common.math.LongMath;
import io.whence.lag.CommitSeries.Commit;
import io.whence.model.RecordStamp;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Finds a group's commits and stalls in the samples of one partition. Not thread-safe. */
final class PartitionProgress {
  /** Closer samples can come from concurrent requests and arrive out of order. */
  static final long MIN_INTERVAL_MS = 1_000;

  /** A commit interval shrinks slowly, because a rebalance causes an early commit. */
  private static final double INTERVAL_DECAY = 0.75;

  /** How the committed offset changed between two samples. */
  enum Movement {
    NONE,
    FORWARD,
    BACKWARD
  }

  /**
   * A partition's offsets at one time. Its fields are primitives, because each tracked partition
   * keeps a sample.
   *
   * @param committed negative if there is no committed offset
   * @param abortedEnd the end of the aborted records that are known to follow the committed offset
   * @param next the offset of the next unread record, after those and after transaction markers
   * @param behind whether there is such a record
   * @param timeLagMs negative if unknown
   */
  record Sample(
      long timeMs,
      long committed,
      long abortedEnd,
      long next,
      long end,
      boolean behind,
      long timeLagMs,
      boolean belowStart) {
    static Sample of(PartitionLag lag, OptionalLong abortedTailEnd, long timeMs) {
      RecordStamp next = lag.unread().first();
      long end = lag.bounds().orElseThrow().endOffset();
      long abortedEnd = abortedTailEnd.orElse(-1);
      // A timestamp far in the future indicates nothing about the lag.
      boolean isFuture = next != null && next.timestampMs() > timeMs + LagForecast.TOLERATED_LAG_MS;
      return new Sample(
          timeMs,
          lag.committed(),
          abortedEnd,
          Math.max(abortedEnd, next == null ? lag.committed() : next.offset()),
          end,
          lag.unread().recordCount() != 0 && abortedEnd < end && !lag.mayBeMarker(),
          isFuture ? -1 : lag.timeLagMs().orElse(-1),
          lag.status() == LagStatus.BELOW_START);
    }

    boolean hasCommit() {
      return committed >= 0;
    }
  }

  private final CommitPace topic;
  private final LogEnds ends;
  private final long firstSampleMs;
  private Sample latest;
  private @Nullable CommitSeries commits;
  private @Nullable Commit skipped;
  private long arrivals;
  private long committedAtMs;
  private long idleSinceMs;
  private long intervalMs;

  /** The wait of the next unread record, or {@link LogEnds#UNKNOWN}. */
  private long waitMs;

  /** Without a commit, only records that arrive after the first sample count. */
  private boolean behind;

  PartitionProgress(Sample first, CommitPace topic, LogEnds ends) {
    this.topic = topic;
    this.ends = ends;
    ends.add(first.timeMs, first.end);
    latest = first;
    firstSampleMs = committedAtMs = idleSinceMs = first.timeMs;
    behind = first.behind;
    waitMs = ends.waitMs(first.next, first.timeMs);
  }

  Movement add(Sample sample) {
    long gapMs = sample.timeMs - latest.timeMs;
    if (gapMs < MIN_INTERVAL_MS) {
      return Movement.NONE;
    }
    ends.add(sample.timeMs, sample.end);
    arrivals = Math.max(0, sample.end - latest.end);
    if (commits != null) {
      commits.addArrivals(arrivals, gapMs);
    }
    Movement movement = movementTo(sample);
    boolean moved = movement != Movement.NONE;
    boolean isBehind = sample.hasCommit() ? hasUnread(sample) : (behind && !moved) || arrivals > 0;
    if (moved || !isBehind) {
      addCommit(sample, gapMs);
    }
    if (moved) {
      updatePace(sample);
    }
    updateWait(sample, gapMs, moved);
    if (topic.hasFinishedBacklog(sample.timeMs)) {
      skipped = null;
    }
    behind = isBehind;
    latest = sample;
    return movement;
  }

  private Movement movementTo(Sample sample) {
    if (sample.committed == latest.committed) {
      return Movement.NONE;
    }
    return sample.committed > latest.committed ? Movement.FORWARD : Movement.BACKWARD;
  }

  private void updateWait(Sample sample, long gapMs, boolean moved) {
    if (moved || !behind) {
      waitMs = ends.waitMs(moved ? sample.next : sample.end - 1, sample.timeMs);
      idleSinceMs = sample.timeMs;
    } else if (sample.abortedEnd > latest.abortedEnd) {
      waitMs = ends.waitMs(sample.next, sample.timeMs);
    } else {
      waitMs = LongMath.saturatedAdd(waitMs, gapMs);
    }
  }

  private boolean keptUp(Sample sample) {
    return !sample.behind || ends.waitMs(sample.next, sample.timeMs) < LogEnds.SPACING_MS;
  }

  /** Records that expire unread count until the next commit. */
  private boolean hasUnread(Sample sample) {
    return sample.behind || (behind && sample.belowStart && sample.committed == latest.committed);
  }

  private void addCommit(Sample sample, long gapMs) {
    long nowMs = sample.timeMs;
    long nextWaitMs = ends.waitMs(sample.next, nowMs);
    long backlog = keptUp(sample) ? 0 : sample.end - sample.committed;
    var commit =
        new Commit(
            nowMs,
            backlog,
            ends.waitMs(sample.committed - 1, nowMs),
            nextWaitMs,
            sample.timeLagMs,
            gapMs);
    skipped = null;
    if (commits == null || isPaused() || latest.belowStart || sample.committed < latest.committed) {
      commits = new CommitSeries(commit, topic.toleratedMs());
    } else {
      commits.add(commit);
    }
  }

  private void updatePace(Sample sample) {
    long nowMs = sample.timeMs;
    long decayedMs = (long) ((double) intervalMs * INTERVAL_DECAY);
    intervalMs = Math.min(AllowedDelays.DEFAULT_MS, Math.max(intervalUntil(nowMs), decayedMs));
    topic.addCommit(nowMs, intervalMs);
    if (!keptUp(sample)) {
      topic.addBacklogCommit(nowMs, committedAtMs);
    }
    committedAtMs = nowMs;
  }

  /** A stall is not a commit interval, but a consumer may have started to commit less often. */
  private long intervalUntil(long nowMs) {
    if (isStuck()) {
      return CommitPace.lateAfterMs(intervalMs);
    }
    return committedAtMs == firstSampleMs ? 0 : nowMs - committedAtMs;
  }

  long waitMs() {
    return behind ? waitMs : 0;
  }

  long waitMs(Sample other) {
    return behind && other.committed == latest.committed
        ? LongMath.saturatedAdd(waitMs, Math.max(0, other.timeMs - latest.timeMs))
        : ends.waitMs(other.next, other.timeMs);
  }

  Observation.Idle idle() {
    return new Observation.Idle(
        idleMs(),
        behind ? OptionalLong.of(latest.timeMs - idleMs()) : OptionalLong.empty(),
        isIdleTimeExact(),
        isStuck(),
        LagConditions.isOverdue(idleMs(), topic));
  }

  /** Returns how long records are known to have waited with no commit. */
  private long idleMs() {
    return Math.min(waitMs(), latest.timeMs - idleSinceMs);
  }

  /** Returns false if records may have waited with no commit since before the first sample. */
  private boolean isIdleTimeExact() {
    long observedMs = latest.timeMs - firstSampleMs;
    return latest.hasCommit()
        ? !behind || idleMs() < observedMs
        : latest.end == 0 || (!behind && observedMs >= topic.allowedMs());
  }

  private boolean isStuck() {
    return LagConditions.isStuck(idleMs(), intervalMs, topic, latest.timeMs);
  }

  /** Commits before and after a pause are not compared. */
  boolean isPaused() {
    return isStuck() || idleMs() >= CommitSeries.PERIOD_MS;
  }

  /**
   * Counts the present lag as a commit if records have waited throughout the commit interval that
   * another partition has just ended with a backlog. A consumer that reads its partitions in turn
   * leaves most of its backlog in those that it skips.
   */
  void addSkippedCommit(long nowMs, long gapMs) {
    if (topic.sinceBacklogCommitMs(nowMs) == 0
        && idleMs() > latest.timeMs - topic.backlogIntervalStartMs()) {
      long backlog = latest.end - latest.committed;
      skipped = new Commit(latest.timeMs, backlog, waitMs, waitMs, latest.timeLagMs, gapMs);
    }
  }

  boolean isSkipped() {
    return skipped != null;
  }

  @Nullable Commit lastCommit() {
    return commits == null ? null : skipped == null ? commits.latest() : skipped;
  }

  long arrivals() {
    return arrivals;
  }

  Sample latest() {
    return latest;
  }

  /** Returns the forecast for a sample, which may be newer or older than the last one added. */
  LagForecast forecast(Sample sample, boolean topicHasOffsets) {
    if (!sample.hasCommit()) {
      boolean isIdle =
          !latest.hasCommit() && sample.end > 0 && isIdleTimeExact() && topicHasOffsets;
      return isIdle ? LagForecast.keepingUp(topic.allowedMs()) : LagForecast.UNKNOWN;
    }
    LagForecast forecast = forecastFromCommits(sample);
    return hasUnread(sample) || forecast.keepsUp() ? forecast : LagForecast.CAUGHT_UP;
  }

  private LagForecast forecastFromCommits(Sample sample) {
    Movement movement = movementTo(sample);
    if (isStuck()) {
      return movement == Movement.NONE
          ? LagForecast.of(LagTrend.STALLED, idleMs())
          : LagForecast.UNKNOWN;
    }
    if (commits == null || movement == Movement.BACKWARD) {
      return LagForecast.UNKNOWN;
    }
    LagForecast forecast = commits.forecast(Math.max(sample.timeMs, latest.timeMs));
    return forecast.keepsUp() && topic.isLate(idleMs(), intervalMs)
        ? LagForecast.UNKNOWN
        : forecast;
  }
}
