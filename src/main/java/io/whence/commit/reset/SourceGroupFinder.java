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
 * Finds where a group goes on in a log that has the records of another source's log, in any order
 * and with other offsets, but with the same timestamps. Invariant: no record that the group has not
 * read there lies below the place that is found here; where that can't be proven, the place needs a
 * yes. So the smallest timestamp of all unread records counts, not that of the next one. Thread
 * safety: immutable.
 */
final class SourceGroupFinder {

  private final LogSource here;
  private final LogSource there;
  private final Group group;
  private final UnaryOperator<TopicPartition> originals;
  private final IsolationLevel isolation;
  private final Function<TopicPartition, PartitionAccess> logs;

  private SourceGroupFinder(
      ResetRequest request,
      LogSource here,
      ResetTarget.OfSourceGroup other,
      Function<TopicPartition, PartitionAccess> logs) {
    this.here = here;
    this.there = other.source();
    this.group = other.group();
    this.originals = other::original;
    this.isolation = request.isolation();
    this.logs = logs;
  }

  /** Makes a finder; waits until the other logs have all that was there when this was called. */
  static Uni<SourceGroupFinder> open(
      ResetRequest request,
      LogSource here,
      ResetTarget.OfSourceGroup other,
      PartitionLookups origin) {
    List<TopicPartition> committed =
        request.partitions().stream()
            .filter(partition -> other.group().offset(partition).isPresent())
            .map(other::original)
            .toList();
    return origin
        .run(committed, FreshnessRule.<TopicPartition, PartitionAccess>always(), (name, log) -> log)
        .map(logs -> new SourceGroupFinder(request, here, other, logs::of));
  }

  /**
   * Finds the place.
   *
   * @param log the log here, taken before the other log is
   * @throws WhenceException {@code PARTITION_COUNT_CHANGED} if the topics differ, or why the other
   *     log can't be read
   */
  TargetOffset find(TopicPartition mirror, LogView log) {
    TopicPartition partition = originals.apply(mirror);
    Optional<CommittedOffset> committed = group.offset(mirror);
    if (committed.isEmpty()) {
      return TargetOffset.nowhere(name() + " has no committed offset for this partition");
    }
    PartitionAccess original = logs.apply(partition);
    LogView other;
    try {
      other = original.view(IsolationLevel.READ_UNCOMMITTED);
      requireSamePartitions(mirror.topic(), partition.topic());
    } catch (WhenceException e) {
      if (isNotArchived(e, partition.topic(), committed.get())) {
        return start(log, "archive '" + there.name() + "' lacks this partition");
      }
      if (e.reason() == ErrorReason.UNKNOWN_TOPIC) {
        return TargetOffset.nowhere("the topic no longer exists in source '" + there.name() + "'");
      }
      throw e;
    }
    Optional<TopicId> id = there.topic(partition.topic()).topicId();
    long offset = committed.get().nextOffset();
    return committed.get().isStaleFor(id)
        ? TargetOffset.nowhere(
            name() + " has no committed offset for this topic",
            "offset " + offset + " of " + name() + " predates the recreation of the topic")
        : place(offset, other, original.view(isolation), log);
  }

  /** Distinguishes a partition that was not copied from one that was deleted. */
  private boolean isNotArchived(WhenceException failure, String topic, CommittedOffset committed) {
    if (there.kind() != SourceKind.ARCHIVE) {
      return false;
    }
    return switch (failure.reason()) {
      case UNKNOWN_TOPIC -> failure.metadata().containsKey("partition_count");
      case UNKNOWN_PARTITION -> !committed.isStaleFor(there.topic(topic).topicId());
      default -> false;
    };
  }

  private String name() {
    return "group '" + group.name() + "' of source '" + there.name() + "'";
  }

  private void requireSamePartitions(String topic, String original) {
    int ours = here.topic(topic).partitionCount();
    int theirs = there.topic(original).partitionCount();
    if (ours != theirs) {
      throw WhenceException.of(
          ErrorReason.PARTITION_COUNT_CHANGED,
          "topic '"
              + topic
              + "' has "
              + theirs
              + " partitions in source '"
              + there.name()
              + "' and "
              + ours
              + " in '"
              + here.name()
              + "'; offset translation requires equal partition counts, so reset this topic to a time instead",
          "topic",
          topic,
          "expected",
          theirs,
          "partition_count",
          ours);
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

  private TargetOffset place(long offset, LogView other, LogView visible, LogView log) {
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
    TargetOffset aim =
        unread.recordCount() == 0
            ? caughtUp(other, log)
            : from(unread.minTimestampMs(), "the oldest of the " + found, false, log);
    if (offset < bounds.logStartOffset()) {
      return doubtful(
          aim, "offset " + offset + " is below the original log start: records were deleted");
    }
    return offset > bounds.endOffset()
        ? doubtful(aim, "offset " + offset + " is beyond the original log end")
        : aim;
  }

  /**
   * All that a reader has yet to see: also what transactions have not decided, which the isolation
   * level hides for now.
   */
  private static RecordTimes unread(long offset, LogView all, LogView visible) {
    long end = visible.bounds().endOffset();
    return visible
        .times(offset, end)
        .with(all.times(Math.max(offset, end), all.bounds().endOffset()));
  }

  /**
   * Nothing is unread there, but here may be more: from the last record on, which is seen again.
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
    String place = "the first record at or after " + time + ", " + what;
    return switch (found.outcome()) {
      case FOUND -> judged(TargetOffset.hit(found.offset(), place), found);
      case NO_TIMESTAMP -> start(log, "no record has a timestamp");
      case AFTER_END, EMPTY -> {
        String end = "no record at or after " + time + ", " + what;
        yield endIsSafe
            ? TargetOffset.hit(found.bounds().endOffset(), end + ": the log end")
            : TargetOffset.nearest(
                found.bounds().endOffset(),
                end
                    + ", has been mirrored yet; falls back to the log end, "
                    + found.bounds().endOffset());
      }
      default -> throw new IllegalStateException("unexpected outcome " + found.outcome());
    };
  }

  private static TargetOffset judged(TargetOffset aim, Resolution found) {
    RecordStamp record = found.record();
    if (record != null && record.timestampType() == TimestampType.LOG_APPEND_TIME) {
      return doubtful(
          aim,
          "the target topic uses LogAppendTime, so its timestamps may differ from the"
              + " original topic's");
    }
    return found.startCut()
        ? aim.warning(
            "the log starts at "
                + found.bounds().logStartOffset()
                + ": older records were deleted, possibly unread")
        : aim;
  }

  private TargetOffset start(LogView log, String problem) {
    long offset = log.bounds().logStartOffset();
    return TargetOffset.nearest(offset, problem + "; falls back to the log start, " + offset);
  }

  private static TargetOffset doubtful(TargetOffset aim, String problem) {
    return TargetOffset.nearest(
        aim.offset(), problem + "; falls back to " + aim.offset() + ": " + aim.reason());
  }
}
