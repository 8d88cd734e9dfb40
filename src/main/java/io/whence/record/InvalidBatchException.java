package io.whence.record;

/** A malformed record batch. The message states what was expected and what was found. */
public final class InvalidBatchException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public InvalidBatchException(String message) {
    super(message);
  }

  public InvalidBatchException(String message, Throwable cause) {
    super(message, cause);
  }
}
