package io.whence.reset;

import io.whence.commit.CommittedOffset;
import io.whence.commit.Group;
import io.whence.model.LogBounds;
import io.whence.model.Position;
import io.whence.model.Resolution;
import io.whence.model.TopicPartition;
import io.whence.resolve.LogView;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the target of a consumer group offset reset to an offset in each partition. If the
 * target does not exist and the nearest valid offset is used instead, the result is marked as a
 * fallback offset. Immutable.
 */
final class TargetFinder {
  private final ResetTarget target;
  private final @Nullable GroupOffsetTranslator translator;

  /**
   * Creates a finder. {@code translator} is null unless the target is a group in another source.
   */
  TargetFinder(ResetTarget target, @Nullable GroupOffsetTranslator translator) {
    this.target = target;
    this.translator = translator;
  }

  TargetOffset find(PreResetState state, LogView log) {
    LogBounds bounds = log.bounds();
    if (target instanceof ResetTarget.AtOrAfter time) {
      return atOrAfter(time.targetTimestampMs(), log);
    } else if (target instanceof ResetTarget.Earliest) {
      return TargetOffset.hit(bounds.logStartOffset(), "the log start");
    } else if (target instanceof ResetTarget.Latest) {
      return TargetOffset.hit(bounds.endOffset(), "the log end");
    } else if (target instanceof ResetTarget.MaxTimestamp) {
      return maxTimestamp(log);
    } else if (target instanceof ResetTarget.Offset fixedOffset) {
      return clampToBounds(bounds, fixedOffset.offset(), "offset " + fixedOffset.offset());
    } else if (target instanceof ResetTarget.ShiftBy shift) {
      return shiftCommittedOffset(shift.distance(), state, bounds);
    } else if (target instanceof ResetTarget.Current) {
      return currentOffset(state);
    } else if (target instanceof ResetTarget.OfGroup other) {
      return offsetFromGroup(other.group(), state, bounds);
    } else if (target instanceof ResetTarget.Offsets perPartition) {
      return offsetFromMap(perPartition.offsets(), state.partition(), bounds);
    } else if (translator != null) {
      return translator.translatePartition(state.partition(), log);
    }
    throw new IllegalStateException("unknown target type: " + target);
  }

  private TargetOffset atOrAfter(long timestampMs, LogView log) {
    Instant time = Instant.ofEpochMilli(timestampMs);
    Resolution found = log.resolve(new Position.AtOrAfter(timestampMs)).value();
    TargetOffset offset =
        switch (found.outcome()) {
          case FOUND -> TargetOffset.hit(found.offset(), "the first record at or after " + time);
          case AFTER_END ->
              fallBackToLogEnd(found.bounds(), "no record at or after " + time + " yet");
          default -> fallBackWhenNoTimestamps(found);
        };
    return withOmissions(offset, found, "at or after " + time, log);
  }

  /** Warns about the deleted and untimed records that could have been the target. */
  private static TargetOffset withOmissions(
      TargetOffset offset, Resolution found, String condition, LogView log) {
    TargetOffset result = offset;
    if (found.affectedByDeletion()) {
      result =
          result.withWarning(
              "the log starts at %s: older records were deleted, and some may have been %s"
                  .formatted(found.bounds().logStartOffset(), condition));
    }
    return warnAboutUntimedRecords(result, log);
  }

  static TargetOffset warnAboutUntimedRecords(TargetOffset offset, LogView log) {
    long count = log.untimedCount();
    return count == 0
        ? offset
        : offset.withWarning(
            "%s of the partition's records %s no timestamp or usable event time, and may be skipped"
                .formatted(count, count == 1 ? "has" : "have"));
  }

  private TargetOffset maxTimestamp(LogView log) {
    Resolution found = log.resolve(new Position.MaxTimestamp()).value();
    TargetOffset offset =
        switch (found.outcome()) {
          case FOUND -> TargetOffset.hit(found.offset(), "the record with the largest timestamp");
          default -> fallBackWhenNoTimestamps(found);
        };
    return withOmissions(offset, found, "newer than all remaining ones", log);
  }

  private static TargetOffset fallBackWhenNoTimestamps(Resolution found) {
    return switch (found.outcome()) {
      case EMPTY -> fallBackToLogEnd(found.bounds(), "the log is empty");
      case NO_TIMESTAMP -> fallBackToLogEnd(found.bounds(), "no record has a timestamp");
      default -> throw new IllegalStateException("unexpected outcome " + found.outcome());
    };
  }

  private static TargetOffset shiftCommittedOffset(
      long distance, PreResetState state, LogBounds bounds) {
    if (state.committed().isEmpty()) {
      return TargetOffset.none("no committed offset to shift");
    }
    long committed = state.committed().get().nextOffset();
    // The committed offset is not negative, so only a forward shift can overflow.
    long sum = committed + distance;
    long shifted = distance > 0 && sum < 0 ? Long.MAX_VALUE : sum;
    String description =
        distance < 0
            ? String.valueOf(distance).substring(1) + " before the committed offset "
            : distance + " after the committed offset ";
    return clampToBounds(bounds, shifted, description + committed);
  }

  private static TargetOffset currentOffset(PreResetState state) {
    return state
        .committed()
        .map(committed -> TargetOffset.hit(committed.nextOffset(), "the committed offset"))
        .orElseGet(() -> TargetOffset.none("no committed offset"));
  }

  private static TargetOffset offsetFromGroup(Group group, PreResetState state, LogBounds bounds) {
    Optional<CommittedOffset> other = group.offset(state.partition());
    String name = "group '" + group.name() + "'";
    if (other.isEmpty()) {
      return TargetOffset.none(name + " has no committed offset for this partition");
    }
    long offset = other.get().nextOffset();
    if (other.get().isStaleFor(Optional.ofNullable(state.topicId()))) {
      String warning = "offset " + offset + " of " + name + " predates the recreation of the topic";
      return TargetOffset.none(name + " has no committed offset for this topic", warning);
    }
    return clampToBounds(bounds, offset, "offset " + offset + ", committed by " + name + ",");
  }

  private static TargetOffset offsetFromMap(
      Map<TopicPartition, Long> offsets, TopicPartition partition, LogBounds bounds) {
    Long offset = offsets.get(partition);
    if (offset == null) {
      throw new IllegalStateException("no offset is given for " + partition);
    }
    return clampToBounds(bounds, offset, "offset " + offset);
  }

  /**
   * Returns the offset if it is between the log start and end offsets, inclusive. Otherwise,
   * returns the nearer of those two offsets as a fallback.
   */
  private static TargetOffset clampToBounds(LogBounds bounds, long offset, String description) {
    if (offset < bounds.logStartOffset()) {
      return TargetOffset.fallback(
          bounds.logStartOffset(),
          description
              + " is below the log start; falls back to the log start, "
              + bounds.logStartOffset());
    }
    if (offset > bounds.endOffset()) {
      return fallBackToLogEnd(bounds, description + " is beyond the log end");
    }
    return TargetOffset.hit(
        offset,
        description.endsWith(",")
            ? description.substring(0, description.length() - 1)
            : description);
  }

  private static TargetOffset fallBackToLogEnd(LogBounds bounds, String problem) {
    return TargetOffset.fallback(
        bounds.endOffset(), problem + "; falls back to the log end, " + bounds.endOffset());
  }
}
