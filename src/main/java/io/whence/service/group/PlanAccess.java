package io.whence.service.group;

import io.whence.auth.Permission;
import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.reset.ResetPlan;
import io.whence.reset.ResetRequest;
import io.whence.reset.ResetTarget;
import io.whence.service.access.CallAccess;
import java.util.List;
import java.util.Set;

/**
 * Authorizes creating and applying offset reset plans. A plan is applied atomically, so the whole
 * plan is rejected if the caller is denied access to any of its topics.
 */
final class PlanAccess {
  private PlanAccess() {}

  static void authorizePlan(ResetRequest reset, String source, CallAccess access) {
    List<String> topics =
        reset.partitions().stream().map(TopicPartition::topic).distinct().toList();
    access.requireGroupAndTopics(source, reset.group().name(), topics.stream());
    if (!reset.explicitPartitions()) {
      access.requireNoHiddenOffsets(source, reset.group().name());
      if (reset.target() instanceof ResetTarget.OfGroup copyFrom) {
        access.requireNoHiddenOffsets(source, copyFrom.group().name());
      }
    }
    // When offsets are copied from a group in another source (such as another Kafka cluster), the
    // caller must be allowed to see all of that group's topics. Otherwise a hidden topic would be
    // skipped as if the group had no offsets for it.
    if (reset.target() instanceof ResetTarget.OfSourceGroup copyFrom
        && (!reset.explicitPartitions()
            || !Set.copyOf(copyFrom.group().topics()).containsAll(topics))) {
      access.requireNoHiddenOffsets(copyFrom.source().name(), copyFrom.group().name());
    }
  }

  /**
   * Requires the reset permission. The error omits the plan's group and topics, so that an
   * unauthorized caller who knows the plan ID cannot learn their names.
   */
  static void authorizeApply(ResetPlan plan, CallAccess access) {
    try {
      access.requireGroupAndTopics(
          plan.source(),
          plan.group(),
          plan.partitions().stream().map(reset -> reset.partition().topic()));
    } catch (WhenceException e) {
      throw WhenceException.of(
          ErrorReason.ACCESS_DENIED,
          "applying a plan requires the 'reset' permission on its group and topics",
          "permission",
          Permission.RESET.label());
    }
  }
}
