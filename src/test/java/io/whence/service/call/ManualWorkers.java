package io.whence.service.call;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;

/** Workers that work when a test says so. Thread safety: single-writer. */
public final class ManualWorkers implements CallWorkers {
  private final Map<WorkerPool, Deque<Runnable>> queues = new EnumMap<>(WorkerPool.class);
  private boolean isFull;
  private long waitNanos;

  /** Refuses what comes from here on, or takes it again. */
  public void fill(boolean full) {
    isFull = full;
  }

  /** Says how long tasks would wait. */
  public void expectWait(long nanos) {
    waitNanos = nanos;
  }

  @Override
  public void execute(WorkerPool lane, Object owner, Runnable task) {
    if (isFull) {
      throw new RejectedExecutionException("full");
    }
    queue(lane).add(task);
  }

  @Override
  public long expectedWaitNanos(WorkerPool lane, Object owner) {
    return waitNanos;
  }

  public int waiting(WorkerPool lane) {
    return queue(lane).size();
  }

  /** Does all that waits in all lanes. */
  public void work() {
    for (WorkerPool lane : WorkerPool.values()) {
      work(lane);
    }
  }

  /** Does all that waits in a lane. */
  public void work(WorkerPool lane) {
    for (Runnable task = queue(lane).poll(); task != null; task = queue(lane).poll()) {
      task.run();
    }
  }

  private Deque<Runnable> queue(WorkerPool lane) {
    return queues.computeIfAbsent(lane, key -> new ArrayDeque<>());
  }
}
