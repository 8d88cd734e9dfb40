package io.whence.lag;

/**
 * The conditions that have two definitions. A status informs a person who is already looking, so it
 * appears early. An alert interrupts a person, so it needs more evidence.
 */
public final class LagConditions {
  /** An ordinary rebalance or restart interrupts commits for less than this. */
  static final long MIN_STALL_MS = 60_000;

  /** Enough time for an operator to raise the retention. */
  static final long AT_RISK_MS = 6 * 3_600_000;

  private LagConditions() {}

  /** Alert: records have waited for the allowed delay with no commit in their partition. */
  static boolean isOverdue(long idleMs, CommitPace topic) {
    return idleMs >= topic.allowedMs();
  }

  /**
   * Status: the partition is overdue, or merely late for its usual commit. It is not late while the
   * group works on a backlog elsewhere in the topic.
   */
  static boolean isStuck(long idleMs, long intervalMs, CommitPace topic, long nowMs) {
    return isOverdue(idleMs, topic)
        || topic.isLate(Math.min(idleMs, topic.sinceBacklogCommitMs(nowMs)), intervalMs);
  }

  /** Status: the next unread record has little time left, and less than its age. */
  public static boolean isAtRisk(long marginMs, long ageMs) {
    return marginMs < Math.min(AT_RISK_MS, ageMs);
  }

  /** Alert: the record is at risk by its wait too, so that an old timestamp is not enough. */
  static boolean isNearRetention(RetentionMargin margin, PartitionLag lag, long waitMs) {
    long delayMs = Math.min(lag.retentionAgeMs().orElse(0), waitMs);
    return delayMs >= LagForecast.TOLERATED_LAG_MS
        && margin.ms().isPresent()
        && isAtRisk(margin.ms().getAsLong(), delayMs);
  }
}
