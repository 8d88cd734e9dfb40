package io.whence.lag;

import com.google.common.collect.EnumMultiset;
import com.google.common.collect.Multiset;
import com.google.common.math.LongMath;
import java.util.Collection;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The total lag of several partitions. Sums saturate at {@link Long#MAX_VALUE}, so they are never
 * negative. Not thread-safe.
 */
public final class LagSum {
  /** Catch-up times can be off by a fifth, so a smaller difference means nothing. */
  private static final double CLEARLY_SLOWER = 1.2;

  private long offsetLag;
  private long recordLag;
  private long maxTimeLagMs = -1;
  private long maxSpanMs = -1;
  private final Multiset<LagStatus> statuses = EnumMultiset.create(LagStatus.class);
  private int assignedCount;
  private int withoutRecordLagCount;
  private int knownLagCount;
  private int unreadableCount;
  private boolean timeLagUnknown;
  private int assignedWithoutOffsetCount;
  private long uncommittedBacklog;
  private boolean hasUnknownBacklog;
  private @Nullable LagForecast forecast;

  /**
   * Adds a partition's lag and its forecast of whether the group will catch up. {@code assigned} is
   * true if the partition is assigned to a member of the group.
   */
  public void add(PartitionLag lag, LagForecast partitionForecast, boolean assigned) {
    add(lag);
    assignedCount += assigned ? 1 : 0;
    if (lag.status().isKnown() || lag.status() == LagStatus.FAILED) {
      forecast = forecast == null ? partitionForecast : forecast.worst(partitionForecast);
    }
    if (assigned && lag.status() == LagStatus.NO_OFFSET) {
      assignedWithoutOffsetCount++;
      hasUnknownBacklog |= lag.backlogOffsets().orElse(0) > 0 && !partitionForecast.keepsUp();
      uncommittedBacklog =
          LongMath.saturatedAdd(uncommittedBacklog, lag.backlogOffsets().orElse(0));
    }
  }

  void add(PartitionLag lag) {
    knownLagCount += lag.status().isKnown() ? 1 : 0;
    unreadableCount += lag.fetchError() == null ? 0 : 1;
    timeLagUnknown |= lag.fetchError() != null || lag.isTimeLagUnknown();
    statuses.add(countedStatus(lag));
    withoutRecordLagCount += lag.status().isKnown() && lag.recordLag().isEmpty() ? 1 : 0;
    offsetLag = LongMath.saturatedAdd(offsetLag, lag.offsetLag().orElse(0));
    recordLag = LongMath.saturatedAdd(recordLag, lag.recordLag().orElse(0));
    maxTimeLagMs = Math.max(maxTimeLagMs, lag.timeLagMs().orElse(-1));
    maxSpanMs = Math.max(maxSpanMs, lag.spanMs().orElse(-1));
  }

  /**
   * Replaces the worst partition's trend with that of the topic's total lag. A topic is stalled if
   * any partition is, and keeps up only if all do. A partition that is clearly slower than the rest
   * determines the catch-up time.
   */
  void judgeByTotal(LagForecast total) {
    LagForecast worst = forecast;
    if (worst == null
        || worst.trend() == LagTrend.STALLED
        || (worst.keepsUp() && total.trend() == LagTrend.UNKNOWN)
        || (total.keepsUp() && !worst.keepsUp())) {
      return;
    }
    boolean hasSlowest =
        total.trend() == LagTrend.CATCHING_UP
            && worst.catchUpMs().orElse(0)
                > total.catchUpMs().orElse(Long.MAX_VALUE) * CLEARLY_SLOWER;
    forecast =
        new LagForecast(
            total.trend(),
            total.windowMs(),
            hasSlowest ? worst.catchUpMs() : total.catchUpMs(),
            worst.margin());
  }

  /** Replaces the worst partition's forecast with that of the worst topic. */
  public void judgeByTopics(Collection<LagSum> topics) {
    forecast =
        topics.stream()
            .map(topic -> topic.forecast)
            .filter(Objects::nonNull)
            .reduce(LagForecast::worst)
            .orElse(null);
  }

  /** A committed offset in a partition that does not exist belongs to a deleted topic. */
  private static LagStatus countedStatus(PartitionLag lag) {
    return switch (lag.status()) {
      case UNKNOWN_TOPIC, UNKNOWN_PARTITION ->
          lag.committed() < 0 ? LagStatus.NO_OFFSET : LagStatus.STALE_TOPIC;
      default -> lag.status();
    };
  }

  public int partitionCount() {
    return statuses.size();
  }

  public long offsetLag() {
    return offsetLag;
  }

  public long recordLag() {
    return recordLag;
  }

  /**
   * Returns the largest time lag (the age of a partition's next unread record). Returns empty if no
   * partition has a time lag, or if the next unread record of any partition is unreadable or has no
   * timestamp.
   */
  public OptionalLong maxTimeLagMs() {
    return maxTimeLagMs < 0 || timeLagUnknown
        ? OptionalLong.empty()
        : OptionalLong.of(maxTimeLagMs);
  }

  /**
   * Returns the largest time span covered by a partition's unread records. Returns empty if no span
   * is known, or if the time lag of any partition is unknown.
   */
  public OptionalLong maxSpanMs() {
    return maxSpanMs < 0 || timeLagUnknown ? OptionalLong.empty() : OptionalLong.of(maxSpanMs);
  }

  public int count(LagStatus status) {
    return statuses.count(status);
  }

  int partitionsAssigned() {
    return assignedCount;
  }

  /**
   * Returns how many partitions are excluded from {@link #recordLag} because counting their records
   * would exceed the limit on data fetched from the brokers.
   */
  public int partitionsWithoutRecordLag() {
    return withoutRecordLagCount;
  }

  boolean hasKnownLag() {
    return knownLagCount > 0;
  }

  /** Returns false if the totals are unknown, or understate the lag because a lookup failed. */
  boolean isComplete() {
    return hasKnownLag() && count(LagStatus.FAILED) == 0;
  }

  /** Returns the number of partitions whose next unread record could not be fetched. */
  public int partitionsUnreadable() {
    return unreadableCount;
  }

  /** Returns the number of assigned partitions without a committed offset. */
  public int partitionsUncommitted() {
    return assignedWithoutOffsetCount;
  }

  /** Returns the total backlog, in offsets, of the assigned partitions without a commit. */
  public long uncommittedBacklog() {
    return uncommittedBacklog;
  }

  /**
   * Returns the combined forecast. An assigned partition that has records but no committed offset
   * counts as having an unknown forecast, unless it is idle.
   */
  public LagForecast forecast() {
    if (forecast == null) {
      return LagForecast.UNKNOWN;
    }
    return hasUnknownBacklog ? forecast.worst(LagForecast.UNKNOWN) : forecast;
  }
}
