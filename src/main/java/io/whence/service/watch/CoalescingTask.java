package io.whence.service.watch;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * Runs a task serially on an executor. All requests that arrive while the task is running are
 * combined into one additional run, so no request is lost. Thread-safe.
 */
final class CoalescingTask implements Runnable {
  private final Executor executor;
  private final BooleanSupplier task;

  /** The number of run requests. It is nonzero while a run is pending or in progress. */
  private final AtomicInteger requests = new AtomicInteger();

  private volatile boolean rejected;

  /** Wraps {@code task}, which returns true if it needs to run again. */
  CoalescingTask(Executor executor, BooleanSupplier task) {
    this.executor = executor;
    this.task = task;
  }

  /** Requests a run that starts after this call. Does not block. */
  void schedule() {
    if (requests.getAndIncrement() == 0) {
      submit();
    }
  }

  boolean isRejected() {
    return rejected;
  }

  /**
   * Resubmits a run that the executor rejected. Must be called periodically, from a single thread.
   */
  void retry() {
    if (rejected) {
      rejected = false;
      submit();
    }
  }

  private void submit() {
    try {
      executor.execute(this);
    } catch (RejectedExecutionException e) {
      rejected = true;
    }
  }

  @Override
  public void run() {
    int requestsBeforeRun = requests.get();
    boolean runAgain = task.getAsBoolean();
    if (runAgain || !requests.compareAndSet(requestsBeforeRun, 0)) {
      submit();
    }
  }
}
