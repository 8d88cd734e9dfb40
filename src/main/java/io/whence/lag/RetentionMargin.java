package io.whence.lag;

import java.util.OptionalLong;

/**
 * The least time until retention can delete a group's next unread record. Immutable.
 *
 * @param ms empty if no limit applies, or if the margin is unknown
 * @param isUnknown whether a limit applies that cannot be evaluated
 */
public record RetentionMargin(OptionalLong ms, boolean isUnknown) {
  public static final RetentionMargin NONE = new RetentionMargin(OptionalLong.empty(), false);
  static final RetentionMargin UNKNOWN = new RetentionMargin(OptionalLong.empty(), true);

  /** A record that is past its limit has a margin of 0. */
  public static RetentionMargin of(long ms) {
    return new RetentionMargin(OptionalLong.of(Math.max(0, ms)), false);
  }

  /** An unknown margin hides a known one, unless that is short enough to be a risk. */
  RetentionMargin min(RetentionMargin other) {
    return other.rank() < rank() ? other : this;
  }

  private long rank() {
    return isUnknown ? LagConditions.AT_RISK_MS : ms.orElse(Long.MAX_VALUE);
  }
}
