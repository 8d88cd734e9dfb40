package io.whence.service.call;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;

/** Worker pools that run tasks only when the test calls them. Thread safety: single-writer. */
public final class ManualWorkers implements CallWorkers {
  private final Map<WorkerPool, Deque<Runnable>> queues = new EnumMap<>(WorkerPool.class);
  private boolean isFull;
  private long waitNanos;

  /** Sets whether new tasks are rejected. */
  public void fill(boolean full) {
    isFull = full;
  }

  /** Sets the estimated queue time. */
  public void expectWait(long nanos) {
    waitNanos = nanos;
  }

  @Override
  public void execute(WorkerPool pool, Object owner, Runnable task) {
    if (isFull) {
      throw new RejectedExecutionException("full");
    }
    queue(pool).add(task);
  }

  @Override
  public long expectedWaitNanos(WorkerPool pool, Object owner) {
    return waitNanos;
  }

  public int waiting(WorkerPool pool) {
    return queue(pool).size();
  }

  /** Runs the queued tasks of all pools. */
  public void work() {
    for (WorkerPool pool : WorkerPool.values()) {
      work(pool);
    }
  }

  /** Runs the queued tasks of one pool. */
  public void work(WorkerPool pool) {
    for (Runnable task = queue(pool).poll(); task != null; task = queue(pool).poll()) {
      task.run();
    }
  }

  private Deque<Runnable> queue(WorkerPool pool) {
    return queues.computeIfAbsent(pool, key -> new ArrayDeque<>());
  }
}
