package io.whence.service.call;

/**
 * The worker pools. Each task has an owner, normally its client connection. Owners are served
 * round-robin, so that one owner's backlog cannot starve the others. Implementations are
 * thread-safe.
 */
public interface CallWorkers {
  /**
   * Queues a task. Owners are compared by identity.
   *
   * @throws java.util.concurrent.RejectedExecutionException if the pool's queue is full
   */
  void execute(WorkerPool pool, Object owner, Runnable task);

  /** Estimates a new task's queue time from recent task durations. */
  long expectedWaitNanos(WorkerPool pool, Object owner);

  /**
   * Runs optional work if the pool is not busy, and otherwise drops it. It delays no other task.
   */
  default void executeIfIdle(WorkerPool pool, Runnable task) {}
}
