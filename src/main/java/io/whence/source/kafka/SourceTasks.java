package io.whence.source.kafka;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * Runs a source's periodic tasks and response handlers. Exceptions are caught and reported, because
 * the scheduler would otherwise silently stop repeating a task that throws. Thread-safe.
 */
final class SourceTasks implements Executor {
  private final String source;
  private final ScheduledExecutorService scheduler;
  private final KafkaEvents events;

  SourceTasks(String source, ScheduledExecutorService scheduler, KafkaEvents events) {
    this.source = source;
    this.scheduler = scheduler;
    this.events = events;
  }

  /**
   * Runs a task repeatedly. The first run starts after {@code delay}, and each later run starts
   * {@code interval} after the previous run has ended.
   */
  void scheduleWithFixedDelay(Duration interval, Duration delay, Runnable task) {
    ScheduledFuture<?> unused =
        scheduler.scheduleWithFixedDelay(
            () -> run(task), delay.toMillis(), interval.toMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  public void execute(Runnable task) {
    scheduler.execute(() -> run(task));
  }

  private void run(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException e) {
      events.taskFailed(source, e);
    }
  }
}
