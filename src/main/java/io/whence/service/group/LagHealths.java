package io.whence.service.group;

import static io.whence.v1.LagHealth.LAG_HEALTH_AHEAD_OF_END;
import static io.whence.v1.LagHealth.LAG_HEALTH_BEHIND;
import static io.whence.v1.LagHealth.LAG_HEALTH_CATCHING_UP;
import static io.whence.v1.LagHealth.LAG_HEALTH_DATA_AT_RISK;
import static io.whence.v1.LagHealth.LAG_HEALTH_FAILED;
import static io.whence.v1.LagHealth.LAG_HEALTH_FALLING_BEHIND;
import static io.whence.v1.LagHealth.LAG_HEALTH_HEALTHY;
import static io.whence.v1.LagHealth.LAG_HEALTH_LOST_RECORDS;
import static io.whence.v1.LagHealth.LAG_HEALTH_MEASURING;
import static io.whence.v1.LagHealth.LAG_HEALTH_NO_COMMIT;
import static io.whence.v1.LagHealth.LAG_HEALTH_STALE_TOPIC;
import static io.whence.v1.LagHealth.LAG_HEALTH_STOPPED;
import static io.whence.v1.LagHealth.LAG_HEALTH_STUCK;
import static io.whence.v1.LagHealth.LAG_HEALTH_UNSPECIFIED;

import io.whence.lag.AllowedDelays;
import io.whence.lag.LagConditions;
import io.whence.lag.LagForecast;
import io.whence.model.TopicPartition;
import io.whence.v1.GroupKind;
import io.whence.v1.GroupLag;
import io.whence.v1.GroupState;
import io.whence.v1.LagHealth;
import io.whence.v1.LagSum;
import io.whence.v1.LagTrend;
import io.whence.v1.PartitionLag;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Derives the status that the CLI and the console show for a group and its partitions. */
final class LagHealths {

  /** A group takes these from its own trend, because a single partition's may be noise. */
  private static final Set<LagHealth> TRENDS =
      EnumSet.of(
          LAG_HEALTH_MEASURING,
          LAG_HEALTH_CATCHING_UP,
          LAG_HEALTH_BEHIND,
          LAG_HEALTH_FALLING_BEHIND);

  private final GroupLag.Builder group;
  private final Predicate<String> isCommitting;
  private final long nowMs;

  private LagHealths(GroupLag.Builder group, Predicate<String> isCommitting, long nowMs) {
    this.group = group;
    this.isCommitting = isCommitting;
    this.nowMs = nowMs;
  }

  /**
   * Sets the statuses. {@code isCommitting} selects the topics in which a recent commit was seen.
   */
  static void addTo(GroupLag.Builder group, Predicate<String> isCommitting, long nowMs) {
    var healths = new LagHealths(group, isCommitting, nowMs);
    LagHealth worst = LAG_HEALTH_UNSPECIFIED;
    LagSum sum = group.getSum();
    for (PartitionLag.Builder row : group.getPartitionsBuilderList()) {
      LagHealth health = row.getUnsubscribed() ? LAG_HEALTH_UNSPECIFIED : healths.of(row);
      row.setHealth(health);
      worst = worse(worst, TRENDS.contains(health) ? ofTrend(sum) : health);
    }
    if (sum.getTrend() == LagTrend.LAG_TREND_FALLING_BEHIND && worst != LAG_HEALTH_STOPPED) {
      worst = worse(worst, LAG_HEALTH_FALLING_BEHIND);
    }
    group.getSumBuilder().setHealth(worst);
  }

  /** Returns the partitions whose status can result from the age of one record. */
  static Set<TopicPartition> alarming(GroupLag.Builder group) {
    return group.getPartitionsOrBuilderList().stream()
        .filter(
            row ->
                row.getHealth() == LAG_HEALTH_STOPPED || row.getHealth() == LAG_HEALTH_DATA_AT_RISK)
        .map(row -> new TopicPartition(row.getTopic(), row.getPartition()))
        .collect(Collectors.toSet());
  }

  private static LagHealth worse(LagHealth a, LagHealth b) {
    return a.getNumber() > b.getNumber() ? a : b;
  }

  private LagHealth of(PartitionLag.Builder row) {
    return switch (row.getStatus()) {
      case LAG_STATUS_CAUGHT_UP -> LAG_HEALTH_HEALTHY;
      case LAG_STATUS_BEHIND -> ofUnread(row);
      case LAG_STATUS_BELOW_START -> LAG_HEALTH_LOST_RECORDS;
      case LAG_STATUS_AHEAD_OF_END -> LAG_HEALTH_AHEAD_OF_END;
      case LAG_STATUS_STALE_TOPIC -> LAG_HEALTH_STALE_TOPIC;
      case LAG_STATUS_NO_OFFSET ->
          row.getMemberId().isEmpty() || row.getBacklogOffsets() == 0 || row.hasCatchUpMs()
              ? LAG_HEALTH_UNSPECIFIED
              : LAG_HEALTH_NO_COMMIT;
      case LAG_STATUS_FAILED ->
          row.getError().containsMetadata("excluded") ? LAG_HEALTH_UNSPECIFIED : LAG_HEALTH_FAILED;
      default -> LAG_HEALTH_UNSPECIFIED;
    };
  }

  private LagHealth ofUnread(PartitionLag.Builder row) {
    boolean keepsUp = row.hasCatchUpMs() && row.getCatchUpMs() == 0;
    if (!keepsUp
        && row.hasRetentionMarginMs()
        && LagConditions.isAtRisk(row.getRetentionMarginMs(), row.getStalenessMs())) {
      return LAG_HEALTH_DATA_AT_RISK;
    }
    boolean isRecent =
        row.getNextUnread().hasTimestampMs()
            && Math.abs(nowMs - row.getNextUnread().getTimestampMs())
                < LagForecast.TOLERATED_LAG_MS;
    if (row.getTrend() == LagTrend.LAG_TREND_STALLED && isUnassigned(row)) {
      return LAG_HEALTH_STOPPED;
    }
    if (row.getTrend() == LagTrend.LAG_TREND_UNSPECIFIED
        && !keepsUp
        && hasLostItsMembers()
        && !isCommitting.test(row.getTopic())) {
      return row.getStalenessMs() >= allowedMs() ? LAG_HEALTH_STOPPED : LAG_HEALTH_MEASURING;
    }
    return ofTrend(row.getTrend(), keepsUp, isRecent);
  }

  private boolean isUnassigned(PartitionLag.Builder row) {
    return group.hasMemberCount()
        && row.getMemberId().isEmpty()
        && (group.getMemberCount() == 0 || group.getState() == GroupState.GROUP_STATE_STABLE);
  }

  /**
   * A simple group never had members. Its consumers assign partitions themselves, as Flink does.
   */
  private boolean hasLostItsMembers() {
    return group.hasMemberCount()
        && group.getMemberCount() == 0
        && group.getKind() != GroupKind.GROUP_KIND_SIMPLE;
  }

  private long allowedMs() {
    return group.hasAllowedDelayMs()
        ? AllowedDelays.forStatus(group.getAllowedDelayMs())
        : AllowedDelays.DEFAULT_MS;
  }

  /** A stalled partition gives the group its own status, which may be stuck or stopped. */
  private static LagHealth ofTrend(LagSum sum) {
    return sum.getTrend() == LagTrend.LAG_TREND_STALLED
        ? LAG_HEALTH_UNSPECIFIED
        : ofTrend(sum.getTrend(), sum.hasCatchUpMs() && sum.getCatchUpMs() == 0, false);
  }

  private static LagHealth ofTrend(LagTrend trend, boolean keepsUp, boolean isRecent) {
    return switch (trend) {
      case LAG_TREND_STALLED -> LAG_HEALTH_STUCK;
      case LAG_TREND_FALLING_BEHIND -> LAG_HEALTH_FALLING_BEHIND;
      case LAG_TREND_CATCHING_UP -> LAG_HEALTH_CATCHING_UP;
      case LAG_TREND_STEADY -> keepsUp ? LAG_HEALTH_HEALTHY : LAG_HEALTH_BEHIND;
      default -> keepsUp || isRecent ? LAG_HEALTH_HEALTHY : LAG_HEALTH_MEASURING;
    };
  }
}
