package io.whence.service.call;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;

/**
 * An event loop and workers that run tasks only when the test calls them. Thread safety:
 * single-writer.
 */
public final class ManualEventLoop implements EventLoop, CallWorkers {
  public final Deque<Runnable> loopTasks = new ArrayDeque<>();
  public final Deque<Runnable> work = new ArrayDeque<>();
  public final List<Timer> timers = new ArrayList<>();
  public boolean workersAreFull;
  public long expectedWaitNanos;
  public long nanos;

  public CallThreads threads() {
    return new CallThreads(this, () -> this, () -> nanos);
  }

  @Override
  public long expectedWaitNanos(WorkerPool pool, Object owner) {
    return expectedWaitNanos;
  }

  @Override
  public void execute(WorkerPool pool, Object owner, Runnable task) {
    if (workersAreFull) {
      throw new RejectedExecutionException("full");
    }
    work.add(task);
  }

  @Override
  public boolean isCurrent() {
    return true;
  }

  @Override
  public void execute(Runnable task) {
    loopTasks.add(task);
  }

  @Override
  public Runnable schedule(Runnable task, Duration delay) {
    Timer timer = new Timer(task, delay);
    timers.add(timer);
    return () -> timers.remove(timer);
  }

  /** Runs the event loop's queued tasks, including those that they queue. */
  public void runLoop() {
    run(loopTasks);
  }

  /** Runs the queued worker tasks. */
  public void runWork() {
    run(work);
  }

  /** Runs event loop and worker tasks until both queues are empty. */
  public void runAll() {
    while (!loopTasks.isEmpty() || !work.isEmpty()) {
      runLoop();
      runWork();
    }
  }

  private static void run(Deque<Runnable> tasks) {
    for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
      task.run();
    }
  }

  /** A scheduled task, which fires only if the test runs it. */
  public record Timer(Runnable task, Duration delay) {}
}
