package io.whence.cli.group;

import com.google.protobuf.Any;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import io.grpc.protobuf.StatusProto;
import io.whence.cli.options.Client;
import io.whence.cli.output.CallFailedException;
import io.whence.cli.output.Failure;
import io.whence.cli.output.Plurals;
import io.whence.v1.ApplyResetResponse;
import io.whence.v1.PlanResetRequest;
import io.whence.v1.PlanResetResponse;
import java.util.List;
import java.util.function.Function;

/**
 * Applies an offset reset plan (a set of offset changes stored on the server) that the user has
 * confirmed. Renews the plan, which means requesting a new one for the same target, if the server
 * no longer has the original or if the consumer group was still running when the original was
 * created. Not thread-safe.
 *
 * @param request the request that produced {@code plan}
 */
record PlanRenewer(Client client, PlanResetRequest request, PlanResetResponse plan) {
  /**
   * Applies the plan, and renews it if the server has evicted it. The server keeps a limited number
   * of plans, so a reset of many groups can evict its own earlier plans. The new plan is applied
   * only if it has the same changes.
   */
  ApplyResetResponse applyOrRenew(Function<PlanResetResponse, ApplyResetResponse> applier) {
    try {
      return applier.apply(plan);
    } catch (CallFailedException e) {
      if (!Failure.of(e).reason().equals("UNKNOWN_PLAN")) {
        throw e;
      }
      PlanResetResponse renewedPlan = renew();
      if (!changes(renewedPlan).equals(changes(plan))) {
        throw e;
      }
      return applier.apply(renewedPlan);
    }
  }

  /**
   * Waits until the group has no members, and then applies a renewed plan. If the group still has
   * members at the deadline, this method tries to apply the plan anyway, so that the user gets the
   * server's error, which lists the members.
   */
  ApplyResetResponse applyWhenStopped(
      GroupStopWaiter stopWaiter, Function<PlanResetResponse, ApplyResetResponse> applier) {
    while (true) {
      PlanResetResponse renewedPlan = renew();
      if (renewedPlan.getMembersCount() == 0 || stopWaiter.isExpired()) {
        try {
          return applier.apply(renewedPlan);
        } catch (CallFailedException e) {
          if (renewedPlan.getMembersCount() > 0 && isPlanOutdated(e)) {
            throw groupActiveError(e.server(), renewedPlan);
          }
          if (!isGroupActive(e) || stopWaiter.isExpired()) {
            throw e;
          }
        }
      }
      stopWaiter.await(plan.getGroup());
    }
  }

  /**
   * Returns whether a plan was rejected as a whole because the group has members. A partly applied
   * plan must not be retried, because --shift-by would then be applied twice.
   */
  static boolean isGroupActive(CallFailedException e) {
    Failure failure = Failure.of(e);
    return failure.reason().equals("GROUP_ACTIVE")
        && !failure.metadata().containsKey("applied_count");
  }

  /**
   * Returns whether the server rejected the whole plan as outdated. A running group can cause
   * PLAN_OUTDATED instead of GROUP_ACTIVE, because the server checks whether the committed offsets
   * have changed before the broker checks whether the group has members.
   */
  private static boolean isPlanOutdated(CallFailedException e) {
    Failure failure = Failure.of(e);
    return failure.reason().equals("PLAN_OUTDATED")
        && !failure.metadata().containsKey("applied_count");
  }

  private static CallFailedException groupActiveError(
      String server, PlanResetResponse activeGroupPlan) {
    ErrorInfo info =
        ErrorInfo.newBuilder()
            .setReason("GROUP_ACTIVE")
            .putMetadata("group", activeGroupPlan.getGroup())
            .build();
    Status status =
        Status.newBuilder()
            .setCode(Code.FAILED_PRECONDITION_VALUE)
            .setMessage(
                "group '%s' still has %s and keeps committing; nothing was changed. Stop its consumers, or increase --wait"
                    .formatted(
                        activeGroupPlan.getGroup(),
                        Plurals.count(activeGroupPlan.getMembersCount(), "member")))
            .addDetails(Any.pack(info))
            .build();
    return new CallFailedException(server, StatusProto.toStatusRuntimeException(status));
  }

  /**
   * Requests a new plan. A relative target time is replaced by the confirmed plan's absolute
   * timestamp, so that the time spent waiting does not move the target forward.
   */
  private PlanResetResponse renew() {
    PlanResetRequest.Builder newRequest = request.toBuilder();
    if (request.getTarget().hasAtOrAfter() && plan.hasTargetTimestampMs()) {
      newRequest
          .setAllowUnusualTime(true)
          .getTargetBuilder()
          .getAtOrAfterBuilder()
          .clear()
          .setEpochMs(plan.getTargetTimestampMs());
    }
    return client.groups(groups -> groups.planReset(newRequest.build()));
  }

  private static List<List<?>> changes(PlanResetResponse plan) {
    return plan.getPartitionsList().stream()
        .<List<?>>map(
            row ->
                List.of(
                    row.getTopic(),
                    row.getPartition(),
                    row.getOutcome(),
                    row.hasOffsetBefore(),
                    row.getOffsetBefore(),
                    row.getPlannedOffset()))
        .toList();
  }
}
