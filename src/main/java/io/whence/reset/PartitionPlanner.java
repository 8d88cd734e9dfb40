package io.whence.reset;

import io.whence.commit.CommittedOffset;
import io.whence.lookup.PartitionAccess;
import io.whence.lookup.PartitionReads;
import io.whence.model.ErrorReason;
import io.whence.model.LogBounds;
import io.whence.model.RecordStamp;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.remote.RemoteSearch;
import io.whence.remote.ResponsePending;
import io.whence.resolve.LogView;
import io.whence.source.ExcludedTopic;
import io.whence.source.PartitionLogs;
import io.whence.source.TopicInfo;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Computes the target offset of each partition in one offset reset. A topic's ID is read before the
 * topic's logs. If the topic is recreated between the two reads, the plan therefore contains the
 * old ID and is rejected when it is applied. Not thread-safe.
 */
final class PartitionPlanner {
  private final ResetRequest request;
  private final PartitionReads reads;
  private final Function<TopicPartition, PartitionAccess> logs;

  private final TargetFinder targetFinder;

  private final long nowMs;

  PartitionPlanner(
      ResetRequest request,
      PartitionReads reads,
      Function<TopicPartition, PartitionAccess> logs,
      TargetFinder targetFinder,
      long nowMs) {
    this.request = request;
    this.reads = reads;
    this.logs = logs;

    this.targetFinder = targetFinder;

    this.nowMs = nowMs;
  }

  PlannedReset plan(TopicPartition partition, PlanningExceptionHandler exceptionHandler) {
    CommittedOffset committedOffset = request.group().offset(partition).orElse(null);
    PreResetState start = new PreResetState(partition, null, committedOffset);
    if (request.skipsStreamsTopic(partition.topic())) {
      return PlannedReset.skip(start, null, "Kafka Streams internal topic", List.of());
    }
    try {
      TopicInfo topic = reads.info(partition.topic());
      start = new PreResetState(partition, topic.id(), committedOffset);
      return planPartition(start, logs.apply(partition));
    } catch (WhenceException e) {
      return skipOrFail(start, e);
    } catch (ResponsePending e) {
      throw e;
    } catch (RuntimeException e) {
      return PlannedReset.failed(start, exceptionHandler.report(partition, e));
    }
  }

  private PlannedReset skipOrFail(PreResetState start, WhenceException failure) {
    return switch (failure.reason()) {
      case DEADLINE_EXCEEDED -> throw failure;
      case UNKNOWN_TOPIC, UNKNOWN_PARTITION ->
          request.explicitPartitions() || mayExist(start, failure)
              ? PlannedReset.failed(start, failure)
              : PlannedReset.skip(start, null, missingReason(failure.reason()), List.of());
      default -> PlannedReset.failed(start, failure);
    };
  }

  /**
   * Returns whether a partition that Whence cannot find may nevertheless exist, in which case
   * skipping it would leave the group partly reset. The partition may exist if Whence is configured
   * to exclude the topic, or if the source replicates a Kafka cluster ({@code isFollower}) and the
   * group has a committed offset for the partition. Kafka deletes committed offsets together with
   * their topic, so such an offset suggests that Whence has not discovered the partition yet.
   */
  private boolean mayExist(PreResetState start, WhenceException failure) {
    return ExcludedTopic.isCauseOf(failure)
        || (reads.source().isFollower() && start.storedOffset() != null);
  }

  /**
   * Checks a reset that copies offsets from a group in another source (such as another Kafka
   * cluster). Returns an error if that group has an offset for the partition but the other source
   * is configured to exclude the topic.
   */
  private Optional<WhenceException> excludedInOtherSource(TopicPartition partition) {
    return request.target() instanceof ResetTarget.OfSourceGroup other
            && other.group().offset(partition).isPresent()
        ? ExcludedTopic.find(other.source(), other.originalPartition(partition).topic())
        : Optional.empty();
  }

  private String missingReason(ErrorReason reason) {
    if (request.target() instanceof ResetTarget.OfSourceGroup) {
      return reason == ErrorReason.UNKNOWN_TOPIC
          ? "source '" + reads.source().name() + "' has no such topic"
          : "the topic has no such partition";
    }
    return deletedReason(reason);
  }

  private static String deletedReason(ErrorReason reason) {
    return reason == ErrorReason.UNKNOWN_TOPIC
        ? "the topic was deleted"
        : "the partition no longer exists";
  }

  private PlannedReset planPartition(PreResetState start, PartitionAccess partition) {
    LogView log = partition.view();
    LogBounds bounds = log.bounds();
    TargetOffset target = targetFinder.find(start, log);
    List<String> warnings = new ArrayList<>(target.warnings());
    committedOffsetWarning(start, bounds).ifPresent(warnings::add);
    if (target.kind() == TargetOffset.Kind.NONE) {
      return excludedInOtherSource(start.partition())
          .map(error -> PlannedReset.failed(start, error))
          .orElseGet(() -> PlannedReset.skip(start, bounds, target.reason(), warnings));
    }
    compactionWarning(partition.compactionCheckAgeMs()).ifPresent(warnings::add);
    return buildPlannedReset(start, log, target, warnings);
  }

  /**
   * Returns a warning that the replica may still contain records that Kafka has compacted away.
   *
   * @param checkAgeMs the time since the replica was last checked for such records, {@code
   *     UNCHECKED} if it has not been checked since startup, or {@code NO_AGE} if there is no
   *     replica or the topic is not compacted
   */
  private static Optional<String> compactionWarning(long checkAgeMs) {
    if (checkAgeMs == PartitionLogs.NO_AGE) {
      return Optional.empty();
    }
    String period =
        checkAgeMs == PartitionLogs.UNCHECKED
            ? "at any time"
            : "in the last " + (checkAgeMs / 1000 + 1) + " s";
    return Optional.of(
        "records that compaction removed " + period + " may still be shown and counted");
  }

  private PlannedReset buildPlannedReset(
      PreResetState start, LogView log, TargetOffset target, List<String> warnings) {
    RecordStamp record = null;
    ResetEffect effect = null;
    try {
      record = log.recordAt(target.offset()).orElse(null);
      effect =
          start
              .committed()
              .map(committed -> ResetEffect.of(log, committed.nextOffset(), target.offset()))
              .orElse(null);
    } catch (WhenceException e) {
      if (!RemoteSearch.isUnavailable(e)) {
        throw e;
      }
      warnings.add(
          "the number of records that this reset skips or replays is unknown: " + e.getMessage());
    }
    futureTimestampWarning(record).ifPresent(warnings::add);

    if (request.movesStreamsTopic(start.partition().topic())
        && outcome(target, start) != PlanOutcome.UNCHANGED) {
      warnings.add("moving a Kafka Streams internal topic can corrupt the application's state");
    }
    return new PlannedReset(
        start,
        outcome(target, start),
        log.bounds(),
        PlannedOffset.of(reads.source().kind(), target.offset(), record),
        effect,
        target.reason(),
        warnings,
        null);
  }

  private static PlanOutcome outcome(TargetOffset target, PreResetState start) {
    // A fallback offset (a substitute for a target that does not exist) normally needs the
    // client's approval, but no approval is needed if it equals the committed offset.
    if (start.committed().filter(current -> current.nextOffset() == target.offset()).isPresent()) {
      return PlanOutcome.UNCHANGED;
    }
    return target.kind() == TargetOffset.Kind.FALLBACK ? PlanOutcome.FALLBACK : PlanOutcome.MOVE;
  }

  private static Optional<String> committedOffsetWarning(PreResetState start, LogBounds bounds) {
    CommittedOffset committedOffset = start.storedOffset();
    if (committedOffset == null) {
      return Optional.empty();
    }
    String offset = "the committed offset " + committedOffset.nextOffset();
    if (start.isStale()) {
      return Optional.of(offset + " predates the recreation of the topic and is ignored");
    }
    if (committedOffset.nextOffset() < bounds.logStartOffset()) {
      return Optional.of(
          offset
              + " is below the log start, "
              + bounds.logStartOffset()
              + ": deleted records are not counted");
    }
    return committedOffset.nextOffset() > bounds.endOffset()
        ? Optional.of(offset + " is beyond the log end, " + bounds.endOffset())
        : Optional.empty();
  }

  private Optional<String> futureTimestampWarning(@Nullable RecordStamp record) {
    return record == null || record.timestampMs() <= nowMs
        ? Optional.empty()
        : Optional.of(
            "the record at "
                + record.offset()
                + " has a timestamp from the future, "
                + Instant.ofEpochMilli(record.timestampMs()));
  }
}
