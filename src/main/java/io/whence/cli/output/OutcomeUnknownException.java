package io.whence.cli.output;

/** A write that may or may not have been applied. */
public final class OutcomeUnknownException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final CallFailedException last;
  private final String advice;

  /**
   * Creates the exception.
   *
   * @param last the failure of the last attempt
   * @param advice a message that describes the possible change and how to check for it
   */
  public OutcomeUnknownException(CallFailedException last, String advice) {
    super(last);
    this.last = last;
    this.advice = advice;
  }

  CallFailedException last() {
    return last;
  }

  public String advice() {
    return advice;
  }
}
