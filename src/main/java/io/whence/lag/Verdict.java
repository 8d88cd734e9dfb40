package io.whence.lag;

/** The result of a {@link LagRule}, from best to worst. */
public enum Verdict {
  SATISFIED,
  /**
   * Like {@link #UNKNOWN}, but it can last forever, because it depends on events before the first
   * poll.
   */
  UNDECIDABLE,
  /** Not published, so that an alert keeps its state, for example after a restart of the server. */
  UNKNOWN,
  VIOLATED;

  static Verdict unknownIf(boolean condition) {
    return condition ? UNKNOWN : SATISFIED;
  }

  /** One violated part decides a rule. Otherwise, one unknown part makes it unknown. */
  public Verdict worst(Verdict other) {
    return compareTo(other) >= 0 ? this : other;
  }

  /** Adds a condition that a violation must also meet. */
  Verdict onlyIf(boolean condition) {
    return this == VIOLATED && !condition ? SATISFIED : this;
  }
}
