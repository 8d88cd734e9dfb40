package io.whence.service.group;

import io.smallrye.mutiny.Uni;
import io.whence.commit.Group;
import io.whence.lookup.PartitionLookups;
import io.whence.model.IsolationLevel;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.remote.ScanLimits;
import io.whence.reset.PlanOutcome;
import io.whence.reset.PlannedReset;
import io.whence.reset.ResetPlan;
import io.whence.reset.ResetPlanner;
import io.whence.reset.ResetPlans;
import io.whence.reset.ResetRequest;
import io.whence.reset.ResetTarget;
import io.whence.reset.SharedPlans;
import io.whence.service.call.CallErrors;
import io.whence.service.call.CallScope;
import io.whence.service.request.EventTimeFields;
import io.whence.service.request.FieldPath;
import io.whence.service.request.PartitionBudget;
import io.whence.service.request.PartitionGuard;
import io.whence.service.request.Protos;
import io.whence.service.request.ScanProtos;
import io.whence.service.request.TimePoints;
import io.whence.service.routing.PeerReplicas;
import io.whence.source.LogSource;
import io.whence.source.MetadataCheck;
import io.whence.v1.PlanResetRequest;
import io.whence.v1.PlanResetResponse;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Handles PlanReset, which computes and stores the new offsets for a consumer group without
 * committing them. The handler reads the committed offsets before it reads the logs, so that a
 * valid committed offset cannot appear to be beyond the log end. Thread-safe.
 */
public final class PlanResetHandler {
  private final ResetPlanner planner;
  private final ResetPlans plans;

  public PlanResetHandler(ResetPlanner planner, ResetPlans plans) {
    this.planner = planner;
    this.plans = plans;
  }

  public Uni<PlanResetResponse> handle(PlanResetRequest request, CallScope scope) {
    GroupChecks.requireGroup(request.getGroup(), FieldPath.of("group"));
    ResetPartitions.check(request, scope.limits());
    IsolationLevel isolation =
        Protos.isolation(request.getIsolationLevel(), request.getIsolationLevelValue());
    ScanLimits limits = ScanProtos.exactLimits(request.getScan());
    TimePoints times = new TimePoints(scope.serverTimeMs(), request.getAllowUnusualTime());
    return ResetTargets.of(request, times, scope)
        .chain(
            target -> {
              LogSource source = scope.source(request.getSource());
              return ResetTargets.fetchGroup(source, request.getGroup(), scope)
                  .call(group -> checkGroupType(request, group, source, scope))
                  .call(group -> refreshTopicMetadata(request, target, group, source, scope))
                  .map(
                      group ->
                          new ResetRequest(
                              group,
                              ResetPartitions.of(request, target, group, source, scope.limits()),
                              ResetPartitions.areExplicit(request, target),
                              target,
                              isolation))
                  .chain(reset -> authorizeAndPlan(reset, request, source, limits, scope));
            });
  }

  /** Rejects a group of another type, which would otherwise be reported as missing. */
  private static Uni<?> checkGroupType(
      PlanResetRequest request, Group group, LogSource source, CallScope scope) {
    if (!group.isEmpty() || request.getTopicsCount() > 0) {
      return Uni.createFrom().voidItem();
    }
    return scope
        .groupOffsets(source)
        .describe(List.of(group.name()), scope.brokerWait())
        .map(described -> ResetRisks.membershipWarnings(group, described));
  }

  /** Refreshes the topic metadata, so that the plan covers the partitions that currently exist. */
  private static Uni<Void> refreshTopicMetadata(
      PlanResetRequest request,
      ResetTarget target,
      Group group,
      LogSource source,
      CallScope scope) {
    List<String> topics = ResetPartitions.topics(request, target, group);
    Uni<Void> metadataRefresh =
        PartitionLookups.checkTopics(source, MetadataCheck.CURRENT, topics, scope.brokerWait());
    if (!(target instanceof ResetTarget.OfSourceGroup sourceGroup)) {
      return metadataRefresh;
    }
    List<String> originalTopicNames =
        topics.stream()
            .map(topic -> sourceGroup.originalTopics().getOrDefault(topic, topic))
            .toList();
    return metadataRefresh.chain(
        () ->
            PartitionLookups.checkTopics(
                sourceGroup.source(),
                MetadataCheck.CURRENT,
                originalTopicNames,
                scope.brokerWait()));
  }

  private Uni<PlanResetResponse> authorizeAndPlan(
      ResetRequest reset,
      PlanResetRequest request,
      LogSource source,
      ScanLimits limits,
      CallScope scope) {
    PlanAccess.authorizePlan(reset, source.name(), scope.access());
    PartitionBudget.forResults(scope).add(reset.partitions().size(), FieldPath.of("topics"));
    return ResetRisks.check(reset, source, scope)
        .chain(
            groupWarnings ->
                plan(reset, request, source, limits, scope)
                    .map(plan -> plan.toBuilder().mergeFrom(groupWarnings).build()));
  }

  /**
   * Computes the plan and stores it, so that any node of the Whence cluster can apply it. If
   * another node serves a partition, that node pins (retains) one log snapshot for all of the
   * plan's lookups.
   */
  private Uni<PlanResetResponse> plan(
      ResetRequest reset,
      PlanResetRequest request,
      LogSource source,
      ScanLimits limits,
      CallScope scope) {
    Set<String> wholeTopics = ResetPartitions.wholeTopics(request);
    if (request.getNoIndex()) {
      reset.partitions().forEach(each -> source.indexing().recordQuery(each.topic(), false));
    }
    return (request.getNoIndex() ? planner.withoutIndexRequests() : planner)
        .plan(
            reset,
            source,
            limits,
            scope.brokerWait(),
            (partition, exception) -> reportInternalError(scope, partition, exception),
            PeerReplicas.pinned(scope.peers()))
        .invoke(planned -> reportMetrics(planned, scope))
        .map(planned -> plans.store(source.name(), reset.group().name(), planned, wholeTopics))
        .call(
            new SharedPlans(plans, scope.groupOffsets(source).sharedState(), scope.brokerWait())
                ::publish)
        .map(plan -> response(plan, reset.target(), source, scope));
  }

  private static WhenceException reportInternalError(
      CallScope scope, TopicPartition partition, RuntimeException exception) {
    // Called only to log and count the exception.
    var unused = PartitionGuard.error(scope, partition.topic(), partition.partition(), exception);
    return CallErrors.internal();
  }

  private static void reportMetrics(List<PlannedReset> planned, CallScope scope) {
    Map<PlanOutcome, Long> outcomeCounts = new EnumMap<>(PlanOutcome.class);
    planned.forEach(reset -> outcomeCounts.merge(reset.outcome(), 1L, Long::sum));
    scope.listener().onPartitions(scope.rpc(), planned.size());
    outcomeCounts.forEach(
        (outcome, count) ->
            scope
                .listener()
                .onResults(scope.rpc(), "none", outcome.name().toLowerCase(Locale.ROOT), count));
  }

  private static PlanResetResponse response(
      ResetPlan plan, ResetTarget target, LogSource source, CallScope scope) {
    PlanResetResponse.Builder response =
        PlanResetResponse.newBuilder()
            .setSource(plan.source())
            .setGroup(plan.group())
            .setPlanId(plan.id())
            .setExpiresAtMs(plan.expiresAtMs())
            .setReady(plan.isReady())
            .setServerTimeMs(scope.serverTimeMs());
    if (target instanceof ResetTarget.AtOrAfter time) {
      response.setTargetTimestampMs(time.targetTimestampMs());
    }
    plan.partitions().forEach(reset -> response.addPartitions(PlanProtos.planned(reset)));
    response.putAllEventTimes(
        EventTimeFields.of(
            source, response.getPartitionsList().stream().map(row -> row.getTopic())));
    return response.build();
  }
}
