package io.whence.client;

import io.whence.v1.PlanOutcome;
import io.whence.v1.PlanResetResponse;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * A reset that has not been applied.
 *
 * @param members the group's running members, which must stop first
 */
public record ResetPlan(
    String id,
    String source,
    String group,
    Instant expires,
    int members,
    Map<PartitionId, Planned> partitions,
    List<String> warnings) {
  /**
   * The plan for one partition.
   *
   * @param fallback whether the partition has no record at or after the time, so that {@code after}
   *     is only the nearest position
   */
  public record Planned(
      OptionalLong before,
      OptionalLong after,
      boolean fallback,
      String reason,
      List<String> warnings) {}

  static ResetPlan of(PlanResetResponse plan) {
    Map<PartitionId, Planned> partitions = new LinkedHashMap<>();
    for (var each : plan.getPartitionsList()) {
      var id = new PartitionId(each.getTopic(), each.getPartition());
      Fields.check(id, each.hasError(), each.getError());
      partitions.put(
          id,
          new Planned(
              Fields.number(each.hasOffsetBefore(), each.getOffsetBefore()),
              Fields.number(each.hasPlannedOffset(), each.getPlannedOffset()),
              each.getOutcome() == PlanOutcome.PLAN_OUTCOME_FALLBACK,
              each.getReason(),
              each.getWarningsList()));
    }
    return new ResetPlan(
        plan.getPlanId(),
        plan.getSource(),
        plan.getGroup(),
        Instant.ofEpochMilli(plan.getExpiresAtMs()),
        plan.getMembersCount(),
        Collections.unmodifiableMap(partitions),
        plan.getWarningsList());
  }
}
