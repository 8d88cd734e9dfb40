package io.whence.lag;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.whence.model.IsolationLevel;
import io.whence.model.LogBounds;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Forecasts consumer lag for one source (such as a Kafka cluster) by tracking each group's progress
 * in each partition. Thread-safe.
 */
final class LagForecaster {
  /** The estimated heap usage of one group's progress in one partition. */
  static final int PARTITION_BYTES = 400;

  @GuardedBy("this")
  private final ExpiringMap<Key, PartitionProgress> partitions;

  /** The key includes the topic ID, so that a recreated topic starts without samples. */
  record Key(
      String group,
      TopicPartition partition,
      @Nullable TopicId topicId,
      IsolationLevel isolation) {}

  LagForecaster(int maxPartitions) {
    partitions = new ExpiringMap<>(maxPartitions);
  }

  /**
   * Records a lag measurement and returns the updated forecast. The lag must be known.
   *
   * @param timeMs when the committed offset was read
   */
  synchronized LagForecast add(Key key, PartitionLag lag, long timeMs, Retention retention) {
    LogBounds bounds = lag.bounds().orElseThrow();
    boolean behind = lag.unread().recordCount() != 0;
    var sample =
        new PartitionProgress.Sample(
            timeMs, lag.committed(), bounds.logStartOffset(), bounds.endOffset(), behind);
    PartitionProgress progress = partitions.get(key, timeMs);
    if (progress != null && progress.isComparableWith(sample)) {
      progress.add(sample);
    } else {
      progress = new PartitionProgress(sample);
    }
    partitions.put(key, progress, timeMs);
    LagForecast forecast = progress.forecast(sample);
    if (lag.status() == LagStatus.BELOW_START) {
      return forecast.withRetentionMarginMs(OptionalLong.of(0));
    }
    if (!behind) {
      return forecast;
    }
    if (forecast.trend() == LagTrend.STALLED && lag.fetchError() != null && sample.lag() == 1) {
      // The only unread offset could not be fetched. It may be a transaction marker, and many
      // consumers never commit past a trailing marker.
      return LagForecast.UNKNOWN;
    }
    OptionalLong ageMs = lag.timeLagMs();
    return forecast.withRetentionMarginMs(
        LagForecast.min(
            ageMs.isPresent()
                ? retention.timeUntilExpiryMs(ageMs.getAsLong())
                : OptionalLong.empty(),
            retention.limitsSize()
                ? progress.sizeRetentionMarginMs(sample)
                : OptionalLong.empty()));
  }
}
