package io.whence.log.segment;

import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/** Deletes the files of removed segments after a delay that lets readers finish. Thread-safe. */
public final class DelayedDeleter implements LogEnvironment.FileDeleter {
  private final ScheduledExecutorService scheduler;
  private final Duration delay;
  private final Set<LogEnvironment.Deletion> pending = ConcurrentHashMap.newKeySet();

  /**
   * Creates a deleter.
   *
   * @param scheduler runs the deletions. Once it has been shut down, deletions stay pending until
   *     {@link #deletePending} is called.
   * @param delay the time that readers are given to finish; must not be negative
   */
  public DelayedDeleter(ScheduledExecutorService scheduler, Duration delay) {
    this.scheduler = scheduler;
    this.delay = delay;
  }

  @Override
  public void deleteLater(LogEnvironment.Deletion deletion) {
    pending.add(deletion);
    try {
      ScheduledFuture<?> unused =
          scheduler.schedule(() -> delete(deletion), delay.toMillis(), TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      // The server is shutting down and will call deletePending.
    }
  }

  /** Runs all pending deletions now. All readers must have finished. */
  public void deletePending() {
    pending.forEach(this::delete);
  }

  private void delete(LogEnvironment.Deletion deletion) {
    if (pending.remove(deletion)) {
      try {
        deletion.run();
      } catch (IOException e) {
        // The file is already marked as deleted, so the next startup will delete it.
      }
    }
  }
}
