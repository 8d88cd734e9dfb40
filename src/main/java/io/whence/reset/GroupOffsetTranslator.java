package io.whence.reset;

import io.smallrye.mutiny.Uni;
import io.whence.commit.CommittedOffset;
import io.whence.commit.Group;
import io.whence.log.LogSnapshot;
import io.whence.log.file.Damage;
import io.whence.lookup.FreshnessRule;
import io.whence.lookup.PartitionAccess;
import io.whence.lookup.PartitionLookups;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.LogBounds;
import io.whence.model.OffsetRange;
import io.whence.model.Position;
import io.whence.model.RecordStamp;
import io.whence.model.RecordTimes;
import io.whence.model.Resolution;
import io.whence.model.TimestampType;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.resolve.LogView;
import io.whence.source.LogSource;
import io.whence.source.SourceKind;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Translates a consumer group's offsets from an original topic to its mirror topic. The
 * <em>origin</em> is the source (a Kafka cluster, for example) that contains the original topic,
 * and the <em>destination</em> is the source that contains the mirror. The mirror has the same
 * records and timestamps, but their order and offsets may differ. The translation therefore uses
 * the smallest timestamp of all unread records, not the timestamp of the next record.
 *
 * <p>Invariant: no unread record precedes the translated offset. If this cannot be proven, the
 * result is marked as a fallback: a best-effort offset that the client must accept explicitly. A
 * mirror that lacks unread records causes only warnings, because some gaps are harmless. Not
 * thread-safe.
 */
final class GroupOffsetTranslator {

  private final LogSource destination;
  private final LogSource origin;
  private final Group group;
  private final UnaryOperator<TopicPartition> toOriginPartition;
  private final IsolationLevel isolation;
  private final Function<TopicPartition, PartitionAccess> originLogs;
  private final Map<TopicPartition, MirrorComparison> comparisons = new HashMap<>();

  private GroupOffsetTranslator(
      ResetRequest request,
      LogSource destination,
      ResetTarget.OfSourceGroup sourceGroup,
      Function<TopicPartition, PartitionAccess> originLogs) {
    this.destination = destination;
    this.origin = sourceGroup.source();
    this.group = sourceGroup.group();
    this.toOriginPartition = sourceGroup::originalPartition;
    this.isolation = request.isolation();
    this.originLogs = originLogs;
  }

  /**
   * Creates a translator after fetching the origin's current log end offsets from the partition
   * leaders.
   */
  static Uni<GroupOffsetTranslator> open(
      ResetRequest request,
      LogSource destination,
      ResetTarget.OfSourceGroup sourceGroup,
      PartitionLookups origin) {
    List<TopicPartition> committedPartitions =
        request.partitions().stream()
            .filter(partition -> sourceGroup.group().offset(partition).isPresent())
            .map(sourceGroup::originalPartition)
            .toList();
    return origin
        .run(
            committedPartitions,
            FreshnessRule.<TopicPartition, PartitionAccess>always(),
            (name, log) -> log)
        .map(logs -> new GroupOffsetTranslator(request, destination, sourceGroup, logs::of));
  }

  /**
   * Translates the offset of one partition.
   *
   * @param mirrorLog a snapshot of the mirror's log, which must have been taken before the snapshot
   *     of the origin's log
   * @throws WhenceException {@code PARTITION_COUNT_CHANGED} if the partition counts differ, or the
   *     error from reading the origin
   */
  TargetOffset translatePartition(TopicPartition mirror, LogView mirrorLog) {
    TopicPartition partition = toOriginPartition.apply(mirror);
    Optional<CommittedOffset> committed = group.offset(mirror);
    if (committed.isEmpty()) {
      return TargetOffset.none(describeGroup() + " has no committed offset for this partition");
    }
    requireSameTimeSource(mirror.topic(), partition.topic());
    PartitionAccess originPartition = originLogs.apply(partition);
    LogView originLog;
    try {
      originLog = originPartition.view(IsolationLevel.READ_UNCOMMITTED);
      requireSamePartitionCount(mirror.topic(), partition.topic());
    } catch (WhenceException e) {
      if (isMissingFromArchive(e, partition.topic(), committed.get())) {
        return fallBackToLogStart(
            mirrorLog, "archive '" + origin.name() + "' lacks this partition");
      }
      if (e.reason() == ErrorReason.UNKNOWN_TOPIC) {
        return TargetOffset.none("the topic no longer exists in source '" + origin.name() + "'");
      }
      throw e;
    }
    Optional<TopicId> id = origin.topic(partition.topic()).topicId();
    long offset = committed.get().nextOffset();
    return committed.get().isStaleFor(id)
        ? TargetOffset.none(
            describeGroup() + " has no committed offset for this topic",
            "offset " + offset + " of " + describeGroup() + " predates the recreation of the topic")
        : translate(mirror, offset, originLog, originPartition.view(isolation), mirrorLog);
  }

  /** Adds the warnings of a {@link MirrorComparison} to the plan of a translated partition. */
  PlannedReset withGapWarnings(PlannedReset plan, PartitionAccess mirror) {
    MirrorComparison comparison = comparisons.get(plan.partition());
    return comparison == null || plan.target() == null
        ? plan
        : plan.withWarnings(comparison.warnings(mirror.view()));
  }

  /**
   * Returns whether the failure means that the origin is an archive (a read-only copy of a broker's
   * log directories) that does not include the partition. Returns false if the partition was
   * deleted.
   */
  private boolean isMissingFromArchive(
      WhenceException failure, String topic, CommittedOffset committed) {
    if (origin.kind() != SourceKind.ARCHIVE) {
      return false;
    }
    return switch (failure.reason()) {
      case UNKNOWN_TOPIC -> failure.metadata().containsKey("partition_count");
      case UNKNOWN_PARTITION -> !committed.isStaleFor(origin.topic(topic).topicId());
      default -> false;
    };
  }

  private String describeGroup() {
    return "group '" + group.name() + "' of source '" + origin.name() + "'";
  }

  private void requireSameTimeSource(String topic, String originTopic) {
    String originTimeSource = describeTimeSource(origin, originTopic);
    String mirrorTimeSource = describeTimeSource(destination, topic);
    if (!originTimeSource.equals(mirrorTimeSource)) {
      throw WhenceException.of(
          ErrorReason.UNSUPPORTED,
          "source '%s' indexes %s, but '%s' indexes %s; translate offsets between sources with the same clock"
              .formatted(origin.name(), originTimeSource, destination.name(), mirrorTimeSource),
          "topic",
          topic);
    }
  }

  private static String describeTimeSource(LogSource source, String topic) {
    return source
        .eventTime()
        .map(setting -> "the event time " + setting.specFor(topic))
        .orElse("record timestamps");
  }

  private void requireSamePartitionCount(String topic, String originTopic) {
    int mirrorCount = destination.topic(topic).partitionCount();
    int originCount = origin.topic(originTopic).partitionCount();
    if (mirrorCount != originCount) {
      throw WhenceException.of(
          ErrorReason.PARTITION_COUNT_CHANGED,
          "topic '"
              + topic
              + "' has "
              + originCount
              + " partitions in source '"
              + origin.name()
              + "' and "
              + mirrorCount
              + " in '"
              + destination.name()
              + "'; offset translation requires equal partition counts, so reset this topic to a time instead",
          "topic",
          topic,
          "expected",
          originCount,
          "partition_count",
          mirrorCount);
    }
  }

  /**
   * Returns the offset range that is missing before the first local segment, if the group has not
   * consumed all of it. This occurs in a copy of a tiered topic's log directory.
   */
  private static Optional<OffsetRange> missingPrefix(long offset, LogSnapshot originLog) {
    return originLog.damages().stream()
        .findFirst()
        .map(Damage::range)
        .filter(
            range -> range.intersects(Math.max(offset, originLog.logStartOffset()), Long.MAX_VALUE))
        .filter(
            range ->
                originLog.segments().stream().allMatch(s -> s.baseOffset() >= range.endOffset()));
  }

  private TargetOffset translate(
      TopicPartition mirror,
      long offset,
      LogView originLog,
      LogView visibleLog,
      LogView mirrorLog) {
    Optional<OffsetRange> missingRange =
        originLog.snapshot().flatMap(snapshot -> missingPrefix(offset, snapshot));
    if (missingRange.isPresent()) {
      return fallBackToLogStart(
          mirrorLog,
          describeGroup()
              + " has unread records below offset "
              + missingRange.get().endOffset()
              + " that are absent from that source and may be in remote (tiered) storage");
    }
    LogBounds bounds = originLog.bounds();
    RecordTimes unread = summarizeUnread(offset, originLog, visibleLog);
    if (!unread.allHaveTimestamps()) {
      return fallBackToLogStart(
          mirrorLog,
          (unread.recordCount() - unread.timestampedCount())
              + " of the records that "
              + describeGroup()
              + " has not read have no timestamp");
    }
    if (unread.recordCount() > 0) {
      comparisons.put(mirror, new MirrorComparison(offset, unread, originLog, visibleLog));
    }
    TargetOffset target =
        unread.recordCount() == 0
            ? translateCaughtUp(originLog, mirrorLog)
            : translateUnread(unread, mirrorLog);
    if (offset < bounds.logStartOffset()) {
      return asFallback(
          target, "offset " + offset + " is below the original log start: records were deleted");
    }
    return offset > bounds.endOffset()
        ? asFallback(target, "offset " + offset + " is beyond the original log end")
        : target;
  }

  /**
   * Summarizes the timestamps of the unread records. This includes the records of open
   * transactions, which are not yet visible to a read_committed consumer.
   */
  private static RecordTimes summarizeUnread(
      long offset, LogView uncommittedLog, LogView visibleLog) {
    long end = visibleLog.bounds().endOffset();
    return visibleLog
        .summarizeTimestamps(offset, end)
        .merge(
            uncommittedLog.summarizeTimestamps(
                Math.max(offset, end), uncommittedLog.bounds().endOffset()));
  }

  private TargetOffset translateUnread(RecordTimes unread, LogView mirrorLog) {
    String description =
        "the oldest of the %s records that %s has not read"
            .formatted(unread.recordCount(), describeGroup());
    return offsetForTimestamp(unread.minTimestampMs(), description, false, mirrorLog);
  }

  /**
   * Translates the offset of a group that has consumed every record in the origin. The mirror may
   * have more records, so the group resumes at the timestamp of the origin's last record and
   * consumes that record again.
   */
  private TargetOffset translateCaughtUp(LogView originLog, LogView mirrorLog) {
    RecordStamp last = originLog.resolve(new Position.AtOrBefore(Long.MAX_VALUE)).value().record();
    return last == null
        ? fallBackToLogStart(
            mirrorLog,
            describeGroup() + " has no lag, and no record remains to take a timestamp from")
        : offsetForTimestamp(
            last.timestampMs(),
            "the last record that " + describeGroup() + " has read",
            true,
            mirrorLog);
  }

  private TargetOffset offsetForTimestamp(
      long timestampMs, String description, boolean groupHasNoLag, LogView mirrorLog) {
    Instant time = Instant.ofEpochMilli(timestampMs);
    Resolution found = mirrorLog.resolve(new Position.AtOrAfter(timestampMs)).value();
    String reason = "the first record at or after " + time + ", " + description;
    TargetOffset offset =
        switch (found.outcome()) {
          case FOUND -> flagIfUnreliable(TargetOffset.hit(found.offset(), reason), found);
          case NO_TIMESTAMP -> fallBackToLogStart(mirrorLog, "no record has a timestamp");
          case AFTER_END, EMPTY -> {
            String noMatchReason = "no record at or after " + time + ", " + description;
            yield groupHasNoLag
                ? TargetOffset.hit(found.bounds().endOffset(), noMatchReason + ": the log end")
                : TargetOffset.fallback(
                    found.bounds().endOffset(),
                    noMatchReason
                        + ", has been mirrored yet; falls back to the log end, "
                        + found.bounds().endOffset());
          }
          default -> throw new IllegalStateException("unexpected outcome " + found.outcome());
        };
    if (found.affectedByDeletion()) {
      offset =
          offset.withWarning(
              "the log starts at %s: older records were deleted, possibly unread"
                  .formatted(found.bounds().logStartOffset()));
    }
    return TargetFinder.warnAboutUntimedRecords(offset, mirrorLog);
  }

  private static TargetOffset flagIfUnreliable(TargetOffset target, Resolution found) {
    RecordStamp record = found.record();
    if (record != null && record.timestampType() == TimestampType.LOG_APPEND_TIME) {
      return asFallback(
          target,
          "the target topic uses LogAppendTime, so its timestamps may differ from the"
              + " original topic's");
    }
    return target;
  }

  private TargetOffset fallBackToLogStart(LogView mirrorLog, String problem) {
    long offset = mirrorLog.bounds().logStartOffset();
    return TargetOffset.fallback(offset, problem + "; falls back to the log start, " + offset);
  }

  private static TargetOffset asFallback(TargetOffset target, String problem) {
    return new TargetOffset(
        TargetOffset.Kind.FALLBACK,
        target.offset(),
        problem + "; falls back to " + target.offset() + ": " + target.reason(),
        target.warnings());
  }
}
