package io.whence.lag;

import io.whence.model.TopicPartition;
import java.util.OptionalLong;

/** Collects one group's lag in one topic during a poll or call. Not thread-safe. */
public final class TopicLagSum {
  private final LagSum sum = new LagSum();
  private final LagForecaster.TopicSample sample;
  private final Retention retention;
  private final AbortedTails abortedTails;

  /** Whether a partition has a consumer. */
  public enum Assigned {
    YES,
    NO,
    UNKNOWN
  }

  TopicLagSum(LagForecaster.TopicSample sample, Retention retention, AbortedTails abortedTails) {
    this.sample = sample;
    this.retention = retention;
    this.abortedTails = abortedTails;
  }

  /** Adds a partition, which must not have been added before, and returns its forecast. */
  public LagForecast add(TopicPartition partition, PartitionLag lag, Assigned assigned) {
    LagForecast forecast =
        lag.status().isKnown() ? forecast(partition, lag, assigned) : LagForecast.UNKNOWN;
    sum.add(lag, forecast, assigned == Assigned.YES);
    return forecast;
  }

  private LagForecast forecast(TopicPartition partition, PartitionLag lag, Assigned assigned) {
    boolean behind = lag.unread().recordCount() != 0 && !abortedTails.contains(partition, lag);
    LagForecast forecast = sample.add(partition.partition(), lag, behind, assigned);
    if (lag.status() == LagStatus.BELOW_START) {
      return forecast.withRetentionMarginMs(OptionalLong.of(0));
    }
    if (forecast.trend() == LagTrend.STALLED
        && lag.fetchError() != null
        && lag.offsetLag().orElse(0) == 1) {
      // The only unread offset could not be fetched. It may be a transaction marker, and many
      // consumers never commit past a trailing marker.
      return LagForecast.UNKNOWN;
    }
    return behind
        ? forecast.withRetentionMarginMs(retention.marginMs(partition.partition(), lag))
        : forecast;
  }

  /**
   * Returns the totals. Call it once, after the last partition.
   *
   * @param wholeTopic whether all of the group's partitions were added
   */
  public LagSum finish(boolean wholeTopic) {
    if (wholeTopic && sum.partitionsFailed() == 0 && sum.partitionsWithKnownLag() > 0) {
      sum.judgeByTotal(sample.total());
    }
    return sum;
  }
}
