package io.whence.lag;

/** When and how often a group commits in a topic, over all partitions. Not thread-safe. */
final class CommitPace {
  /**
   * A group keeps up within a fifth of its allowed delay, so a trend shows well before an alert.
   */
  private static final int TOLERANCE_DIVISOR = 5;

  /** One missed commit is normal, for example in a rebalance. */
  private static final int LATE_INTERVALS = 2;

  private final long allowedMs;
  private long committedAtMs;
  private long backlogCommitAtMs;
  private long backlogIntervalStartMs;

  /** The commit interval that was measured last in any partition; 0 before the first. */
  private long intervalMs;

  CommitPace(long allowedMs) {
    this.allowedMs = AllowedDelays.forStatus(allowedMs);
  }

  void addCommit(long nowMs, long partitionIntervalMs) {
    committedAtMs = nowMs;
    if (partitionIntervalMs > 0) {
      intervalMs = partitionIntervalMs;
    }
  }

  /**
   * Records that a commit left a backlog. The partition's commit before it was at {@code
   * previousMs}.
   */
  void addBacklogCommit(long nowMs, long previousMs) {
    backlogCommitAtMs = nowMs;
    backlogIntervalStartMs = Math.max(backlogIntervalStartMs, previousMs);
  }

  long allowedMs() {
    return allowedMs;
  }

  long toleratedMs() {
    return allowedMs / TOLERANCE_DIVISOR;
  }

  long sinceBacklogCommitMs(long nowMs) {
    return nowMs - backlogCommitAtMs;
  }

  /** Returns the start of the latest commit interval that ended with a backlog in its partition. */
  long backlogIntervalStartMs() {
    return backlogIntervalStartMs;
  }

  /** Returns whether the group has stopped working on a backlog, in all partitions. */
  boolean hasFinishedBacklog(long nowMs) {
    return sinceBacklogCommitMs(nowMs) >= Math.max(toleratedMs(), LATE_INTERVALS * intervalMs);
  }

  boolean hasCommitted() {
    return committedAtMs > 0;
  }

  boolean isCommitting(long nowMs) {
    return nowMs - committedAtMs < Math.min(allowedMs, CommitSeries.PERIOD_MS);
  }

  /** A group with an extended allowed delay is expected to pause, so it is never late. */
  boolean isLate(long idleMs, long partitionIntervalMs) {
    long knownMs = partitionIntervalMs > 0 ? partitionIntervalMs : intervalMs;
    return allowedMs <= AllowedDelays.DEFAULT_MS && knownMs > 0 && idleMs >= lateAfterMs(knownMs);
  }

  static long lateAfterMs(long intervalMs) {
    return Math.max(LagConditions.MIN_STALL_MS, LATE_INTERVALS * intervalMs);
  }
}
