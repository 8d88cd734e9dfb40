package io.whence.service.group;

import io.smallrye.mutiny.Uni;
import io.whence.commit.GroupOffsets;
import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.reset.AppliedReset;
import io.whence.reset.FallbackChoice;
import io.whence.reset.FallbackDecision;
import io.whence.reset.PlannedReset;
import io.whence.reset.ResetApplier;
import io.whence.reset.ResetPlan;
import io.whence.reset.ResetPlans;
import io.whence.reset.SharedPlans;
import io.whence.service.call.CallLimits;
import io.whence.service.call.CallScope;
import io.whence.service.request.BadRequests;
import io.whence.service.request.FieldPath;
import io.whence.service.request.PartitionBudget;
import io.whence.source.LogSource;
import io.whence.v1.ApplyResetRequest;
import io.whence.v1.ApplyResetResponse;
import io.whence.v1.TopicPartitions;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Handles the ApplyReset RPC, which commits the offsets of a plan created by PlanReset. A
 * <i>fallback</i> is the offset that the plan proposes for a partition in which the reset target
 * has no match. A fallback is committed only if the request accepts it. Thread-safe.
 */
public final class ApplyResetHandler {
  private final ResetPlans plans;
  private final ResetApplier applier;

  public ApplyResetHandler(ResetPlans plans) {
    this.plans = plans;
    this.applier = new ResetApplier(plans);
  }

  public Uni<ApplyResetResponse> apply(ApplyResetRequest request, CallScope scope) {
    validate(request, scope.limits());
    FallbackChoice choice = parseFallbackChoice(request);
    LogSource source = scope.source(request.getSource());
    GroupOffsets offsets = scope.groupOffsets(source);
    SharedPlans sharedPlans = new SharedPlans(plans, offsets.sharedState(), scope.brokerWait());
    String writer = request.getWriter().isEmpty() ? scope.caller().name() : request.getWriter();
    return sharedPlans
        .find(request.getPlanId())
        .chain(
            storedPlan -> {
              ResetPlan plan = storedPlan.plan();
              authorize(plan, source, scope);
              FallbackDecision decision =
                  new FallbackDecision(
                      choice, partitionsWithAcceptedFallback(request, plan, scope.limits()));
              scope.listener().onPartitions(scope.rpc(), plan.partitions().size());
              Uni<List<AppliedReset>> result =
                  storedPlan.applied().isPresent()
                      ? Uni.createFrom().item(storedPlan.applied().get())
                      : Uni.createFrom()
                          .completionStage(
                              applier.apply(
                                  plan.id(), decision, writer, offsets, scope.cancellation()))
                          .call(appliedResets -> sharedPlans.publishResult(plan, appliedResets));
              return result.map(
                  appliedResets -> response(plan, appliedResets, offsets.commitWarnings()));
            });
  }

  private static void validate(ApplyResetRequest request, CallLimits limits) {
    if (request.getPlanId().isEmpty()) {
      throw BadRequests.missing(
          FieldPath.of("plan_id"), "specify the plan_id returned by PlanReset");
    }
    GroupChecks.requireWriter(request.getWriter());
    PartitionBudget budget = new PartitionBudget(limits.partitions(), "partitions");
    for (int i = 0; i < request.getAcceptedFallbacksCount(); i++) {
      GroupChecks.requireTopic(
          request.getAcceptedFallbacks(i), FieldPath.of("accepted_fallbacks", i), budget);
    }
  }

  private static FallbackChoice parseFallbackChoice(ApplyResetRequest request) {
    return switch (request.getFallbacks()) {
      case FALLBACK_CHOICE_UNSPECIFIED -> FallbackChoice.REFUSE;
      case FALLBACK_CHOICE_ACCEPT -> FallbackChoice.ACCEPT;
      case FALLBACK_CHOICE_LEAVE_OUT -> FallbackChoice.LEAVE_OUT;
      case UNRECOGNIZED ->
          throw BadRequests.invalid(
              FieldPath.of("fallbacks"),
              request.getFallbacksValue(),
              request.getFallbacksValue() + " is not a valid FallbackChoice");
    };
  }

  private static void authorize(ResetPlan plan, LogSource source, CallScope scope) {
    PlanAccess.authorizeApply(plan, scope.access());
    if (!plan.source().equals(source.name())) {
      throw WhenceException.of(
          ErrorReason.UNKNOWN_PLAN,
          "plan_id: the plan belongs to source '"
              + plan.source()
              + "', not '"
              + source.name()
              + "'",
          "plan_id",
          plan.id());
    }
  }

  /**
   * Returns the partitions whose fallback offsets the request accepts. Throws if the request names
   * a topic or partition that is not in the plan.
   */
  private static Set<TopicPartition> partitionsWithAcceptedFallback(
      ApplyResetRequest request, ResetPlan plan, CallLimits limits) {
    Map<String, Set<TopicPartition>> plannedByTopic = new HashMap<>();
    for (PlannedReset reset : plan.partitions()) {
      TopicPartition partition = reset.partition();
      plannedByTopic.computeIfAbsent(partition.topic(), topic -> new HashSet<>()).add(partition);
    }
    PartitionBudget budget = new PartitionBudget(limits.partitions(), "partitions");
    Set<TopicPartition> acceptedPartitions = new HashSet<>();
    for (int i = 0; i < request.getAcceptedFallbacksCount(); i++) {
      TopicPartitions requestedTopic = request.getAcceptedFallbacks(i);
      Set<TopicPartition> plannedInTopic =
          plannedByTopic.getOrDefault(requestedTopic.getTopic(), Set.of());
      if (plannedInTopic.isEmpty()) {
        throw notInPlanError(
            i, "topic '" + BadRequests.truncateForDisplay(requestedTopic.getTopic()) + "'");
      }
      if (requestedTopic.getPartitionsCount() == 0) {
        budget.add(plannedInTopic.size(), FieldPath.of("accepted_fallbacks", i));
        acceptedPartitions.addAll(plannedInTopic);
      }
      for (int partitionNumber : requestedTopic.getPartitionsList()) {
        TopicPartition partition = new TopicPartition(requestedTopic.getTopic(), partitionNumber);
        if (!plannedInTopic.contains(partition)) {
          throw notInPlanError(
              i, "partition " + partitionNumber + " of topic '" + requestedTopic.getTopic() + "'");
        }
        acceptedPartitions.add(partition);
      }
    }
    return acceptedPartitions;
  }

  private static WhenceException notInPlanError(int index, String description) {
    return BadRequests.invalid(
        FieldPath.of("accepted_fallbacks", index), description, "the plan has no " + description);
  }

  private static ApplyResetResponse response(
      ResetPlan plan, List<AppliedReset> appliedResets, List<String> warnings) {
    ApplyResetResponse.Builder response =
        ApplyResetResponse.newBuilder().setSource(plan.source()).setGroup(plan.group());
    appliedResets.forEach(reset -> response.addPartitions(PlanProtos.applied(reset)));
    return response.addAllWarnings(warnings).build();
  }
}
