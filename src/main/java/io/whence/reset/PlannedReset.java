package io.whence.reset;

import io.whence.model.LogBounds;
import io.whence.model.RecordStamp;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The planned offset reset of one partition. Its offset, effect and bounds come from one log
 * snapshot, which was taken after the committed offset was read. Immutable.
 *
 * @param start the partition, with its topic ID and committed offset at planning time
 * @param bounds the log start and end offsets; null if the log was not read
 * @param target the offset to commit; null for {@code SKIP} and {@code FAILED}
 * @param effect how many records the reset skips or replays; null if no offset is planned or the
 *     group had no committed offset
 * @param reason a human-readable explanation
 * @param warnings messages that the user should review before applying the plan
 * @param error the planning error; null unless the outcome is {@code FAILED}
 */
public record PlannedReset(
    PreResetState start,
    PlanOutcome outcome,
    @Nullable LogBounds bounds,
    @Nullable PlannedOffset target,
    @Nullable ResetEffect effect,
    String reason,
    List<String> warnings,
    @Nullable WhenceException error) {

  public PlannedReset {
    boolean hasNoTarget = outcome == PlanOutcome.SKIP || outcome == PlanOutcome.FAILED;
    if (hasNoTarget != (target == null) || (outcome == PlanOutcome.FAILED) != (error != null)) {
      throw new IllegalArgumentException(
          outcome + " with planned offset " + target + " and error " + error);
    }
    warnings = List.copyOf(warnings);
  }

  static PlannedReset skip(
      PreResetState start, @Nullable LogBounds bounds, String reason, List<String> warnings) {
    return new PlannedReset(start, PlanOutcome.SKIP, bounds, null, null, reason, warnings, null);
  }

  static PlannedReset failed(PreResetState start, WhenceException error) {
    return new PlannedReset(
        start, PlanOutcome.FAILED, null, null, null, error.getMessage(), List.of(), error);
  }

  PlannedReset withWarnings(List<String> added) {
    List<String> all = Stream.concat(warnings.stream(), added.stream()).toList();
    return new PlannedReset(start, outcome, bounds, target, effect, reason, all, error);
  }

  public TopicPartition partition() {
    return start.partition();
  }

  /** Returns the committed offset, unless it predates the recreation of the topic. */
  public OptionalLong offsetBefore() {
    return start.committed().stream().mapToLong(committed -> committed.nextOffset()).findFirst();
  }

  /**
   * Returns the timestamp of the record at the planned offset minus the timestamp of the group's
   * next unread record. Returns empty if either record is missing or has no timestamp.
   */
  public OptionalLong timeDistanceMs() {
    RecordStamp from = effect == null ? null : effect.nextUnread();
    RecordStamp to = target == null ? null : target.record();
    return from != null && to != null && from.hasTimestamp() && to.hasTimestamp()
        ? OptionalLong.of(to.timestampMs() - from.timestampMs())
        : OptionalLong.empty();
  }
}
