package io.whence.source;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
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

  /** A step for one of several items. */
  @FunctionalInterface
  public interface Task<T> {
    void run(T item) throws IOException;
  }

  /**
   * Runs a task on all items concurrently, waits for all of them, and then throws the failure of
   * the first item that failed.
   */
  public static <T> void runInParallel(List<T> items, Executor executor, Task<T> task)
      throws IOException {
    FirstFailure failures = new FirstFailure();
    List<CompletableFuture<FirstFailure>> started = new ArrayList<>();
    for (T item : items) {
      failures.run(
          () -> started.add(CompletableFuture.supplyAsync(() -> attempt(task, item), executor)));
    }
    started.forEach(outcome -> failures.run(() -> outcome.join().throwIfAny()));
    failures.throwIfAny();
  }

  private static <T> FirstFailure attempt(Task<T> task, T item) {
    FirstFailure outcome = new FirstFailure();
    try {
      task.run(item);
    } catch (UncheckedIOException e) {
      outcome.add(Objects.requireNonNull(e.getCause()));
    } catch (IOException | RuntimeException e) {
      outcome.add(e);
    }
    return outcome;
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
    } else if (!first.equals(failure)) {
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
