package io.whence.lag;

import java.util.OptionalLong;

/**
 * Estimates whether a group will catch up, and whether retention will delete its unread records
 * first. Immutable.
 *
 * @param windowMs the interval over which the trend was measured
 * @param catchUpMs the estimated time until the group catches up; 0 if it is already keeping up
 *     with the producers; empty if the time is unknown or the group will never catch up
 * @param marginMs the time until retention can delete the next unread record, or {@link
 *     #UNKNOWN_MARGIN}
 */
public record LagForecast(
    LagTrend trend, OptionalLong windowMs, OptionalLong catchUpMs, OptionalLong marginMs) {
  /** With the default allowed delay, a consumer less than this far behind keeps up. */
  public static final long TOLERATED_LAG_MS = 120_000;

  /** A retention margin below this is a risk, if the record has also waited for longer. */
  public static final long AT_RISK_MS = 6 * 3_600_000;

  /** Hides the longer margins of other partitions, unless they may be a risk. */
  static final OptionalLong UNKNOWN_MARGIN = OptionalLong.of(-1);

  public static final LagForecast UNKNOWN = of(LagTrend.UNKNOWN, 0, -1);

  /** Creates a forecast without a retention margin. A negative catch-up time is unknown. */
  static LagForecast of(LagTrend trend, long windowMs, long catchUpMs) {
    return new LagForecast(
        trend,
        trend == LagTrend.UNKNOWN ? OptionalLong.empty() : OptionalLong.of(windowMs),
        catchUpMs < 0 ? OptionalLong.empty() : OptionalLong.of(catchUpMs),
        OptionalLong.empty());
  }

  public OptionalLong retentionMarginMs() {
    return marginMs.equals(UNKNOWN_MARGIN) ? OptionalLong.empty() : marginMs;
  }

  public boolean keepsUp() {
    return catchUpMs.orElse(-1) == 0;
  }

  /** Returns the other forecast if this has no trend, or the same trend without a catch-up time. */
  LagForecast orElse(LagForecast other) {
    return trend == LagTrend.UNKNOWN
            || (trend == other.trend && trend == LagTrend.CATCHING_UP && catchUpMs.isEmpty())
        ? other
        : this;
  }

  LagForecast withRetentionMarginMs(OptionalLong marginMs) {
    return new LagForecast(trend, windowMs, catchUpMs, marginMs);
  }

  /**
   * Combines the forecasts of two partitions or topics. The result has the worse trend, the longer
   * catch-up time and the smaller retention margin.
   */
  public LagForecast worst(LagForecast other) {
    LagForecast worse = other.severity() > severity() ? other : this;
    return new LagForecast(
        worse.trend,
        worse.windowMs,
        catchUpMs.isPresent() && other.catchUpMs.isPresent()
            ? OptionalLong.of(Math.max(catchUpMs.getAsLong(), other.catchUpMs.getAsLong()))
            : OptionalLong.empty(),
        min(marginMs, other.marginMs));
  }

  /**
   * Returns a higher number for a worse trend. {@code STALLED} and {@code FALLING_BEHIND} rank
   * above {@code UNKNOWN}, so that a partition with an unknown trend cannot hide a problem in
   * another partition.
   */
  private int severity() {
    return switch (trend) {
      case STALLED -> 6;
      case FALLING_BEHIND -> 5;
      case UNKNOWN -> catchUpMs.isPresent() ? 0 : 4;
      case STEADY -> catchUpMs.isPresent() ? 1 : 3;
      case CATCHING_UP -> 2;
    };
  }

  static OptionalLong min(OptionalLong a, OptionalLong b) {
    return rank(b) < rank(a) ? b : a;
  }

  static long rank(OptionalLong marginMs) {
    return marginMs.equals(UNKNOWN_MARGIN) ? AT_RISK_MS : marginMs.orElse(Long.MAX_VALUE);
  }
}
