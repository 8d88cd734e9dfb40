package io.whence.commit.reset;

import java.time.Duration;

/**
 * Limits on the stored plans. Thread safety: immutable.
 *
 * @param timeToLive how long a plan can be applied
 * @param plans the maximum number of plans
 * @param partitions the maximum total of their partitions; the newest plan is kept regardless
 */
public record PlanLimits(Duration timeToLive, int plans, long partitions) {
  public PlanLimits {
    if (timeToLive.isNegative() || timeToLive.isZero() || plans < 1 || partitions < 1) {
      throw new IllegalArgumentException("plan limits must be positive");
    }
  }
}
