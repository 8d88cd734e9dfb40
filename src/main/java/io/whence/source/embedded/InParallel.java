package io.whence.source.embedded;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/** Runs an I/O-bound task on many items concurrently. Stateless. */
final class InParallel {
  private InParallel() {}

  @FunctionalInterface
  interface Task<T> {
    void run(T item) throws IOException;
  }

  /**
   * Runs the task on every item, even if some fail, and waits for all of them.
   *
   * @throws IOException if any task failed. The first failure is thrown, with the others attached
   *     as suppressed exceptions. If the first failure is a RuntimeException, it is rethrown
   *     unwrapped.
   */
  static <T> void forEach(List<T> items, Executor executor, Task<T> task) throws IOException {
    List<CompletableFuture<Void>> futures = new ArrayList<>(items.size());
    for (T item : items) {
      futures.add(start(item, executor, task));
    }
    List<Exception> failures = new ArrayList<>();
    for (CompletableFuture<Void> future : futures) {
      try {
        future.join();
      } catch (CompletionException e) {
        failures.add(causeOf(e));
      }
    }
    throwFirst(failures);
  }

  private static <T> CompletableFuture<Void> start(T item, Executor executor, Task<T> task) {
    try {
      return CompletableFuture.runAsync(() -> run(item, task), executor);
    } catch (RejectedExecutionException e) {
      // Do not throw yet: the caller must still wait for the tasks that have started.
      return CompletableFuture.failedFuture(e);
    }
  }

  private static <T> void run(T item, Task<T> task) {
    try {
      task.run(item);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Exception causeOf(CompletionException e) {
    if (e.getCause() instanceof UncheckedIOException failure && failure.getCause() != null) {
      return failure.getCause();
    }
    return e.getCause() instanceof RuntimeException unchecked ? unchecked : e;
  }

  private static void throwFirst(List<Exception> failures) throws IOException {
    if (failures.isEmpty()) {
      return;
    }
    Exception first = failures.get(0);
    failures.stream().skip(1).filter(later -> later != first).forEach(first::addSuppressed);
    if (first instanceof IOException failure) {
      throw failure;
    }
    throw first instanceof RuntimeException unchecked
        ? unchecked
        : new IllegalStateException(first);
  }
}
