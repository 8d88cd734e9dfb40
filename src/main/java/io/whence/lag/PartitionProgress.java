package io.whence.lag;

import java.util.OptionalLong;

/**
 * Derives a consumer group's lag trend in one partition from successive samples, using a constant
 * amount of memory.
 *
 * <p>Lag grows between commits and drops at each commit, so arbitrary samples are not comparable.
 * Rates are therefore measured between <i>checkpoints</i>: samples in which the committed offset
 * has just advanced or there are no unread records. Not thread-safe.
 */
final class PartitionProgress {
  /**
   * The minimum time between recorded samples. Samples that are closer together can come from
   * concurrent requests and arrive out of order.
   */
  static final long MIN_INTERVAL_MS = 1_000;

  /**
   * Rates are measured over a sliding window whose length is between one and two times this period.
   */
  private static final long PERIOD_MS = 150_000;

  /**
   * How long a consumer may go without committing before it counts as stalled. The limit is raised
   * to twice the consumer's commit interval if that is longer. It applies only to a consumer that
   * has already been seen to commit or catch up.
   */
  private static final long STALL_TIMEOUT_MS = 60_000;

  /**
   * A lag no larger than the number of records produced in this interval is normal, given Kafka's
   * default auto.commit.interval.ms of 5 s.
   */
  private static final long NORMAL_LAG_INTERVAL_MS = 6_000;

  /** Lag is steady if it changes by at most this fraction of the consumed offsets. */
  private static final double STEADY_FRACTION = 0.05;

  /**
   * The start of the measurement window, which runs from {@code windowStart} to {@code checkpoint}.
   */
  private Sample windowStart;

  private Sample nextWindowStart;
  private Sample checkpoint;
  private Sample latest;

  /** The number of checkpoints after the first sample, up to 2. */
  private int checkpointCount;

  private long commitIntervalMs;

  /** The time since which the partition has had unread records and no new commit. */
  private long waitingSinceMs;

  private long caughtUpAtMs = Long.MIN_VALUE;
  private boolean logStartMoved;

  /**
   * A partition's offsets at one time.
   *
   * @param behind whether there are unread records, as opposed to only transaction markers
   */
  record Sample(long timeMs, long committed, long logStart, long end, boolean behind) {
    long lag() {
      return behind ? end - committed : 0;
    }
  }

  PartitionProgress(Sample first) {
    windowStart = first;
    nextWindowStart = first;
    checkpoint = first;
    latest = first;
    waitingSinceMs = first.timeMs;
    if (!first.behind) {
      caughtUpAtMs = first.timeMs;
    }
  }

  /**
   * Returns whether a new sample is comparable with the earlier ones. Returns false after an offset
   * rewind, a log truncation, or an out-of-range consumer's jump to the log start.
   */
  boolean isComparableWith(Sample sample) {
    if (sample.timeMs - latest.timeMs < MIN_INTERVAL_MS) {
      // A sample that is much older than the latest sample means that the clock was set back.
      return latest.timeMs - sample.timeMs < STALL_TIMEOUT_MS;
    }
    return !isRewound(sample)
        && (latest.committed >= latest.logStart || sample.committed == latest.committed);
  }

  private boolean isRewound(Sample sample) {
    return sample.committed < latest.committed || sample.end < latest.end;
  }

  void add(Sample sample) {
    if (sample.timeMs - latest.timeMs < MIN_INTERVAL_MS) {
      return;
    }
    boolean commitAdvanced = sample.committed > latest.committed;
    if (commitAdvanced || !sample.behind) {
      addCheckpoint(sample);
    }
    if (commitAdvanced || !latest.behind) {
      commitIntervalMs = commitAdvanced ? sample.timeMs - waitingSinceMs : commitIntervalMs;
      waitingSinceMs = sample.timeMs;
    }
    if (!sample.behind) {
      caughtUpAtMs = sample.timeMs;
    }
    logStartMoved |= sample.logStart > latest.logStart;
    latest = sample;
  }

  private void addCheckpoint(Sample sample) {
    if (isStalled()) {
      // Restart the window, so that the stall does not lower the resumed consumer's rate.
      windowStart = sample;
      nextWindowStart = sample;
    } else if (checkpointCount < 2 || sample.timeMs - nextWindowStart.timeMs >= PERIOD_MS) {
      // Slide the window once per period. Also slide it at the first two checkpoints, to drop the
      // very first sample, which was not taken right after a commit.
      windowStart = nextWindowStart;
      nextWindowStart = sample;
    }
    checkpointCount = Math.min(2, checkpointCount + 1);
    checkpoint = sample;
  }

  private boolean isStalled() {
    boolean hasMadeProgress = checkpointCount > 0 || caughtUpAtMs != Long.MIN_VALUE;
    long limitMs =
        hasMadeProgress ? Math.max(STALL_TIMEOUT_MS, 2 * commitIntervalMs) : MIN_INTERVAL_MS;
    return latest.behind && latest.timeMs - waitingSinceMs >= limitMs;
  }

  /** Returns the trend and the catch-up time, given the sample that was just added. */
  LagForecast forecast(Sample sample) {
    long observedMs = latest.timeMs - windowStart.timeMs;
    if (!sample.behind) {
      return forecast(
          observedMs == 0 && checkpointCount == 0 ? LagTrend.UNKNOWN : LagTrend.STEADY,
          observedMs,
          0);
    }
    if (isRewound(sample)) {
      return LagForecast.UNKNOWN;
    }
    if (isStalled()) {
      return sample.committed > latest.committed
          ? LagForecast.UNKNOWN
          : forecast(LagTrend.STALLED, latest.timeMs - waitingSinceMs, -1);
    }
    return checkpoint.timeMs == windowStart.timeMs
        ? LagForecast.UNKNOWN
        : forecastFromRates(sample);
  }

  private LagForecast forecastFromRates(Sample sample) {
    long windowMs = checkpoint.timeMs - windowStart.timeMs;
    double producedPerMs = (double) (checkpoint.end - windowStart.end) / (double) windowMs;
    double normalLag = producedPerMs * NORMAL_LAG_INTERVAL_MS;
    boolean recentlyCaughtUp = caughtUpAtMs > latest.timeMs - STALL_TIMEOUT_MS;
    if (recentlyCaughtUp || (double) Math.max(windowStart.lag(), checkpoint.lag()) <= normalLag) {
      return forecast(LagTrend.STEADY, windowMs, 0);
    }
    long lagDecrease = windowStart.lag() - checkpoint.lag();
    long consumed = checkpoint.committed - windowStart.committed;
    if ((double) Math.abs(lagDecrease) <= STEADY_FRACTION * (double) consumed) {
      return forecast(LagTrend.STEADY, windowMs, -1);
    }
    return lagDecrease < 0
        ? forecast(LagTrend.FALLING_BEHIND, windowMs, -1)
        : forecast(
            LagTrend.CATCHING_UP,
            windowMs,
            (long) Math.ceil((double) sample.lag() * (double) windowMs / (double) lagDecrease));
  }

  private static LagForecast forecast(LagTrend trend, long windowMs, long catchUpMs) {
    return new LagForecast(
        trend,
        trend == LagTrend.UNKNOWN ? OptionalLong.empty() : OptionalLong.of(windowMs),
        catchUpMs < 0 ? OptionalLong.empty() : OptionalLong.of(catchUpMs),
        OptionalLong.empty());
  }

  /**
   * Estimates the time until size-based retention deletes the record at the committed offset.
   * Assumes a constant log length, which holds once the log has reached retention.bytes. Returns
   * empty until the log start offset has advanced, because the log may still be smaller than
   * retention.bytes.
   */
  OptionalLong sizeRetentionMarginMs(Sample sample) {
    long produced = latest.end - windowStart.end;
    if (!logStartMoved || produced <= 0) {
      return OptionalLong.empty();
    }
    double msPerOffset = (double) (latest.timeMs - windowStart.timeMs) / (double) produced;
    return OptionalLong.of((long) (msPerOffset * (double) (sample.committed - sample.logStart)));
  }
}
