package io.whence.commit.reset;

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
 * Computes the target offset of each partition in one offset reset. It reads a topic's ID before
 * its logs, so a plan for a topic that is recreated in between has the old ID and cannot be
 * applied. Not thread-safe.
 */
final class PartitionPlanner {
  private final ResetRequest request;
  private final PartitionReads reads;
  private final Function<TopicPartition, PartitionAccess> logs;

  private final TargetFinder targets;

  private final long nowMs;

  PartitionPlanner(
      ResetRequest request,
      PartitionReads reads,
      Function<TopicPartition, PartitionAccess> logs,
      TargetFinder targets,
      long nowMs) {
    this.request = request;
    this.reads = reads;
    this.logs = logs;

    this.targets = targets;

    this.nowMs = nowMs;
  }

  PlannedReset plan(TopicPartition partition, PartitionFaults faults) {
    CommittedOffset stored = request.group().offset(partition).orElse(null);
    ResetStart start = new ResetStart(partition, null, stored);
    if (request.skipsStreamsTopic(partition.topic())) {
      return PlannedReset.skip(start, null, "Kafka Streams internal topic", List.of());
    }
    try {
      TopicInfo topic = reads.info(partition.topic());
      start = new ResetStart(partition, topic.id(), stored);
      return planned(start, logs.apply(partition));
    } catch (WhenceException e) {
      return notPlanned(start, e);
    } catch (ResponsePending e) {
      throw e;
    } catch (RuntimeException e) {
      return PlannedReset.failed(start, faults.report(partition, e));
    }
  }

  private PlannedReset notPlanned(ResetStart start, WhenceException failure) {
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
   * Returns whether skipping the partition could leave the group partly reset. Kafka deletes
   * offsets with their topic, so a committed offset indicates a partition that exists but that
   * Whence has not discovered yet.
   */
  private boolean mayExist(ResetStart start, WhenceException failure) {
    return ExcludedTopic.isCauseOf(failure)
        || (reads.source().isFollower() && start.stored() != null);
  }

  /**
   * Applies when offsets are copied from a group in another source. Returns an error if that group
   * has an offset for the partition, but the other source is configured to exclude the topic.
   */
  private Optional<WhenceException> excludedAtOrigin(TopicPartition partition) {
    return request.target() instanceof ResetTarget.OfSourceGroup other
            && other.group().offset(partition).isPresent()
        ? ExcludedTopic.find(other.source(), other.original(partition).topic())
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

  private PlannedReset planned(ResetStart start, PartitionAccess partition) {
    LogView log = partition.view();
    LogBounds bounds = log.bounds();
    TargetOffset target = targets.find(start, log);
    List<String> warnings = new ArrayList<>(target.warnings());
    startWarning(start, bounds).ifPresent(warnings::add);
    if (target.kind() == TargetOffset.Kind.NONE) {
      return excludedAtOrigin(start.partition())
          .map(error -> PlannedReset.failed(start, error))
          .orElseGet(() -> PlannedReset.skip(start, bounds, target.reason(), warnings));
    }
    compactionWarning(partition.compactionCheckAgeMs()).ifPresent(warnings::add);
    return withEffect(start, log, target, warnings);
  }

  private static Optional<String> compactionWarning(long checkAgeMs) {
    if (checkAgeMs == PartitionLogs.NO_AGE) {
      return Optional.empty();
    }
    String since =
        checkAgeMs == PartitionLogs.UNCHECKED
            ? "at any time"
            : "in the last " + (checkAgeMs / 1000 + 1) + " s";
    return Optional.of(
        "records that compaction removed " + since + " may still be shown and counted");
  }

  private PlannedReset withEffect(
      ResetStart start, LogView log, TargetOffset target, List<String> warnings) {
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
      warnings.add("the effect of this move is unknown: " + e.getMessage());
    }
    futureWarning(record).ifPresent(warnings::add);

    if (request.movesStreamsTopic(start.partition().topic())
        && outcome(target, start) != PlanOutcome.UNCHANGED) {
      warnings.add("moving a Kafka Streams internal topic can corrupt the application's state");
    }
    return new PlannedReset(
        start,
        outcome(target, start),
        log.bounds(),
        new PlannedOffset(target.offset(), record),
        effect,
        target.reason(),
        warnings,
        null);
  }

  private static PlanOutcome outcome(TargetOffset target, ResetStart start) {
    // If the offset does not change, the client need not accept it, even as a fallback offset.
    if (start.committed().filter(found -> found.nextOffset() == target.offset()).isPresent()) {
      return PlanOutcome.UNCHANGED;
    }
    return target.kind() == TargetOffset.Kind.FALLBACK ? PlanOutcome.FALLBACK : PlanOutcome.MOVE;
  }

  private static Optional<String> startWarning(ResetStart start, LogBounds bounds) {
    CommittedOffset stored = start.stored();
    if (stored == null) {
      return Optional.empty();
    }
    String offset = "the committed offset " + stored.nextOffset();
    if (start.isStale()) {
      return Optional.of(offset + " predates the recreation of the topic and is ignored");
    }
    if (stored.nextOffset() < bounds.logStartOffset()) {
      return Optional.of(
          offset
              + " is below the log start, "
              + bounds.logStartOffset()
              + ": deleted records are not counted");
    }
    return stored.nextOffset() > bounds.endOffset()
        ? Optional.of(offset + " is beyond the log end, " + bounds.endOffset())
        : Optional.empty();
  }

  private Optional<String> futureWarning(@Nullable RecordStamp record) {
    return record == null || record.timestampMs() <= nowMs
        ? Optional.empty()
        : Optional.of(
            "the record at "
                + record.offset()
                + " has a timestamp from the future, "
                + Instant.ofEpochMilli(record.timestampMs()));
  }
}
