package io.whence.cli.output;

/** Thrown when the command line is invalid. The message describes the problem and how to fix it. */
public final class BadInputException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String field;

  public BadInputException(String optionName, String message) {
    super(message, null, false, false);
    this.field = optionName;
  }

  /** Returns the name of the invalid option or argument. */
  public String field() {
    return field;
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }
}
