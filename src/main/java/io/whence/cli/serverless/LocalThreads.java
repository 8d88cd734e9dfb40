package io.whence.cli.serverless;

import io.whence.service.call.CallWorkers;
import io.whence.service.call.EventLoop;
import io.whence.service.call.WorkerPool;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The daemon threads that execute calls in-process when a command runs without a Whence server.
 * Thread-safe.
 */
final class LocalThreads implements CallWorkers, EventLoop, ThreadFactory, AutoCloseable {
  final ExecutorService workers = Executors.newCachedThreadPool(this);
  private volatile @Nullable Thread loopThread;
  private final ScheduledExecutorService loop =
      Executors.newSingleThreadScheduledExecutor(this::newLoopThread);

  @Override
  public Thread newThread(Runnable task) {
    Thread thread = new Thread(task, "whence-serverless");
    thread.setDaemon(true);
    return thread;
  }

  private Thread newLoopThread(Runnable task) {
    Thread thread = newThread(task);
    loopThread = thread;
    return thread;
  }

  @Override
  public void execute(WorkerPool pool, Object owner, Runnable task) {
    workers.execute(task);
  }

  @Override
  public void execute(Runnable task) {
    loop.execute(task);
  }

  @Override
  public long expectedWaitNanos(WorkerPool pool, Object owner) {
    return 0;
  }

  @Override
  public boolean isCurrent() {
    return Thread.currentThread() == loopThread;
  }

  @Override
  public Runnable schedule(Runnable task, Duration delay) {
    Future<?> timer = loop.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    return () -> timer.cancel(false);
  }

  @Override
  public void close() {
    loop.shutdownNow();
    workers.shutdown();
  }
}
