package io.whence.service.call;

import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The threads that run calls. Thread safety: immutable.
 *
 * @param currentLoop returns the calling thread's event loop, or any loop if it has none
 * @param nanoClock a monotonic clock that measures time slices
 */
public record CallThreads(
    CallWorkers workers, Supplier<EventLoop> currentLoop, LongSupplier nanoClock) {
  /**
   * Queues a task, or throws {@link Overload.Rejection} if the queue is full or would outlast the
   * deadline.
   */
  void submit(WorkerPool pool, RequestContext context, Runnable task) {
    Connection connection = context.caller().connection();
    if (workers.expectedWaitNanos(pool, connection) > Math.max(0, context.remainingNanos())) {
      throw new Overload.Rejection(Overload.TOO_LATE);
    }
    resume(pool, context, task);
  }

  /** Queues the next step of a started call, which only a full queue rejects. */
  void resume(WorkerPool pool, RequestContext context, Runnable task) {
    try {
      workers.execute(pool, context.caller().connection(), task);
    } catch (RejectedExecutionException e) {
      throw new Overload.Rejection(Overload.FULL);
    }
  }
}
