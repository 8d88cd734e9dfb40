package io.whence.lag;

import com.google.common.math.LongMath;
import io.whence.lag.CommitSeries.Commit;
import org.jspecify.annotations.Nullable;

/** Finds a group's commits and stalls in the samples of one partition. Not thread-safe. */
final class PartitionProgress {
  /** Closer samples can come from concurrent requests and arrive out of order. */
  static final long MIN_INTERVAL_MS = 1_000;

  static final long MIN_STALL_MS = 60_000;

  /**
   * A partition's offsets at one time.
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
      boolean belowStart) {}

  private final TopicProgress topic;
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

  PartitionProgress(Sample first, TopicProgress topic, LogEnds ends) {
    this.topic = topic;
    this.ends = ends;
    ends.add(first.timeMs, first.end);
    latest = first;
    firstSampleMs = committedAtMs = idleSinceMs = first.timeMs;
    behind = first.behind;
    waitMs = ends.waitMs(first.next, first.timeMs);
  }

  void add(Sample sample) {
    long gapMs = sample.timeMs - latest.timeMs;
    if (gapMs < MIN_INTERVAL_MS) {
      return;
    }
    ends.add(sample.timeMs, sample.end);
    arrivals = Math.max(0, sample.end - latest.end);
    if (commits != null) {
      commits.addArrivals(arrivals, gapMs);
    }
    boolean moved = sample.committed != latest.committed;
    boolean isBehind =
        sample.committed < 0 ? (behind && !moved) || arrivals > 0 : hasUnread(sample);
    if (moved || !isBehind) {
      addCommit(sample, gapMs, moved);
    }
    if (moved || sample.abortedEnd > latest.abortedEnd || !behind) {
      waitMs = ends.waitMs(moved || behind ? sample.next : sample.end - 1, sample.timeMs);
      idleSinceMs = moved || !behind ? sample.timeMs : idleSinceMs;
    } else {
      waitMs = LongMath.saturatedAdd(waitMs, gapMs);
    }
    skipped = topic.hasFinishedBacklog(sample.timeMs) ? null : skipped;
    behind = isBehind;
    latest = sample;
  }

  /** Records that expire unread count until the next commit. */
  private boolean hasUnread(Sample sample) {
    return sample.behind || (behind && sample.belowStart && sample.committed == latest.committed);
  }

  private void addCommit(Sample sample, long gapMs, boolean moved) {
    long nowMs = sample.timeMs;
    long nextWaitMs = ends.waitMs(sample.next, nowMs);
    boolean keptUp = !sample.behind || nextWaitMs < LogEnds.SPACING_MS;
    long backlog = keptUp ? 0 : sample.end - sample.committed;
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
    if (moved) {
      // A stall is not a commit interval, but a consumer may have started to commit less often.
      long seenMs = committedAtMs == firstSampleMs ? 0 : nowMs - committedAtMs;
      seenMs = isStalled() ? Math.max(MIN_STALL_MS, 2 * intervalMs) : seenMs;
      // Forget slowly, because a rebalance causes an early commit.
      intervalMs = Math.min(AllowedDelays.DEFAULT_MS, Math.max(seenMs, intervalMs * 3 / 4));
      topic.addCommit(
          nowMs, committedAtMs, intervalMs, keptUp, sample.committed < latest.committed);
      committedAtMs = nowMs;
    }
  }

  long waitMs() {
    return behind ? waitMs : 0;
  }

  long waitMs(Sample other) {
    return behind && other.committed == latest.committed
        ? LongMath.saturatedAdd(waitMs, Math.max(0, other.timeMs - latest.timeMs))
        : ends.waitMs(other.next, other.timeMs);
  }

  /** Returns how long records are known to have waited with no commit. */
  long idleMs() {
    return Math.min(waitMs(), latest.timeMs - idleSinceMs);
  }

  /** Returns false if records may have waited with no commit since before the first sample. */
  boolean isIdleTimeExact() {
    long observedMs = latest.timeMs - firstSampleMs;
    return latest.committed < 0
        ? latest.end == 0 || (!behind && observedMs >= topic.allowedMs())
        : !behind || idleMs() < observedMs;
  }

  boolean isStalled() {
    return topic.isStall(idleMs(), intervalMs, latest.timeMs);
  }

  /** Commits before and after a pause are not compared. */
  boolean isPaused() {
    return isStalled() || idleMs() >= CommitSeries.PERIOD_MS;
  }

  /**
   * Counts the present lag as a commit if records have waited since before the given time. A
   * consumer that reads its partitions in turn leaves most of its backlog in those that it skips.
   */
  void addSkippedCommit(long sinceMs, long gapMs) {
    if (idleMs() > latest.timeMs - sinceMs) {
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

  /** Returns the forecast for a sample, which may be newer or older than the last one added. */
  LagForecast forecast(Sample sample) {
    LagForecast forecast = LagForecast.UNKNOWN;
    if (sample.committed < 0) {
      boolean isIdle =
          latest.committed < 0 && sample.end > 0 && isIdleTimeExact() && topic.hasOffsets();
      return isIdle ? LagForecast.of(LagTrend.STEADY, topic.allowedMs(), 0) : forecast;
    }
    if (isStalled()) {
      forecast =
          sample.committed == latest.committed
              ? LagForecast.of(LagTrend.STALLED, idleMs(), -1)
              : forecast;
    } else if (commits != null && sample.committed >= latest.committed) {
      forecast = commits.forecast(Math.max(sample.timeMs, latest.timeMs));
      forecast =
          forecast.keepsUp() && topic.isLate(idleMs(), intervalMs) ? LagForecast.UNKNOWN : forecast;
    }
    return hasUnread(sample) || forecast.keepsUp()
        ? forecast
        : LagForecast.of(LagTrend.UNKNOWN, 0, 0);
  }
}
