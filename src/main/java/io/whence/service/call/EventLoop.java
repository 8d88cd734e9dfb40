package io.whence.service.call;

import java.time.Duration;
import java.util.concurrent.Executor;

/** An event loop. Tasks must not block. Implementations are thread-safe. */
public interface EventLoop extends Executor {
  /** Returns whether the current thread is this event loop's thread. */
  boolean isCurrent();

  /** Always queues the task, even when called on this loop. */
  @Override
  void execute(Runnable task);

  /** Runs a task immediately if called on this loop, and queues it otherwise. */
  default void runNowOrEnqueue(Runnable task) {
    if (isCurrent()) {
      task.run();
    } else {
      execute(task);
    }
  }

  /** Runs a task after a delay, and returns an action that cancels it. */
  Runnable schedule(Runnable task, Duration delay);
}
