package io.whence.lag;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates each {@link LagRule} for one group and topic, from poll to poll. A verdict is omitted
 * while it is unknown, so that an alert outlasts a restart of the server. Not thread-safe.
 */
final class LagRules {
  private static final long BEHIND_MS = 3_600_000;
  private static final long GROWTH_MS = 300_000;

  /** A better trend or a change of membership must last this long to end an alert. */
  private static final long HOLD_MS = 600_000;

  private final long allowedMs;
  private final long firstPollMs;
  private Map<LagRule, Boolean> verdicts = new EnumMap<>(LagRule.class);
  private long maxDelayMs;
  private @Nullable LagRule overdue;
  private long overdueConfirmedMs;
  private long silentUntilMs;
  private @Nullable Boolean growing;
  private long growingSinceMs;
  private long betterSinceMs;
  private long lagBeforeGrowth;

  LagRules(long allowedMs, long nowMs) {
    this.allowedMs = allowedMs;
    firstPollMs = growingSinceMs = betterSinceMs = nowMs;
  }

  void startPoll() {
    verdicts = new EnumMap<>(LagRule.class);
    EnumSet.allOf(LagRule.class).forEach(rule -> verdicts.put(rule, false));
    maxDelayMs = 0;
  }

  void addPartition(PartitionLag lag, PartitionProgress progress, boolean isNearRetention) {
    LagRule rule = lag.status().isKnown() ? LagRule.STALLED : LagRule.NO_COMMIT;
    add(rule, progress.idleMs() >= allowedMs, progress.isIdleTimeExact());
    add(LagRule.NEAR_RETENTION, isNearRetention, !lag.isTimeLagUnknown());
    add(LagRule.BEHIND, false, !lag.isTimeLagUnknown());
    maxDelayMs = Math.max(maxDelayMs, Math.min(progress.waitMs(), lag.timeLagMs().orElse(0)));
  }

  /** Ends the poll, and returns the known verdicts. */
  Map<LagRule, Boolean> finish(
      TopicProgress topic, LagSum sum, boolean hasMember, boolean hasLeft, long nowMs) {
    LagForecast forecast = sum.forecast();
    // Until then, old timestamps cannot be distinguished from a long wait.
    boolean isObserved = nowMs - firstPollMs >= allowedMs;
    boolean isBehind =
        maxDelayMs > Math.max(BEHIND_MS, allowedMs)
            && !forecast.keepsUp()
            && forecast.trend() != LagTrend.CATCHING_UP;
    add(LagRule.BEHIND, isBehind && isObserved, !isBehind);
    updateGrowth(topic, sum, isObserved, nowMs);
    add(LagRule.GROWING, Objects.equals(growing, true), growing != null);
    if (sum.count(LagStatus.FAILED) > 0) {
      verdicts.values().removeIf(violated -> !violated);
    }
    add(LagRule.NO_COMMIT, false, sum.partitionsAssigned() > 0);
    // A group that returns to a topic needs time for its first commit.
    silentUntilMs = hasLeft ? nowMs + HOLD_MS : silentUntilMs;
    chooseByMembership(hasMember ? LagRule.STALLED : LagRule.STOPPED, nowMs);
    for (LagRule rule : LagRule.values()) {
      if (nowMs < silentUntilMs
          || (allowedMs == AllowedDelays.UNLIMITED && rule != LagRule.NEAR_RETENTION)) {
        verdicts.put(rule, false);
      }
    }
    return verdicts;
  }

  /** The choice changes slowly, because the members of a crash loop come and go. */
  private void chooseByMembership(LagRule current, long nowMs) {
    Boolean isOverdue = verdicts.get(LagRule.STALLED);
    if (isOverdue == null) {
      verdicts.remove(LagRule.STOPPED);
      return;
    }
    if (!isOverdue
        || overdue == null
        || overdue == current
        || nowMs - overdueConfirmedMs >= HOLD_MS) {
      overdue = isOverdue ? current : null;
      overdueConfirmedMs = nowMs;
    }
    verdicts.put(LagRule.STALLED, overdue == LagRule.STALLED);
    verdicts.put(LagRule.STOPPED, overdue == LagRule.STOPPED);
  }

  private void updateGrowth(TopicProgress topic, LagSum sum, boolean isObserved, long nowMs) {
    LagTrend trend = topic.forecast(nowMs).trend();
    boolean keepsUp = sum.forecast().keepsUp() && trend != LagTrend.FALLING_BEHIND;
    if (trend != LagTrend.FALLING_BEHIND) {
      growingSinceMs = nowMs;
      lagBeforeGrowth = sum.offsetLag();
    } else if (isObserved
        && nowMs - growingSinceMs >= GROWTH_MS
        && sum.offsetLag() > lagBeforeGrowth) {
      growing = true;
    }
    if (trend == LagTrend.FALLING_BEHIND
        || (trend == LagTrend.UNKNOWN && !keepsUp && topic.isCommitting(nowMs))) {
      betterSinceMs = nowMs;
    } else if (nowMs - betterSinceMs >= HOLD_MS || (growing == null && keepsUp)) {
      growing = false;
    }
  }

  /** One violation decides a rule. Otherwise, one unknown part makes it unknown. */
  private void add(LagRule rule, boolean isViolated, boolean isKnown) {
    if (isViolated) {
      verdicts.put(rule, true);
    } else if (!isKnown) {
      verdicts.remove(rule, false);
    }
  }
}
