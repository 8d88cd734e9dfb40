package io.whence.cli.output;

/** Thrown when the command line is invalid. The message describes the problem and how to fix it. */
public final class BadInputException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String optionName;

  public BadInputException(String optionName, String message) {
    super(message, null, false, false);
    this.optionName = optionName;
  }

  /** Returns the name of the invalid option or argument. */
  public String optionName() {
    return optionName;
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }
}
