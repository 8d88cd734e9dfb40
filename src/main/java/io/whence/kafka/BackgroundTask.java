package io.whence.kafka;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * A thread that runs until it is stopped. Stopping is cooperative, because an interrupt closes any
 * file channel that the thread is using. Thread-safe.
 */
public final class BackgroundTask {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

  private final Thread thread;
  private final Semaphore wakeUps = new Semaphore(0);
  private volatile boolean stopped;

  /** The code that the thread runs, usually a loop that ends when {@link #pause} returns false. */
  @FunctionalInterface
  public interface Body {
    void run() throws InterruptedException;
  }

  public BackgroundTask(ThreadFactory threads, Body body) {
    thread =
        threads.newThread(
            () -> {
              try {
                body.run();
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            });
  }

  public void start() {
    thread.start();
  }

  /**
   * Sleeps for the given time, or until {@link #wakeUp} or {@link #stop} is called. Returns whether
   * the task should continue. Must be called from the task's own thread.
   */
  public boolean pause(Duration time) throws InterruptedException {
    if (!stopped && wakeUps.tryAcquire(time.toMillis(), TimeUnit.MILLISECONDS)) {
      wakeUps.drainPermits();
    }
    return !stopped;
  }

  /** Ends the current pause. If the task is not paused, its next pause returns immediately. */
  public void wakeUp() {
    wakeUps.release();
  }

  public boolean isStopped() {
    return stopped;
  }

  /** Signals the task to stop, and returns without waiting. */
  public void stop() {
    stopped = true;
    wakeUp();
  }

  /** Like {@link #stop}, but also interrupts a blocking call. */
  public void interrupt() {
    stop();
    thread.interrupt();
  }

  /**
   * Waits up to five seconds for the thread to terminate, and returns whether it has terminated.
   */
  public boolean awaitStop() {
    return awaitStop(Deadline.in(STOP_TIMEOUT));
  }

  /**
   * Waits for the thread to terminate, and returns whether it has terminated. Does not wait when
   * called from the task's own thread.
   */
  public boolean awaitStop(Deadline deadline) {
    try {
      if (!thread.equals(Thread.currentThread())) {
        thread.join(deadline.remainingMs());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return hasTerminated();
  }

  /** Returns true if the thread has terminated or has not been started. */
  public boolean hasTerminated() {
    return !thread.isAlive();
  }
}
