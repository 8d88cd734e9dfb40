package io.whence.app;

import io.whence.app.threads.NamedThreads;
import io.whence.app.threads.PeriodicThread;
import io.whence.log.preload.Preload;
import io.whence.log.preload.PreloadSource;
import io.whence.ops.PreloadMetrics;
import io.whence.source.LogSource;
import jakarta.inject.Singleton;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Loads time indexes at startup. A background thread then keeps as many indexes loaded as the
 * memory budget allows. {@link #start} and {@link #close} must not run concurrently.
 */
@Singleton
class IndexPreloader implements AutoCloseable {
  private static final Logger LOG = Logger.getLogger("io.whence.app.Preloading");
  private static final int STOP_TIMEOUT_SECONDS = 5;
  private static final int POLL_INTERVAL_MS = 1000;

  private final Preload preload;
  private final PreloadMetrics metrics;
  private final InstantSource clock;
  private final ScheduledExecutorService scheduler =
      new PeriodicThread(new NamedThreads("whence-preload"));

  private @Nullable Future<?> replicaLoad;
  private volatile boolean closed;
  private long lastPollNanos = System.nanoTime();

  IndexPreloader(Preload preload, PreloadMetrics metrics, InstantSource clock) {
    this.preload = preload;
    this.metrics = metrics;
    this.clock = clock;
    metrics.registerGauges(preload::status);
  }

  /**
   * Loads the indexes that must be in memory before the server reports ready, and then starts the
   * background thread.
   */
  void start(List<LogSource> sources) throws InterruptedException {
    for (LogSource source : sources) {
      if (source instanceof PreloadSource logs) {
        preload.add(logs);
      }
    }
    load();
    ScheduledFuture<?> unused =
        scheduler.scheduleWithFixedDelay(
            this::poll, POLL_INTERVAL_MS, POLL_INTERVAL_MS, TimeUnit.MILLISECONDS);
  }

  /**
   * Returns whether the replicas' indexes have been loaded, and starts that at the first call.
   * Kafka sources open their replicas after {@link #start}, so call this once the sources are
   * ready.
   */
  synchronized boolean startOrCheckReplicaLoad() {
    if (replicaLoad == null) {
      replicaLoad =
          preload.hasDeferredLoads() && !closed
              ? scheduler.submit(
                  () -> {
                    load();
                    return true;
                  })
              : CompletableFuture.completedFuture(true);
    }
    return replicaLoad.isDone();
  }

  private void load() throws InterruptedException {
    long startNanos = System.nanoTime();
    int threads = Runtime.getRuntime().availableProcessors();
    ExecutorService loader =
        Executors.newFixedThreadPool(threads, new NamedThreads("whence-preload-start"));
    try {
      preload.start(loader, threads, clock.millis());
    } finally {
      loader.shutdownNow();
    }
    metrics.preloadFinished(
        preload.status(),
        preload.warning().orElse(""),
        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
  }

  /**
   * Loads indexes until no more need loading. After a failure, the next scheduled poll tries again.
   */
  private void poll() {
    if (System.nanoTime() - lastPollNanos < preload.passInterval().toNanos()) {
      return;
    }
    lastPollNanos = System.nanoTime();
    try {
      boolean hasMore = true;
      while (hasMore && !closed) {
        hasMore = preload.runPass(clock.millis());
      }
    } catch (RuntimeException e) {
      LOG.error("preload failed, retrying", e);
    }
  }

  /**
   * Gives a running load time to finish before interrupting it, because an interrupt would close
   * the file channel that the load is reading.
   */
  @Override
  public void close() throws InterruptedException {
    closed = true;
    preload.stop();
    scheduler.shutdown();
    if (!scheduler.awaitTermination(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      scheduler.shutdownNow();
    }
  }
}
