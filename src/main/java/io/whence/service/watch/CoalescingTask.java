package io.whence.service.watch;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * Runs a task serially on an executor. Requests during a run coalesce into one more run, and none
 * is lost. Thread safety: thread-safe.
 */
final class CoalescingTask implements Runnable {
  private final Executor executor;
  private final BooleanSupplier task;

  /** Nonzero while a run is pending or in progress. */
  private final AtomicInteger requests = new AtomicInteger();

  private volatile boolean rejected;

  /** {@code task} returns whether it needs another run. */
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

  /** Resubmits a rejected run. One thread calls it periodically. */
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
    int seen = requests.get();
    boolean more = task.getAsBoolean();
    if (more || !requests.compareAndSet(seen, 0)) {
      submit();
    }
  }
}
