package io.whence.app.server;

import io.whence.app.threads.NamedThreads;
import io.whence.app.threads.PeriodicThread;
import io.whence.kafka.Deadline;
import io.whence.model.ScanInterval;
import io.whence.ops.ServerReadiness;
import io.whence.ops.ServerReadiness.Status;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;

/**
 * Publishes the server's readiness as its gRPC health status every {@link #INTERVAL}, or every
 * {@link ScanInterval} while it is ready. HTTP readiness is computed per request, but gRPC health
 * must be pushed to watchers. After {@link #stop}, the status stays NOT_SERVING. Thread-safe.
 */
@Singleton
public class HealthTicker {
  private static final Logger LOG = Logger.getLogger("io.whence");
  private static final Duration INTERVAL = Duration.ofMillis(500);

  private final ServerReadiness readiness;
  private final GrpcHealthStatus health;
  private final ScheduledExecutorService scheduler =
      new PeriodicThread(new NamedThreads("whence-health"));
  private Deadline nextCheck = Deadline.in(Duration.ZERO);
  private long startNanos;
  private boolean serving;
  private boolean wasServing;
  private boolean stopped;

  HealthTicker(ServerReadiness readiness, GrpcHealthStatus health) {
    this.readiness = readiness;
    this.health = health;
  }

  /** Sets the initial status, NOT_SERVING. */
  public synchronized void markStarting() {
    startNanos = System.nanoTime();
    health.setServing(false);
  }

  /** Checks readiness immediately and then periodically. */
  public void start() {
    Status status = check();
    synchronized (this) {
      if (stopped) {
        return;
      }
      if (!status.ready()) {
        LOG.infof("not ready yet: sources=%s", states(status));
      }
      ScheduledFuture<?> unused =
          scheduler.scheduleWithFixedDelay(
              this::tick, INTERVAL.toMillis(), INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  private void tick() {
    if (!nextCheck.isExpired()) {
      return;
    }
    try {
      Status status = check();
      int replicas =
          status.sources().values().stream()
              .mapToInt(each -> each.partitions().replicaCount())
              .sum();
      nextCheck = Deadline.in(ScanInterval.of(Duration.ZERO, status.ready() ? replicas : 0));
    } catch (RuntimeException e) {
      // Keep checking after a failure.
      LOG.error("source health check failed", e);
    }
  }

  /** Checks readiness. If it has changed, updates the gRPC health status and logs the change. */
  Status check() {
    Status status = readiness.check();
    publish(status);
    return status;
  }

  private synchronized void publish(Status status) {
    if (stopped || status.ready() == serving) {
      return;
    }
    serving = status.ready();
    health.setServing(serving);
    if (!serving) {
      LOG.warnf("readiness lost: sources=%s", states(status));
    } else if (wasServing) {
      LOG.infof("ready again: sources=%s", states(status));
    } else {
      wasServing = true;
      LOG.infof(
          "ready: sources=%s ms=%d",
          status.sources().keySet(), (System.nanoTime() - startNanos) / 1_000_000);
    }
  }

  private static Map<String, String> states(Status status) {
    Map<String, String> states = new TreeMap<>();
    status
        .sources()
        .forEach(
            (name, source) -> states.put(name, source.state().name().toLowerCase(Locale.ROOT)));
    return states;
  }

  /** Sets NOT_SERVING permanently. */
  public synchronized void stop() {
    stopped = true;
    scheduler.shutdownNow();
    health.setServing(false);
  }
}
