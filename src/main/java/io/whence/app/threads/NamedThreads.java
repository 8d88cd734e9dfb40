package io.whence.app.threads;

import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Creates background threads named after their role. An uncaught {@link Error} on such a thread
 * halts the process. Thread-safe.
 */
public final class NamedThreads implements ThreadFactory {
  private final String role;
  private final AtomicInteger number = new AtomicInteger();

  public NamedThreads(String role) {
    this.role = role;
  }

  @Override
  public Thread newThread(Runnable task) {
    Thread thread = new Thread(task, role + "-" + number.incrementAndGet());
    thread.setUncaughtExceptionHandler(FatalErrors.HANDLER);
    return thread;
  }
}
