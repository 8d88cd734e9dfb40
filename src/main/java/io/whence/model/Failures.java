package io.whence.model;

import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/** Unwraps exceptions thrown by futures. */
public final class Failures {
  private Failures() {}

  /** Strips any {@link CompletionException} and {@link ExecutionException} that has a cause. */
  public static Throwable unwrap(Throwable failure) {
    Throwable cause = failure.getCause();
    boolean wraps = failure instanceof CompletionException || failure instanceof ExecutionException;
    return wraps && cause != null ? unwrap(cause) : failure;
  }
}
