package io.whence.reset;

import io.whence.commit.CommitResult;
import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Creates the errors for offset reset plans that cannot be applied. */
final class PlanRejections {
  private PlanRejections() {}

  static WhenceException incomplete(ResetPlan plan, PlannedReset failed) {
    return rejection(
        ErrorReason.PLAN_INCOMPLETE,
        plan,
        failed.partition(),
        failed.partition() + " could not be planned: " + failed.reason() + "; create a new plan");
  }

  static WhenceException fallbackNotAccepted(ResetPlan plan, List<PlannedReset> fallbacks) {
    PlannedReset first = fallbacks.get(0);
    String others = fallbacks.size() == 1 ? "" : " and " + (fallbacks.size() - 1) + " more";
    return rejection(
        ErrorReason.FALLBACK_NOT_ACCEPTED,
        plan,
        first.partition(),
        "fallbacks: accept or skip the fallback offset of "
            + first.partition()
            + " ("
            + first.reason()
            + ")"
            + others);
  }

  /**
   * Converts a commit failure into a {@code PLAN_OUTDATED} error that describes what changed since
   * planning. Unrelated failures are returned unchanged.
   */
  static WhenceException outdated(
      PlanState state, PlannedReset planned, CommitResult result, WhenceException failure) {
    return switch (failure.reason()) {
      case CONFLICT, FENCED, REGRESSION ->
          outdated(
              state,
              planned,
              describeCommitChange(planned.offsetBefore(), result.offsetBefore())
                  + ", so the group is running or another client changed its offsets");
      case STALE_TOPIC, UNKNOWN_TOPIC, UNKNOWN_PARTITION ->
          outdated(state, planned, "the topic was deleted or recreated");
      case OFFSET_OUT_OF_RANGE ->
          outdated(
              state,
              planned,
              "the planned offset "
                  + Objects.requireNonNull(planned.target()).offset()
                  + " is no longer within the log");
      case PARTITION_COUNT_CHANGED -> withMessageSuffix(failure, " as planned" + remedy(state));
      default -> failure;
    };
  }

  /**
   * Creates the error for a reset that changed only some partitions. This can happen when the
   * offsets are committed without a transaction.
   */
  static WhenceException partiallyApplied(
      long appliedCount, PlannedReset failed, WhenceException failure) {
    return withMessageSuffix(
        withMetadata(failure, "applied_count", appliedCount),
        "; the reset failed at "
            + failed.partition()
            + " after it changed "
            + appliedCount
            + " other offsets without a transaction; check the committed offsets and create a new plan");
  }

  private static WhenceException withMetadata(WhenceException failure, String key, Object value) {
    return WhenceException.of(
        failure.reason(),
        String.valueOf(failure.getMessage()),
        Stream.concat(metadataPairs(failure), Stream.of(key, value)).toArray());
  }

  private static Stream<Object> metadataPairs(WhenceException failure) {
    return failure.metadata().entrySet().stream()
        .flatMap(pair -> Stream.of(pair.getKey(), pair.getValue()));
  }

  private static WhenceException withMessageSuffix(WhenceException failure, String text) {
    return WhenceException.of(
        failure.reason(), failure.getMessage() + text, metadataPairs(failure).toArray());
  }

  private static String remedy(PlanState state) {
    return state.isMaybeApplied()
        ? "; an earlier attempt to apply this plan may have succeeded; check the committed offsets and create a new plan"
        : "; nothing was changed, create a new plan";
  }

  private static String describeCommitChange(OptionalLong before, OptionalLong current) {
    return before.equals(current)
        ? describeOffset(current) + " was committed again"
        : describeOffset(before) + " was committed, and now it is " + describeOffset(current);
  }

  private static String describeOffset(OptionalLong offset) {
    return offset.isPresent() ? "offset " + offset.getAsLong() : "nothing";
  }

  private static WhenceException outdated(PlanState state, PlannedReset planned, String change) {
    return rejection(
        ErrorReason.PLAN_OUTDATED,
        state.plan(),
        planned.partition(),
        planned.partition() + " changed since the plan was created: " + change + remedy(state));
  }

  private static WhenceException rejection(
      ErrorReason reason, ResetPlan plan, TopicPartition partition, String message) {
    return WhenceException.of(
        reason,
        message,
        "plan_id",
        plan.id(),
        "topic",
        partition.topic(),
        "partition",
        partition.partition());
  }
}
