package io.whence.bench.report;

import com.fasterxml.jackson.annotation.JsonIgnore;

/**
 * A performance goal and the measured value. Thread safety: immutable.
 *
 * @param what the metric
 * @param against the baseline, or the unit
 * @param sense whether the limit is a maximum or a minimum
 * @param reached the measured value
 */
public record Goal(String what, String against, Sense sense, double limit, double reached) {
  /** The direction of a limit. */
  public enum Sense {
    AT_MOST("≤"),
    AT_LEAST("≥");

    private final String sign;

    Sense(String sign) {
      this.sign = sign;
    }
  }

  public static Goal atMost(double limit, String what, String against, double reached) {
    return new Goal(what, against, Sense.AT_MOST, limit, reached);
  }

  public static Goal atLeast(double limit, String what, String against, double reached) {
    return new Goal(what, against, Sense.AT_LEAST, limit, reached);
  }

  @JsonIgnore
  public boolean isMet() {
    return sense == Sense.AT_MOST ? reached <= limit : reached >= limit;
  }

  /** Returns the limit with its comparison operator. */
  @JsonIgnore
  public String limitText() {
    return sense.sign + " " + Table.text(limit);
  }
}
