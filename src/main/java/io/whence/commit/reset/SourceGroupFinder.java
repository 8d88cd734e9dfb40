package io.whence.commit.reset;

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
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Translates a group's offsets from an origin log to its mirror, which has the same records and
 * timestamps but may order and number them differently. It uses the smallest timestamp of all
 * unread records, not that of the next one.
 *
 * <p>Invariant: no unread record precedes the translated offset. An offset for which this cannot be
 * proven is a fallback. Thread safety: immutable.
 */
final class SourceGroupFinder {

  private final LogSource destination;
  private final LogSource origin;
  private final Group group;
  private final UnaryOperator<TopicPartition> originals;
  private final IsolationLevel isolation;
  private final Function<TopicPartition, PartitionAccess> logs;

  private SourceGroupFinder(
      ResetRequest request,
      LogSource destination,
      ResetTarget.OfSourceGroup other,
      Function<TopicPartition, PartitionAccess> logs) {
    this.destination = destination;
    this.origin = other.source();
    this.group = other.group();
    this.originals = other::original;
    this.isolation = request.isolation();
    this.logs = logs;
  }

  /** Emits a finder once the origin's log ends are confirmed. */
  static Uni<SourceGroupFinder> open(
      ResetRequest request,
      LogSource destination,
      ResetTarget.OfSourceGroup other,
      PartitionLookups origin) {
    List<TopicPartition> committed =
        request.partitions().stream()
            .filter(partition -> other.group().offset(partition).isPresent())
            .map(other::original)
            .toList();
    return origin
        .run(committed, FreshnessRule.<TopicPartition, PartitionAccess>always(), (name, log) -> log)
        .map(logs -> new SourceGroupFinder(request, destination, other, logs::of));
  }

  /**
   * Translates the offset of one partition.
   *
   * @param log the mirror's log, which must be pinned before the origin's
   * @throws WhenceException {@code PARTITION_COUNT_CHANGED} if the partition counts differ, or the
   *     error from reading the origin
   */
  TargetOffset find(TopicPartition mirror, LogView log) {
    TopicPartition partition = originals.apply(mirror);
    Optional<CommittedOffset> committed = group.offset(mirror);
    if (committed.isEmpty()) {
      return TargetOffset.none(name() + " has no committed offset for this partition");
    }
    requireSameClock(mirror.topic(), partition.topic());
    PartitionAccess original = logs.apply(partition);
    LogView other;
    try {
      other = original.view(IsolationLevel.READ_UNCOMMITTED);
      requireSamePartitions(mirror.topic(), partition.topic());
    } catch (WhenceException e) {
      if (isNotArchived(e, partition.topic(), committed.get())) {
        return start(log, "archive '" + origin.name() + "' lacks this partition");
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
            name() + " has no committed offset for this topic",
            "offset " + offset + " of " + name() + " predates the recreation of the topic")
        : translate(offset, other, original.view(isolation), log);
  }

  /** Distinguishes a partition that was not copied from one that was deleted. */
  private boolean isNotArchived(WhenceException failure, String topic, CommittedOffset committed) {
    if (origin.kind() != SourceKind.ARCHIVE) {
      return false;
    }
    return switch (failure.reason()) {
      case UNKNOWN_TOPIC -> failure.metadata().containsKey("partition_count");
      case UNKNOWN_PARTITION -> !committed.isStaleFor(origin.topic(topic).topicId());
      default -> false;
    };
  }

  private String name() {
    return "group '" + group.name() + "' of source '" + origin.name() + "'";
  }

  private void requireSameClock(String topic, String original) {
    String originClock = clock(origin, original);
    String mirrorClock = clock(destination, topic);
    if (!originClock.equals(mirrorClock)) {
      throw WhenceException.of(
          ErrorReason.UNSUPPORTED,
          "source '%s' indexes %s, but '%s' indexes %s; translate offsets between sources with the same clock"
              .formatted(origin.name(), originClock, destination.name(), mirrorClock),
          "topic",
          topic);
    }
  }

  private static String clock(LogSource source, String topic) {
    return source
        .eventTime()
        .map(setting -> "the event time " + setting.of(topic))
        .orElse("record timestamps");
  }

  private void requireSamePartitions(String topic, String original) {
    int mirrorCount = destination.topic(topic).partitionCount();
    int originCount = origin.topic(original).partitionCount();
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

  /** Returns the unread offsets that precede the first segment, as in a tiered topic's archive. */
  private static Optional<OffsetRange> absentHead(long offset, LogSnapshot other) {
    return other.damages().stream()
        .findFirst()
        .map(Damage::range)
        .filter(range -> range.intersects(Math.max(offset, other.logStartOffset()), Long.MAX_VALUE))
        .filter(
            range -> other.segments().stream().allMatch(s -> s.baseOffset() >= range.endOffset()));
  }

  private TargetOffset translate(long offset, LogView other, LogView visible, LogView log) {
    Optional<OffsetRange> absent =
        other.snapshot().flatMap(snapshot -> absentHead(offset, snapshot));
    if (absent.isPresent()) {
      return start(
          log,
          name()
              + " has unread records below offset "
              + absent.get().endOffset()
              + " that are absent from that source and may be in remote (tiered) storage");
    }
    LogBounds bounds = other.bounds();
    RecordTimes unread = unread(offset, other, visible);
    if (!unread.areAllTimed()) {
      return start(
          log,
          (unread.recordCount() - unread.timedCount())
              + " of the records that "
              + name()
              + " has not read have no timestamp");
    }
    String found = unread.recordCount() + " records that " + name() + " has not read";
    TargetOffset target =
        unread.recordCount() == 0
            ? caughtUp(other, log)
            : from(unread.minTimestampMs(), "the oldest of the " + found, false, log);
    if (offset < bounds.logStartOffset()) {
      return asFallback(
          target, "offset " + offset + " is below the original log start: records were deleted");
    }
    return offset > bounds.endOffset()
        ? asFallback(target, "offset " + offset + " is beyond the original log end")
        : target;
  }

  /** Includes the records of open transactions, which read committed isolation still hides. */
  private static RecordTimes unread(long offset, LogView all, LogView visible) {
    long end = visible.bounds().endOffset();
    return visible
        .times(offset, end)
        .with(all.times(Math.max(offset, end), all.bounds().endOffset()));
  }

  /**
   * The group has no lag at the origin, but the mirror may have more records. The group resumes at
   * the origin's last record, which it consumes again.
   */
  private TargetOffset caughtUp(LogView other, LogView log) {
    RecordStamp last = other.resolve(new Position.AtOrBefore(Long.MAX_VALUE)).value().record();
    return last == null
        ? start(log, name() + " has no lag, and no record remains to take a timestamp from")
        : from(last.timestampMs(), "the last record that " + name() + " has read", true, log);
  }

  private TargetOffset from(long timestampMs, String what, boolean endIsSafe, LogView log) {
    Instant time = Instant.ofEpochMilli(timestampMs);
    Resolution found = log.resolve(new Position.AtOrAfter(timestampMs)).value();
    String reason = "the first record at or after " + time + ", " + what;
    return switch (found.outcome()) {
      case FOUND -> withCaveats(TargetOffset.hit(found.offset(), reason), found);
      case NO_TIMESTAMP -> start(log, "no record has a timestamp");
      case AFTER_END, EMPTY -> {
        String end = "no record at or after " + time + ", " + what;
        yield endIsSafe
            ? TargetOffset.hit(found.bounds().endOffset(), end + ": the log end")
            : TargetOffset.fallback(
                found.bounds().endOffset(),
                end
                    + ", has been mirrored yet; falls back to the log end, "
                    + found.bounds().endOffset());
      }
      default -> throw new IllegalStateException("unexpected outcome " + found.outcome());
    };
  }

  private static TargetOffset withCaveats(TargetOffset target, Resolution found) {
    RecordStamp record = found.record();
    if (record != null && record.timestampType() == TimestampType.LOG_APPEND_TIME) {
      return asFallback(
          target,
          "the target topic uses LogAppendTime, so its timestamps may differ from the"
              + " original topic's");
    }
    return found.startCut()
        ? target.warning(
            "the log starts at "
                + found.bounds().logStartOffset()
                + ": older records were deleted, possibly unread")
        : target;
  }

  private TargetOffset start(LogView log, String problem) {
    long offset = log.bounds().logStartOffset();
    return TargetOffset.fallback(offset, problem + "; falls back to the log start, " + offset);
  }

  private static TargetOffset asFallback(TargetOffset target, String problem) {
    return TargetOffset.fallback(
        target.offset(), problem + "; falls back to " + target.offset() + ": " + target.reason());
  }
}
