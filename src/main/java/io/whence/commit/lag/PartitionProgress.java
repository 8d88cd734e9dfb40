package io.whence.commit.lag;

import java.util.OptionalLong;

/**
 * Derives a group's trend in one partition from successive samples, in constant space.
 *
 * <p>Lag is a sawtooth, because it grows between commits. Rates are therefore measured between
 * <i>checkpoints</i>: samples in which the committed offset has just moved or nothing is unread.
 * Thread safety: one thread at a time.
 */
final class PartitionProgress {
  /** Concurrent requests can deliver samples out of order, so closer ones are not recorded. */
  static final long MIN_INTERVAL_MS = 1_000;

  /** The window covers between one and two of these periods. */
  private static final long PERIOD_MS = 150_000;

  /**
   * A consumer that was seen working is stalled after this long, or two of its commit intervals.
   */
  private static final long STALL_MS = 60_000;

  /** Lag up to this much traffic is normal with Kafka's default auto.commit.interval.ms of 5 s. */
  private static final long IN_FLIGHT_MS = 6_000;

  /** Lag is steady if it changes by at most this fraction of the consumed offsets. */
  private static final double STEADY_FRACTION = 0.05;

  /** The window runs from {@code windowStart} to {@code checkpoint}. */
  private Sample windowStart;

  private Sample nextWindowStart;
  private Sample checkpoint;
  private Sample latest;

  /** The number of checkpoints after the first sample, up to 2. */
  private int checkpoints;

  private long commitIntervalMs;

  /** Since when records have been unread without a commit. */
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

  /** Returns false after a rewind, a truncation, or a consumer's jump to the log start. */
  boolean continuesWith(Sample now) {
    if (now.timeMs - latest.timeMs < MIN_INTERVAL_MS) {
      return latest.timeMs - now.timeMs < STALL_MS; // Otherwise the clock was set back.
    }
    return !isRewound(now)
        && (latest.committed >= latest.logStart || now.committed == latest.committed);
  }

  private boolean isRewound(Sample now) {
    return now.committed < latest.committed || now.end < latest.end;
  }

  void add(Sample now) {
    if (now.timeMs - latest.timeMs < MIN_INTERVAL_MS) {
      return;
    }
    boolean moved = now.committed > latest.committed;
    if (moved || !now.behind) {
      addCheckpoint(now);
    }
    if (moved || !latest.behind) {
      commitIntervalMs = moved ? now.timeMs - waitingSinceMs : commitIntervalMs;
      waitingSinceMs = now.timeMs;
    }
    if (!now.behind) {
      caughtUpAtMs = now.timeMs;
    }
    logStartMoved |= now.logStart > latest.logStart;
    latest = now;
  }

  private void addCheckpoint(Sample now) {
    if (isStalled()) {
      // The time without a consumer must not dilute the rate of the one that has started.
      windowStart = now;
      nextWindowStart = now;
    } else if (checkpoints < 2 || now.timeMs - nextWindowStart.timeMs >= PERIOD_MS) {
      // The first sample was not taken at a commit, so it leaves the window early.
      windowStart = nextWindowStart;
      nextWindowStart = now;
    }
    checkpoints = Math.min(2, checkpoints + 1);
    checkpoint = now;
  }

  private boolean isStalled() {
    boolean seenWorking = checkpoints > 0 || caughtUpAtMs != Long.MIN_VALUE;
    long limitMs = seenWorking ? Math.max(STALL_MS, 2 * commitIntervalMs) : MIN_INTERVAL_MS;
    return latest.behind && latest.timeMs - waitingSinceMs >= limitMs;
  }

  /** Returns the trend and the catch-up time, given the sample that was just added. */
  LagForecast forecast(Sample now) {
    long observedMs = latest.timeMs - windowStart.timeMs;
    if (!now.behind) {
      return forecast(
          observedMs == 0 && checkpoints == 0 ? LagTrend.UNKNOWN : LagTrend.STEADY, observedMs, 0);
    }
    if (isRewound(now)) {
      return LagForecast.UNKNOWN;
    }
    if (isStalled()) {
      return now.committed > latest.committed
          ? LagForecast.UNKNOWN
          : forecast(LagTrend.STALLED, latest.timeMs - waitingSinceMs, -1);
    }
    return checkpoint.timeMs == windowStart.timeMs ? LagForecast.UNKNOWN : fromRates(now);
  }

  private LagForecast fromRates(Sample now) {
    long windowMs = checkpoint.timeMs - windowStart.timeMs;
    double producedPerMs = (double) (checkpoint.end - windowStart.end) / (double) windowMs;
    double inFlight = producedPerMs * IN_FLIGHT_MS;
    boolean recentlyCaughtUp = caughtUpAtMs > latest.timeMs - STALL_MS;
    if (recentlyCaughtUp || (double) Math.max(windowStart.lag(), checkpoint.lag()) <= inFlight) {
      return forecast(LagTrend.STEADY, windowMs, 0);
    }
    long gained = windowStart.lag() - checkpoint.lag();
    long consumed = checkpoint.committed - windowStart.committed;
    if ((double) Math.abs(gained) <= STEADY_FRACTION * (double) consumed) {
      return forecast(LagTrend.STEADY, windowMs, -1);
    }
    return gained < 0
        ? forecast(LagTrend.FALLING_BEHIND, windowMs, -1)
        : forecast(
            LagTrend.CATCHING_UP,
            windowMs,
            (long) Math.ceil((double) now.lag() * (double) windowMs / (double) gained));
  }

  private static LagForecast forecast(LagTrend trend, long windowMs, long catchUpMs) {
    return new LagForecast(
        trend,
        trend == LagTrend.UNKNOWN ? OptionalLong.empty() : OptionalLong.of(windowMs),
        catchUpMs < 0 ? OptionalLong.empty() : OptionalLong.of(catchUpMs),
        OptionalLong.empty());
  }

  /**
   * Estimates when the log start reaches the committed offset if the log keeps its length, as it
   * does at its size limit. Empty until the log start has moved, because the log may still grow.
   */
  OptionalLong sizeMarginMs(Sample now) {
    long produced = latest.end - windowStart.end;
    if (!logStartMoved || produced <= 0) {
      return OptionalLong.empty();
    }
    double msPerOffset = (double) (latest.timeMs - windowStart.timeMs) / (double) produced;
    return OptionalLong.of((long) (msPerOffset * (double) (now.committed - now.logStart)));
  }
}
