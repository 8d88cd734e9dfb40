package io.whence.app;

import io.whence.app.threads.NamedThreads;
import io.whence.app.threads.PeriodicThread;
import io.whence.service.watch.Watches;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;

/**
 * Periodically processes the timers of all watches, and ends the watches at shutdown. A watch is a
 * streaming call that waits for partitions to reach a timestamp. Thread-safe.
 */
@Singleton
class WatchTicker {
  private static final Logger LOG = Logger.getLogger(WatchTicker.class);
  private static final Duration INTERVAL = Duration.ofMillis(200);

  private final Watches watches;
  private final ScheduledExecutorService scheduler =
      new PeriodicThread(new NamedThreads("whence-watch"));

  WatchTicker(Watches watches) {
    this.watches = watches;
  }

  void start() {
    ScheduledFuture<?> unused =
        scheduler.scheduleWithFixedDelay(
            this::tick, INTERVAL.toMillis(), INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void tick() {
    try {
      watches.tick(System.nanoTime());
    } catch (RuntimeException e) {
      // Keep the timers running after a failure.
      LOG.error("failed to process watch timers", e);
    }
  }

  /** Ends all watches and stops the timer thread. */
  void stop() {
    watches.drain();
    scheduler.shutdownNow();
  }
}
