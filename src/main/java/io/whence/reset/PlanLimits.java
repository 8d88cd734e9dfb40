package io.whence.reset;

import java.time.Duration;

/**
 * Limits on stored reset plans. Immutable.
 *
 * @param timeToLive how long after its creation a plan can be applied
 * @param plans the maximum number of plans
 * @param partitions the maximum number of partitions across all plans; the newest plan is kept even
 *     if it exceeds this limit
 */
public record PlanLimits(Duration timeToLive, int plans, long partitions) {
  /** The heap of a planned partition. One with long texts counts as several. */
  public static final int PARTITION_BYTES = 480;

  public PlanLimits {
    if (timeToLive.isNegative() || timeToLive.isZero() || plans < 1 || partitions < 1) {
      throw new IllegalArgumentException("plan limits must be positive");
    }
  }
}
