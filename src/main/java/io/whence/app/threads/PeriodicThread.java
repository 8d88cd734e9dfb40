package io.whence.app.threads;

import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;

/**
 * A single-threaded scheduler whose tasks never fail silently. If a task throws an exception, the
 * exception is logged and the task stays scheduled. If a task throws an {@link Error}, the process
 * halts. A plain scheduler would silently cancel the task in both cases. Thread-safe.
 */
public final class PeriodicThread extends ScheduledThreadPoolExecutor {
  private static final Logger LOG = Logger.getLogger("io.whence");

  public PeriodicThread(NamedThreads threads) {
    super(1, threads);
  }

  @Override
  public ScheduledFuture<?> scheduleWithFixedDelay(
      Runnable task, long initialDelay, long delay, TimeUnit unit) {
    return super.scheduleWithFixedDelay(() -> run(task), initialDelay, delay, unit);
  }

  @Override
  public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
    return super.schedule(() -> run(task), delay, unit);
  }

  private static void run(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException e) {
      LOG.errorf(e, "periodic task failed: thread=%s", Thread.currentThread().getName());
    } catch (Error e) {
      FatalErrors.HANDLER.uncaughtException(Thread.currentThread(), e);
      throw e;
    }
  }
}
