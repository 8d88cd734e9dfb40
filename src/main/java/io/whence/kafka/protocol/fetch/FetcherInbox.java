package io.whence.kafka.protocol.fetch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * A queue of tasks that other threads submit to a fetcher's I/O thread. Every accepted task runs,
 * in order. Thread-safe, with one consumer.
 */
final class FetcherInbox {
  private final Object lock = new Object();
  private volatile Runnable wakeup = () -> {};

  @GuardedBy("lock")
  private final Queue<Runnable> tasks = new ArrayDeque<>();

  @GuardedBy("lock")
  private boolean closed;

  /** Sets the action that wakes the I/O thread when a task is posted. */
  void setWakeupAction(Runnable action) {
    wakeup = action;
  }

  /** Queues a task. Returns false if the inbox is closed. */
  boolean post(Runnable task) {
    synchronized (lock) {
      if (closed) {
        return false;
      }
      tasks.add(task);
    }
    wakeup.run();
    return true;
  }

  /** Runs the queued tasks. */
  void run() {
    Runnable task = next();
    while (task != null) {
      task.run();
      task = next();
    }
  }

  /** Runs the queued tasks and rejects later ones. */
  void close() {
    synchronized (lock) {
      closed = true;
    }
    run();
  }

  private @Nullable Runnable next() {
    synchronized (lock) {
      return tasks.poll();
    }
  }
}
