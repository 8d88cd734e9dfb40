package io.whence.lag;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.whence.lag.CommitSeries.Commit;
import io.whence.lag.PartitionProgress.Movement;
import io.whence.lag.PartitionProgress.Sample;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A group's progress in all partitions of a topic. Its lock also guards the progress of those
 * partitions.
 */
final class TopicProgress {
  private final CommitPace pace;
  private final Subscription subscription;

  @GuardedBy("this")
  private @Nullable PollHistory polls;

  @GuardedBy("this")
  private @Nullable CommitSeries total;

  @GuardedBy("this")
  private int partitionCount;

  @GuardedBy("this")
  private long sampledAtMs;

  TopicProgress(long allowedMs) {
    pace = new CommitPace(allowedMs);
    subscription = new Subscription(pace.toleratedMs());
  }

  CommitPace pace() {
    return pace;
  }

  Subscription subscription() {
    return subscription;
  }

  /** The first poll creates the history, because calls need none. */
  synchronized PollHistory polls(long nowMs) {
    if (polls == null) {
      polls = new PollHistory(nowMs + pace.allowedMs(), nowMs);
    }
    return polls;
  }

  synchronized void add(PartitionProgress partition, Sample sample) {
    Movement movement = partition.add(sample);
    if (movement != Movement.NONE) {
      subscription.addCommit();
    }
    if (movement == Movement.BACKWARD) {
      total = null;
    }
  }

  /** Samples the sum of the lags at the partitions' last commits, in which noise cancels out. */
  synchronized void addTotal(List<PartitionProgress> partitions, long nowMs) {
    long gapMs = nowMs - sampledAtMs;
    if (gapMs < PartitionProgress.MIN_INTERVAL_MS) {
      return;
    }
    // A slow consumer leaves some partitions waiting, which must not erase its trend.
    boolean isSlow = forecast(nowMs).trend() == LagTrend.FALLING_BEHIND;
    if (partitions.size() != partitionCount) {
      total = null;
    }
    partitionCount = partitions.size();
    sampledAtMs = nowMs;
    List<Commit> lagging = new ArrayList<>();
    long arrivals = 0;
    for (PartitionProgress progress : partitions) {
      progress.addSkippedCommit(nowMs, gapMs);
      Commit commit = progress.lastCommit();
      if (commit == null || (progress.isPaused() && !isSlow)) {
        total = null;
        return;
      } else if (!commit.keptUp()) {
        lagging.add(commit);
        arrivals += progress.arrivals();
      }
    }
    // Skipped partitions enter and leave the sum, so every partition's arrivals add to its noise.
    if (partitions.stream().anyMatch(PartitionProgress::isSkipped)) {
      arrivals = partitions.stream().mapToLong(PartitionProgress::arrivals).sum();
    }
    addSum(Commit.sum(lagging, nowMs), arrivals, gapMs);
  }

  @GuardedBy("this")
  private void addSum(Commit sum, long arrivals, long gapMs) {
    if (total == null) {
      total = new CommitSeries(sum, pace.toleratedMs());
      return;
    }
    total.addArrivals(arrivals, gapMs);
    if (sum.timeMs() > total.latest().timeMs()) {
      total.add(sum);
    }
  }

  synchronized boolean isCommitting(long nowMs) {
    return pace.isCommitting(nowMs);
  }

  synchronized LagForecast forecast(long nowMs) {
    return total == null || !isCommitting(nowMs)
        ? LagForecast.UNKNOWN
        : total.forecast(Math.max(nowMs, sampledAtMs));
  }

  synchronized LagForecast forecast(PartitionProgress partition, Sample sample) {
    return partition.forecast(sample, hasOffsets());
  }

  synchronized boolean hasOffsets() {
    return partitionCount > 0;
  }
}
