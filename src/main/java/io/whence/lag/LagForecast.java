package io.whence.lag;

import java.util.OptionalLong;

/**
 * Estimates whether a group will catch up, and whether retention will delete its unread records
 * first. Immutable.
 *
 * @param windowMs the interval over which the trend was measured
 * @param catchUpMs the estimated time until the group catches up; 0 if it is already keeping up
 *     with the producers; empty if the time is unknown or the group will never catch up
 */
public record LagForecast(
    LagTrend trend, OptionalLong windowMs, OptionalLong catchUpMs, RetentionMargin margin) {
  /** With the default allowed delay, a consumer less than this far behind keeps up. */
  public static final long TOLERATED_LAG_MS = 120_000;

  public static final LagForecast UNKNOWN =
      new LagForecast(
          LagTrend.UNKNOWN, OptionalLong.empty(), OptionalLong.empty(), RetentionMargin.NONE);

  /** Nothing is unread, but there is no trend yet. */
  static final LagForecast CAUGHT_UP = UNKNOWN.withCatchUpMs(0);

  /** Creates a forecast without a catch-up time or a retention margin. */
  static LagForecast of(LagTrend trend, long windowMs) {
    return trend == LagTrend.UNKNOWN
        ? UNKNOWN
        : new LagForecast(
            trend, OptionalLong.of(windowMs), OptionalLong.empty(), RetentionMargin.NONE);
  }

  static LagForecast keepingUp(long windowMs) {
    return of(LagTrend.STEADY, windowMs).withCatchUpMs(0);
  }

  LagForecast withCatchUpMs(long ms) {
    return new LagForecast(trend, windowMs, OptionalLong.of(ms), margin);
  }

  public OptionalLong retentionMarginMs() {
    return margin.ms();
  }

  public boolean keepsUp() {
    return catchUpMs.isPresent() && catchUpMs.getAsLong() == 0;
  }

  /** Returns the other forecast if this has no trend, or the same trend without a catch-up time. */
  LagForecast orElse(LagForecast other) {
    return trend == LagTrend.UNKNOWN
            || (trend == other.trend && trend == LagTrend.CATCHING_UP && catchUpMs.isEmpty())
        ? other
        : this;
  }

  LagForecast withMargin(RetentionMargin newMargin) {
    return new LagForecast(trend, windowMs, catchUpMs, newMargin);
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
        margin.min(other.margin));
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
}
