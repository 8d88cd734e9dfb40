package io.whence.service.topic;

import io.whence.log.LogSnapshot;
import io.whence.log.SegmentInfo;
import io.whence.log.index.TimestampHealth;
import io.whence.log.segment.LogSetting;
import io.whence.model.IsolationLevel;
import io.whence.model.TimestampSurvey;
import io.whence.model.TopicPartition;
import io.whence.resolve.LogResolver;
import io.whence.service.call.CallScope;
import io.whence.service.request.PartitionGuard;
import io.whence.service.request.Protos;
import io.whence.source.LogSource;
import io.whence.source.TopicInfo;
import io.whence.v1.TimestampEffect;
import io.whence.v1.TimestampReport;
import io.whence.v1.UnusualRecords;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** Reports a partition's future, missing and out-of-order timestamps. Immutable. */
final class TimestampReports {
  private final LogResolver resolver = new LogResolver();
  private final CallScope scope;
  private final RetentionRule retention;

  TimestampReports(CallScope scope, LogSource source, TopicInfo topic) {
    this.scope = scope;
    this.retention = RetentionRule.of(source, topic.config());
  }

  /**
   * Returns a partition's report. A read failure is returned in the report's {@code error} field.
   */
  TimestampReport report(TopicPartition partition, LogSnapshot log) {
    return PartitionGuard.isolate(
        scope,
        partition.topic(),
        partition.partition(),
        () -> buildReport(log),
        error -> TimestampReport.newBuilder().setError(error).build());
  }

  private TimestampReport buildReport(LogSnapshot log) {
    if (log.segmentCount() == 0) {
      // Fail if the partition is not indexed, because an empty report would suggest that its
      // timestamps have no problems.
      log.requireReadable(
          log.logStartOffset(), log.highWatermark(), IsolationLevel.READ_UNCOMMITTED);
    }
    TimestampSurvey survey =
        resolver.surveyTimestamps(log, scope.serverTimeMs(), scope.cancellation());
    TimestampReport.Builder report =
        TimestampReport.newBuilder()
            .setRecordCount(survey.recordCount())
            .setFuture(toProto(survey.future()))
            .setMissing(toProto(survey.missing()))
            .setDisordered(toProto(survey.outOfOrder()))
            .setMaxDisorderMs(survey.maxOutOfOrderMs());
    retention
        .firstBlockingOffset(log.segments(), scope.serverTimeMs())
        .ifPresent(
            offset ->
                report
                    .addEffects(TimestampEffect.TIMESTAMP_EFFECT_RETENTION_HELD)
                    .setRetentionHeldFromOffset(offset));
    // Future timestamps make lookups and watches match a time that has not arrived yet. Records
    // without a timestamp cannot be found by time. Out-of-order timestamps make a time window's
    // offset range include records from outside the window.
    addEffectIfAny(survey.future(), TimestampEffect.TIMESTAMP_EFFECT_REACHED_EARLY, report);
    addEffectIfAny(survey.missing(), TimestampEffect.TIMESTAMP_EFFECT_NOT_FOUND_BY_TIME, report);
    addEffectIfAny(survey.outOfOrder(), TimestampEffect.TIMESTAMP_EFFECT_MIXED_RANGES, report);
    return report.build();
  }

  private static void addEffectIfAny(
      io.whence.model.UnusualRecords records,
      TimestampEffect effect,
      TimestampReport.Builder report) {
    if (records.count() > 0) {
      report.addEffects(effect);
    }
  }

  private static UnusualRecords toProto(io.whence.model.UnusualRecords records) {
    UnusualRecords.Builder proto = UnusualRecords.newBuilder().setCount(records.count());
    records.first().ifPresent(first -> proto.setFirst(Protos.record(first)));
    records.last().ifPresent(last -> proto.setLast(Protos.record(last)));
    return proto.build();
  }

  /**
   * The topic settings that govern time-based retention.
   *
   * @param futureTimestampsBlockDeletion whether a future timestamp prevents a segment's deletion
   */
  record RetentionRule(boolean deletesByAge, boolean futureTimestampsBlockDeletion) {
    static RetentionRule of(LogSource source, Map<String, String> config) {
      return new RetentionRule(
          source.writer().isPresent()
              && !source.isFollower()
              && Long.parseLong(value(LogSetting.RETENTION_MS, config)) >= 0,
          !value(LogSetting.RETENTION_FUTURE_TIMESTAMPS, config).equals("ignore"));
    }

    private static String value(LogSetting setting, Map<String, String> config) {
      return config.getOrDefault(setting.key(), setting.defaultValue());
    }

    /**
     * Returns the base offset of the first segment that time-based retention cannot delete because
     * its timestamps are in the future or missing.
     */
    OptionalLong firstBlockingOffset(List<SegmentInfo> segments, long nowMs) {
      return deletesByAge
          ? segments.stream()
              .filter(segment -> blocksRetention(segment.timestamps(), nowMs))
              .mapToLong(SegmentInfo::baseOffset)
              .findFirst()
          : OptionalLong.empty();
    }

    private boolean blocksRetention(TimestampHealth timestamps, long nowMs) {
      return timestamps.maxTimestampMs().isEmpty()
          ? timestamps.recordCount() > 0
          : futureTimestampsBlockDeletion && timestamps.maxMs() > nowMs;
    }
  }
}
