package io.whence.app.threads;

import io.whence.app.config.CheckedConfig;
import io.whence.app.config.WorkersConfig;
import io.whence.ops.CallMetrics;
import io.whence.service.call.CallWorkers;
import io.whence.service.call.WorkerPool;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.Locale;
import java.util.function.ToIntFunction;

/** The bounded worker pools for lookups and writes. Thread-safe. */
@Singleton
public class Workers implements CallWorkers {
  private static final int MIN_THREADS = 4;

  private final FairPool lookups;
  private final FairPool writes;

  Workers(CheckedConfig checkedConfig) {
    WorkersConfig config = checkedConfig.values().workers();
    int processors = Runtime.getRuntime().availableProcessors();
    int threads = config.threads().orElse(Math.max(MIN_THREADS, 2 * processors));
    lookups = new FairPool("whence-worker-lookups", threads, config.queue());
    writes =
        new FairPool("whence-worker-writes", config.writeThreads().orElse(threads), config.queue());
  }

  @Override
  public void execute(WorkerPool kind, Object owner, Runnable task) {
    pool(kind).execute(owner, task);
  }

  @Override
  public void executeIfIdle(WorkerPool kind, Runnable task) {
    pool(kind).executeIfIdle(task);
  }

  @Override
  public long expectedWaitNanos(WorkerPool kind, Object owner) {
    return pool(kind).expectedWaitNanos(owner);
  }

  private FairPool pool(WorkerPool kind) {
    return kind == WorkerPool.WRITES ? writes : lookups;
  }

  /** Registers the pool gauges. */
  public void registerGauges(CallMetrics metrics, ToIntFunction<WorkerPool> callsInFlight) {
    for (WorkerPool kind : WorkerPool.values()) {
      metrics.registerWorkerGauges(
          kind.name().toLowerCase(Locale.ROOT),
          pool(kind)::queuedTaskCount,
          pool(kind)::runningTaskCount,
          () -> callsInFlight.applyAsInt(kind));
    }
  }

  /** Rejects new tasks, and interrupts the tasks that are still running after the timeout. */
  public void stop(Duration timeout) throws InterruptedException {
    try {
      lookups.stop(timeout);
    } finally {
      writes.stop(timeout);
    }
  }
}
