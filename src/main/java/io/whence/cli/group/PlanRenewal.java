package io.whence.cli.group;

import com.google.protobuf.Any;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import io.grpc.protobuf.StatusProto;
import io.whence.cli.options.Client;
import io.whence.cli.output.CallFailedException;
import io.whence.cli.output.Failure;
import io.whence.cli.output.TopicWords;
import io.whence.v1.ApplyResetResponse;
import io.whence.v1.PlanResetRequest;
import io.whence.v1.PlanResetResponse;
import java.util.List;
import java.util.function.Function;

/**
 * Applies a reset plan that the user confirmed. Requests a new plan if the server no longer has the
 * original, or if the group was still running. Not thread-safe.
 *
 * @param request the request that produced {@code plan}
 */
record PlanRenewal(Client client, PlanResetRequest request, PlanResetResponse plan) {
  /**
   * Applies the plan, and plans again if the server has evicted it. The server keeps a limited
   * number of plans, so a reset of many groups can evict its own earlier plans. The new plan is
   * applied only if it has the same changes.
   */
  ApplyResetResponse applyOrRenew(Function<PlanResetResponse, ApplyResetResponse> apply) {
    try {
      return apply.apply(plan);
    } catch (CallFailedException e) {
      if (!Failure.of(e).reason().equals("UNKNOWN_PLAN")) {
        throw e;
      }
      PlanResetResponse renewed = renew();
      if (!changes(renewed).equals(changes(plan))) {
        throw e;
      }
      return apply.apply(renewed);
    }
  }

  /**
   * Plans again and applies the new plan, waiting whenever the group turns out to have members.
   * After the deadline it makes one last attempt, so that the server's error lists the members.
   */
  ApplyResetResponse applyWhenStopped(
      GroupStopWait wait, Function<PlanResetResponse, ApplyResetResponse> apply) {
    while (true) {
      PlanResetResponse renewed = renew();
      if (renewed.getMembersCount() == 0 || wait.isExpired()) {
        try {
          return apply.apply(renewed);
        } catch (CallFailedException e) {
          if (renewed.getMembersCount() > 0 && isPlanOutdated(e)) {
            throw groupActive(e.server(), renewed);
          }
          if (!isGroupActive(e) || wait.isExpired()) {
            throw e;
          }
        }
      }
      wait.await(plan.getGroup());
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
   * PLAN_OUTDATED instead of GROUP_ACTIVE, because the server compares offsets before the broker
   * checks for members.
   */
  private static boolean isPlanOutdated(CallFailedException e) {
    Failure failure = Failure.of(e);
    return failure.reason().equals("PLAN_OUTDATED")
        && !failure.metadata().containsKey("applied_count");
  }

  private static CallFailedException groupActive(String server, PlanResetResponse running) {
    ErrorInfo info =
        ErrorInfo.newBuilder()
            .setReason("GROUP_ACTIVE")
            .putMetadata("group", running.getGroup())
            .build();
    Status status =
        Status.newBuilder()
            .setCode(Code.FAILED_PRECONDITION_VALUE)
            .setMessage(
                "group '%s' still has %s and keeps committing; nothing was changed. Stop its consumers, or increase --wait"
                    .formatted(
                        running.getGroup(), TopicWords.count(running.getMembersCount(), "member")))
            .addDetails(Any.pack(info))
            .build();
    return new CallFailedException(server, StatusProto.toStatusRuntimeException(status));
  }

  /**
   * Requests a new plan. A relative target time is replaced by the confirmed plan's absolute
   * timestamp, so that the time spent waiting does not move the target forward.
   */
  private PlanResetResponse renew() {
    PlanResetRequest.Builder next = request.toBuilder();
    if (request.getTarget().hasAtOrAfter() && plan.hasTargetTimestampMs()) {
      next.setAllowUnusualTime(true)
          .getTargetBuilder()
          .getAtOrAfterBuilder()
          .clear()
          .setEpochMs(plan.getTargetTimestampMs());
    }
    return client.groups(groups -> groups.planReset(next.build()));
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
