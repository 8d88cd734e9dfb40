package io.whence.service.group;

import io.smallrye.mutiny.Uni;
import io.whence.commit.DescribedGroups;
import io.whence.commit.Group;
import io.whence.commit.GroupKind;
import io.whence.commit.GroupOffsets;
import io.whence.commit.Membership;
import io.whence.model.WhenceException;
import io.whence.service.call.CallScope;
import io.whence.source.LogSource;
import io.whence.v1.PlanResetResponse;
import java.util.List;

/** Checks the group of a reset plan for active members, early expiry and a misspelled name. */
final class ResetRisks {
  private ResetRisks() {}

  /**
   * Emits a response with only the group-level findings, to merge into the plan. Rejects share
   * groups.
   */
  static Uni<PlanResetResponse> check(Group group, LogSource source, CallScope scope) {
    GroupOffsets offsets = scope.groupOffsets(source);
    return offsets
        .describe(List.of(group.name()), scope.brokerWait())
        .map(
            described ->
                findings(group, described).addAllWarnings(offsets.commitWarnings()).build());
  }

  static PlanResetResponse.Builder findings(Group group, DescribedGroups described) {
    PlanResetResponse.Builder plan = PlanResetResponse.newBuilder();
    Membership membership;
    try {
      membership = described.membership(group.name()).orElseGet(() -> stored(group));
    } catch (WhenceException e) {
      return plan.addWarnings("could not check the group's members and state: " + e.getMessage());
    }
    membership.rejectShareGroup(group.name());
    if (!membership.members().isEmpty()) {
      plan.addAllMembers(MembershipProtos.members(membership))
          .addWarnings(
              "the group has active members; stop them before applying the plan: "
                  + Membership.summary(membership.members()));
    } else if (membership.state() == Membership.State.DEAD && group.isEmpty()) {
      plan.setCreatesGroup(true).addWarnings("the group does not exist; this reset creates it");
    } else if (membership.kind() == GroupKind.CLASSIC) {
      plan.setMayExpireEarly(true)
          .addWarnings(
              "start the consumers soon: offsets expire offsets.retention.minutes (7 days by"
                  + " default) after the last member left, and a reset does not restart that timer");
    }
    return plan;
  }

  /** Without a coordinator, a group has no members and exists only through its offsets. */
  private static Membership stored(Group group) {
    return group.isEmpty()
        ? Membership.ABSENT
        : new Membership(group.state().kind(), Membership.State.EMPTY, List.of());
  }
}
