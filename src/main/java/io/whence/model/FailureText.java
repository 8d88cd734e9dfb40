package io.whence.model;

/** Describes an exception in one line, for logs and error messages. */
public final class FailureText {
  private FailureText() {}

  /**
   * Returns the exception's message, or its class name if it has none. Appends the root cause in
   * parentheses unless the message already contains it.
   */
  public static String of(Throwable failure) {
    Throwable root = failure;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    String message = messageOf(failure);
    String rootMessage = messageOf(root);
    return message.contains(rootMessage) ? message : message + " (" + rootMessage + ")";
  }

  private static String messageOf(Throwable failure) {
    String message = failure.getMessage();
    return message == null || message.isBlank() ? failure.getClass().getSimpleName() : message;
  }
}
