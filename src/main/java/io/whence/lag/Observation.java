package io.whence.lag;

import io.whence.lag.PartitionProgress.Sample;
import java.util.OptionalLong;

/**
 * What a poll or call knows about a group in one partition, after adding its sample. Immutable.
 *
 * @param progress the forecast from commits alone
 * @param waitMs the wait of the next unread record; see {@link LogEnds}
 */
record Observation(
    LagLookup lookup,
    PartitionLag lag,
    Sample sample,
    Retention retention,
    Idle idle,
    LagForecast progress,
    long waitMs) {
  /**
   * How long records have waited with no commit.
   *
   * @param sinceMs when that began; empty if no record waits
   * @param isExact false if they may have waited since before the first sample
   */
  record Idle(long ms, OptionalLong sinceMs, boolean isExact, boolean isStuck, boolean isOverdue) {
    boolean startedBy(long timeMs) {
      return sinceMs.isPresent() && sinceMs.getAsLong() <= timeMs;
    }
  }

  Observation withProgress(LagForecast newProgress, long newWaitMs) {
    return new Observation(lookup, lag, sample, retention, idle, newProgress, newWaitMs);
  }

  RetentionMargin margin() {
    return sample.behind() || sample.belowStart()
        ? retention.margin(lookup.partition().partition(), lag, waitMs)
        : RetentionMargin.NONE;
  }

  boolean isNearRetention() {
    return LagConditions.isNearRetention(margin(), lag, waitMs);
  }

  /** Returns the lesser of the wait and the time lag. */
  long delayMs() {
    return Math.min(waitMs, lag.timeLagMs().orElse(0));
  }

  /**
   * Expired records, and those before a first commit, wait only if a sample saw them arrive or
   * wait.
   */
  boolean hasUncountedRecords() {
    return sample.belowStart() || lag.backlogOffsets().orElse(0) > 0;
  }
}
