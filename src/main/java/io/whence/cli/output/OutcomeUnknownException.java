package io.whence.cli.output;

/** Thrown when a write request fails and it is unknown whether the server applied the write. */
public final class OutcomeUnknownException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final CallFailedException lastFailure;
  private final String advice;

  /**
   * Creates the exception.
   *
   * @param lastFailure the failure of the last attempt
   * @param advice a message that describes what may have been written and how the user can verify
   *     it
   */
  public OutcomeUnknownException(CallFailedException lastFailure, String advice) {
    super(lastFailure);
    this.lastFailure = lastFailure;
    this.advice = advice;
  }

  CallFailedException lastFailure() {
    return lastFailure;
  }

  public String advice() {
    return advice;
  }
}
