package io.whence.service.group;

import io.whence.auth.Permission;
import io.whence.commit.reset.ResetPlan;
import io.whence.commit.reset.ResetRequest;
import io.whence.commit.reset.ResetTarget;
import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.service.access.CallAccess;
import java.util.List;
import java.util.Set;

/** Authorizes reset plans. A plan is atomic, so one denied topic rejects all of it. */
final class PlanAccess {
  private PlanAccess() {}

  static void authorizePlan(ResetRequest reset, String source, CallAccess access) {
    List<String> topics =
        reset.partitions().stream().map(TopicPartition::topic).distinct().toList();
    access.requireOffsets(source, reset.group().name(), topics.stream());
    if (!reset.explicitPartitions()) {
      access.requireNoHiddenOffsets(source, reset.group().name());
      if (reset.target() instanceof ResetTarget.OfGroup origin) {
        access.requireNoHiddenOffsets(source, origin.group().name());
      }
    }
    // When copying from another source, fail the plan if the caller may not see one of the group's
    // topics there. Otherwise that topic would be skipped as if the group had no offsets for it.
    if (reset.target() instanceof ResetTarget.OfSourceGroup origin
        && (!reset.explicitPartitions()
            || !Set.copyOf(origin.group().topics()).containsAll(topics))) {
      access.requireNoHiddenOffsets(origin.source().name(), origin.group().name());
    }
  }

  /**
   * Requires the reset permission. The error omits the plan's group and topics, so that a plan ID
   * does not reveal them.
   */
  static void authorizeApply(ResetPlan plan, CallAccess access) {
    try {
      access.requireOffsets(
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
