package io.whence.source.kafka.admin;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Runs several steps even if some fail, and then throws the first failure. Thread-safe. */
public final class FirstFailure {
  @GuardedBy("this")
  private @Nullable Exception first;

  /** A step that may do I/O. */
  @FunctionalInterface
  public interface Step {
    void run() throws IOException;
  }

  /**
   * Runs a step and records any exception. Later exceptions are attached to the first one as
   * suppressed exceptions.
   */
  public void run(Step step) {
    try {
      step.run();
    } catch (IOException | RuntimeException e) {
      add(e);
    }
  }

  private synchronized void add(Exception failure) {
    if (first == null) {
      first = failure;
    } else {
      first.addSuppressed(failure);
    }
  }

  public synchronized void throwIfAny() throws IOException {
    if (first instanceof IOException failure) {
      throw failure;
    }
    if (first instanceof RuntimeException failure) {
      throw failure;
    }
  }
}
