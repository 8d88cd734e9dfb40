package io.whence.service.call;

import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The threads that run calls. Immutable.
 *
 * @param currentLoop returns the calling thread's event loop, or any loop if it has none
 * @param nanoClock a monotonic clock, used to limit how long a task runs on an event loop at a time
 */
public record CallThreads(
    CallWorkers workers, Supplier<EventLoop> currentLoop, LongSupplier nanoClock) {
  /**
   * Queues a task on a worker pool. Throws {@link Overload.Rejection} if the queue is full or the
   * estimated queue time exceeds the deadline.
   */
  void submit(WorkerPool pool, RequestContext context, Runnable task) {
    Connection connection = context.caller().connection();
    if (workers.expectedWaitNanos(pool, connection) > Math.max(0, context.remainingNanos())) {
      throw new Overload.Rejection(Overload.QUEUE_TIME_EXCEEDS_DEADLINE);
    }
    resume(pool, context, task);
  }

  /**
   * Queues a task that continues a call that has already started. The task is rejected only if the
   * queue is full.
   */
  void resume(WorkerPool pool, RequestContext context, Runnable task) {
    try {
      workers.execute(pool, context.caller().connection(), task);
    } catch (RejectedExecutionException e) {
      throw new Overload.Rejection(Overload.QUEUE_FULL);
    }
  }
}
