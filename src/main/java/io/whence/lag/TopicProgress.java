package io.whence.lag;

import io.whence.lag.CommitSeries.Commit;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A group's progress in all partitions of a topic. Its lock also guards the progress of those
 * partitions.
 */
final class TopicProgress {
  private final long allowedMs;
  private final LagRules rules;
  private @Nullable CommitSeries total;
  private int partitionCount;
  private long sampledAtMs;
  private long committedAtMs;
  private long backlogCommitAtMs;

  /** The start of the latest commit interval that ended with a backlog in its partition. */
  private long backlogIntervalStartMs;

  private long intervalMs;
  private boolean unsubscribed;
  private boolean wasStuck;

  TopicProgress(long allowedMs, long nowMs) {
    // A group that never alerts still has a status.
    this.allowedMs = allowedMs == AllowedDelays.UNLIMITED ? AllowedDelays.DEFAULT_MS : allowedMs;
    rules = new LagRules(allowedMs, nowMs);
  }

  long allowedMs() {
    return allowedMs;
  }

  long toleratedMs() {
    return allowedMs / 5;
  }

  LagRules rules() {
    return rules;
  }

  /**
   * A topic that the group has left stays so while the group rebalances or is stopped. A member
   * that was stuck has not left, but was evicted.
   */
  synchronized boolean isUnsubscribed(String topic, Assignments assignments) {
    return !assignments.topics().contains(topic)
        && !wasStuck
        && (assignments.isComplete() || unsubscribed);
  }

  /** Records the assignments of a poll, and returns {@link #isUnsubscribed}. */
  synchronized boolean addAssignments(String topic, Assignments assignments, boolean isStalled) {
    wasStuck = isStalled && (wasStuck || assignments.topics().contains(topic));
    unsubscribed = isUnsubscribed(topic, assignments);
    return unsubscribed;
  }

  void addCommit(
      long nowMs, long previousMs, long partitionIntervalMs, boolean keptUp, boolean rewound) {
    intervalMs = partitionIntervalMs == 0 ? intervalMs : partitionIntervalMs;
    committedAtMs = nowMs;
    if (!keptUp) {
      backlogCommitAtMs = nowMs;
      backlogIntervalStartMs = Math.max(backlogIntervalStartMs, previousMs);
    }
    total = rewound ? null : total;
    unsubscribed = false;
  }

  /**
   * A partition is stalled after the allowed delay. Unless the operator has extended that, a minute
   * and two commit intervals suffice, counted from the group's last work on a backlog in the topic.
   */
  boolean isStall(long idleMs, long partitionIntervalMs, long nowMs) {
    return idleMs >= allowedMs
        || isLate(Math.min(idleMs, nowMs - backlogCommitAtMs), partitionIntervalMs);
  }

  /** Returns whether the group has stopped working on a backlog, in all partitions. */
  boolean hasFinishedBacklog(long nowMs) {
    return nowMs - backlogCommitAtMs >= Math.max(toleratedMs(), 2 * intervalMs);
  }

  boolean isLate(long idleMs, long partitionIntervalMs) {
    long knownMs = partitionIntervalMs > 0 ? partitionIntervalMs : intervalMs;
    return allowedMs <= AllowedDelays.DEFAULT_MS
        && knownMs > 0
        && idleMs >= Math.max(PartitionProgress.MIN_STALL_MS, 2 * knownMs);
  }

  boolean hasOffsets() {
    return partitionCount > 0;
  }

  /** Samples the sum of the lags at the partitions' last commits, in which noise cancels out. */
  synchronized void addTotal(List<PartitionProgress> partitions, long nowMs) {
    long gapMs = nowMs - sampledAtMs;
    if (gapMs < PartitionProgress.MIN_INTERVAL_MS) {
      return;
    }
    // A slow consumer leaves some partitions waiting, which must not erase its trend.
    boolean isSlow = forecast(nowMs).trend() == LagTrend.FALLING_BEHIND;
    total = partitions.size() == partitionCount ? total : null;
    partitionCount = partitions.size();
    sampledAtMs = nowMs;
    List<Commit> lagging = new ArrayList<>();
    long arrivals = 0;
    for (PartitionProgress progress : partitions) {
      if (backlogCommitAtMs == nowMs) {
        progress.addSkippedCommit(backlogIntervalStartMs, gapMs);
      }
      Commit commit = progress.lastCommit();
      if (commit == null || (progress.isPaused() && !isSlow)) {
        total = null;
        return;
      } else if (commit.backlog() > 0) {
        lagging.add(commit);
        arrivals += progress.arrivals();
      }
    }
    // Skipped partitions enter and leave the sum, so every partition's arrivals add to its noise.
    if (partitions.stream().anyMatch(PartitionProgress::isSkipped)) {
      arrivals = partitions.stream().mapToLong(PartitionProgress::arrivals).sum();
    }
    Commit sum = Commit.sum(lagging, nowMs);
    if (total == null) {
      total = new CommitSeries(sum, toleratedMs());
      return;
    }
    total.addArrivals(arrivals, gapMs);
    if (sum.timeMs() > total.latest().timeMs()) {
      total.add(sum);
    }
  }

  boolean isCommitting(long nowMs) {
    return nowMs - committedAtMs < Math.min(allowedMs, CommitSeries.PERIOD_MS);
  }

  synchronized LagForecast forecast(long nowMs) {
    return total == null || !isCommitting(nowMs)
        ? LagForecast.UNKNOWN
        : total.forecast(Math.max(nowMs, sampledAtMs));
  }
}
