package io.whence.time;

/**
 * Thrown when time input is invalid or ambiguous. The message is a sentence without a subject, such
 * as "has no date". The caller prepends the input to produce "'14:00' has no date". Immutable.
 */
public final class TimeFormatException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /**
   * A parser setting that could resolve the problem. Each user interface maps it to its own option
   * name.
   */
  public enum Setting {
    NONE,
    ZONE,
    UNIT
  }

  private final Setting setting;

  TimeFormatException(String problem) {
    this(problem, Setting.NONE);
  }

  TimeFormatException(String problem, Setting setting) {
    super(problem, null, false, false);
    this.setting = setting;
  }

  public Setting setting() {
    return setting;
  }

  static TimeFormatException unrecognized() {
    return new TimeFormatException(
        "is not a valid time; use a form such as 2024-03-09T14:00:00+08:00,"
            + " 'yesterday 15:00 UTC', '2h ago' or epoch milliseconds");
  }
}
