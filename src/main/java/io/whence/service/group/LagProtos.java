package io.whence.service.group;

import io.whence.lag.LagForecast;
import io.whence.lag.LagHistory;
import io.whence.lag.LagStatus;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.service.call.CallErrors;
import io.whence.service.request.Protos;
import io.whence.v1.LagSample;
import io.whence.v1.LagSum;
import io.whence.v1.LagTrend;
import io.whence.v1.PartitionLag;
import io.whence.v1.TopicLagHistory;
import java.util.List;

/**
 * Converts consumer lag to protobuf messages. In these messages, "staleness" means time lag: the
 * age of the next unread record. "Span" is the largest timestamp of the unread records minus the
 * timestamp of the next one.
 */
final class LagProtos {
  private LagProtos() {}

  /** Converts a partition's lag. If the lookup failed, the caller must add the error. */
  static PartitionLag.Builder partition(TopicPartition partition, io.whence.lag.PartitionLag lag) {
    PartitionLag.Builder result =
        PartitionLag.newBuilder()
            .setTopic(partition.topic())
            .setPartition(partition.partition())
            .setStatus(status(lag.status()))
            .setFutureTimestamp(lag.isFutureTimestamp());
    lag.committedOffset().ifPresent(result::setCommittedOffset);
    lag.bounds().map(Protos::bounds).ifPresent(result::setBounds);
    lag.offsetLag().ifPresent(result::setOffsetLag);
    lag.recordLag().ifPresent(result::setRecordLag);
    lag.nextUnread().map(Protos::record).ifPresent(result::setNextUnread);
    lag.timeLagMs().ifPresent(result::setStalenessMs);
    lag.spanMs().ifPresent(result::setSpanMs);
    lag.lostOffsets().ifPresent(result::setLostOffsets);
    lag.aheadBy().ifPresent(result::setAheadBy);
    lag.backlogOffsets().ifPresent(result::setBacklogOffsets);
    WhenceException recordsError = lag.fetchError();
    if (recordsError != null) {
      result.setRecordsError(CallErrors.partitionError(recordsError));
    }
    return result;
  }

  static void addForecast(PartitionLag.Builder result, LagForecast forecast) {
    result.setTrend(trend(forecast));
    forecast.windowMs().ifPresent(result::setTrendWindowMs);
    forecast.catchUpMs().ifPresent(result::setCatchUpMs);
    forecast.retentionMarginMs().ifPresent(result::setRetentionMarginMs);
  }

  private static LagTrend trend(LagForecast forecast) {
    return switch (forecast.trend()) {
      case UNKNOWN -> LagTrend.LAG_TREND_UNSPECIFIED;
      case CATCHING_UP -> LagTrend.LAG_TREND_CATCHING_UP;
      case STEADY -> LagTrend.LAG_TREND_STEADY;
      case FALLING_BEHIND -> LagTrend.LAG_TREND_FALLING_BEHIND;
      case STALLED -> LagTrend.LAG_TREND_STALLED;
    };
  }

  static TopicLagHistory history(String topic, List<LagHistory.Sample> samples) {
    TopicLagHistory.Builder history = TopicLagHistory.newBuilder().setTopic(topic);
    for (LagHistory.Sample sample : samples) {
      LagSample.Builder point =
          LagSample.newBuilder().setTimeMs(sample.timeMs()).setOffsetLag(sample.offsetLag());
      if (sample.timeLagMs() >= 0) {
        point.setMaxStalenessMs(sample.timeLagMs());
      }
      history.addSamples(point);
    }
    return history.build();
  }

  /**
   * Converts a group's total lag. The total is incomplete if the request's scan limit prevented
   * counting the records of some partitions. Older clients check only {@code partitions_failed} to
   * detect an incomplete total, so those partitions are also added to that field, unless the client
   * accepts inexact results ({@code allowBounded}).
   */
  static LagSum sum(io.whence.lag.LagSum sum, boolean allowBounded) {
    LagSum.Builder result =
        LagSum.newBuilder()
            .setPartitionCount(sum.partitionCount())
            .setOffsetLag(sum.offsetLag())
            .setRecordLag(sum.recordLag())
            .setPartitionsWithoutOffset(sum.count(LagStatus.NO_OFFSET))
            .setPartitionsStale(sum.count(LagStatus.STALE_TOPIC))
            .setPartitionsBelowStart(sum.count(LagStatus.BELOW_START))
            .setPartitionsAheadOfEnd(sum.count(LagStatus.AHEAD_OF_END))
            .setPartitionsUncounted(sum.partitionsWithoutRecordLag())
            .setPartitionsUnreadable(sum.partitionsUnreadable())
            .setPartitionsUncommitted(sum.partitionsUncommitted())
            .setUncommittedBacklogOffsets(sum.uncommittedBacklog())
            .setTrend(trend(sum.forecast()))
            .setPartitionsFailed(
                sum.count(LagStatus.FAILED)
                    + (allowBounded ? 0 : sum.partitionsWithoutRecordLag()));
    sum.maxTimeLagMs().ifPresent(result::setMaxStalenessMs);
    sum.maxSpanMs().ifPresent(result::setMaxSpanMs);
    sum.forecast().catchUpMs().ifPresent(result::setCatchUpMs);
    sum.forecast().retentionMarginMs().ifPresent(result::setRetentionMarginMs);
    return result.build();
  }

  private static io.whence.v1.LagStatus status(LagStatus status) {
    return switch (status) {
      case CAUGHT_UP -> io.whence.v1.LagStatus.LAG_STATUS_CAUGHT_UP;
      case BEHIND -> io.whence.v1.LagStatus.LAG_STATUS_BEHIND;
      case BELOW_START -> io.whence.v1.LagStatus.LAG_STATUS_BELOW_START;
      case AHEAD_OF_END -> io.whence.v1.LagStatus.LAG_STATUS_AHEAD_OF_END;
      case NO_OFFSET -> io.whence.v1.LagStatus.LAG_STATUS_NO_OFFSET;
      case STALE_TOPIC -> io.whence.v1.LagStatus.LAG_STATUS_STALE_TOPIC;
      case UNKNOWN_TOPIC -> io.whence.v1.LagStatus.LAG_STATUS_UNKNOWN_TOPIC;
      case UNKNOWN_PARTITION -> io.whence.v1.LagStatus.LAG_STATUS_UNKNOWN_PARTITION;
      case FAILED -> io.whence.v1.LagStatus.LAG_STATUS_FAILED;
    };
  }
}
