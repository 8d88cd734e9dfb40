package io.whence.model;

import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/** Unwraps exceptions thrown by futures. */
public final class Failures {
  private Failures() {}

  /** Strips any {@link CompletionException} and {@link ExecutionException} that has a cause. */
  public static Throwable unwrap(Throwable failure) {
    Throwable cause = failure.getCause();
    boolean isWrapper =
        failure instanceof CompletionException || failure instanceof ExecutionException;
    return isWrapper && cause != null ? unwrap(cause) : failure;
  }
}
