package io.whence.ops;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.whence.log.index.PreloadEvents;
import io.whence.log.preload.PreloadStatus;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import jakarta.inject.Singleton;
import java.nio.file.Path;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.jboss.logging.Logger;

/** Records and logs the loading and eviction of in-memory time indexes. Thread-safe. */
@Singleton
public class PreloadMetrics implements PreloadEvents {
  private static final Logger LOG = Logger.getLogger("io.whence.preload");

  private final MeterRegistry registry;
  private final Counter loads;
  private final Counter evictions;
  private final Counter failures;
  private final Counter rebuilds;

  PreloadMetrics(MeterRegistry registry) {
    this.registry = registry;
    loads = PreloadMetric.LOADS.counter(registry);
    evictions = PreloadMetric.DROPS.counter(registry);
    failures = PreloadMetric.FAILURES.counter(registry);
    rebuilds = PreloadMetric.REBUILDS.counter(registry);
  }

  public void registerGauges(Supplier<PreloadStatus> status) {
    gauge(PreloadMetric.SEGMENTS_LOADED, status, PreloadStatus::loadedCount);
    gauge(PreloadMetric.SEGMENTS_UNLOADED, status, PreloadStatus::unloadedCount);
    gauge(PreloadMetric.PENDING_REBUILDS, status, current -> current.files().pendingRebuilds());
    gauge(PreloadMetric.DIRECTORY_BYTES, status, current -> current.files().directoryBytes());
    gauge(
        PreloadMetric.DIRECTORIES_UNLOADED,
        status,
        current -> current.files().unloadedDirectories());
    gauge(PreloadMetric.BYTES, status, PreloadStatus::loadedBytes);
    gauge(PreloadMetric.BUDGET_BYTES, status, PreloadStatus::budgetBytes);
    gauge(PreloadMetric.SUMMARY_BYTES, status, PreloadStatus::summaryBytes);
    gauge(PreloadMetric.SUMMARY_LIMIT_BYTES, status, PreloadStatus::summaryLimitBytes);
    gauge(PreloadMetric.READY, status, current -> current.initialLoadFinished() ? 1 : 0);
  }

  private void gauge(
      PreloadMetric metric, Supplier<PreloadStatus> status, ToDoubleFunction<PreloadStatus> value) {
    metric.gauge(registry, () -> value.applyAsDouble(status.get()));
  }

  @Override
  public void onProgress(String source, int loaded, int total, long bytes) {
    LOG.infof("preload: source=%s segments=%d/%d bytes=%d", source, loaded, total, bytes);
  }

  @Override
  public void onLoaded(TopicPartition partition, long baseOffset) {
    loads.increment();
    LOG.debugf("preload: loaded partition=%s baseOffset=%d", partition, baseOffset);
  }

  @Override
  public void onEvicted(TopicPartition partition, long baseOffset) {
    evictions.increment();
    LOG.debugf("preload: dropped partition=%s baseOffset=%d", partition, baseOffset);
  }

  @Override
  public void onLoadFailed(TopicPartition partition, long baseOffset, WhenceException failure) {
    failures.increment();
    LOG.warnf(
        "preload: failed partition=%s baseOffset=%d reason=%s: %s",
        partition, baseOffset, failure.reason(), failure.getMessage());
  }

  @Override
  public void onIndexRebuilt(Path log) {
    rebuilds.increment();
    LOG.warnf("rebuilt missing or corrupt index files: log=%s", log);
  }

  @Override
  public void onConverting(int remainingFiles) {
    if (remainingFiles > 0) {
      LOG.infof(
          "converting %d time index files of an earlier release, newest first; until then, their lookups read the log",
          remainingFiles);
    } else {
      LOG.info("converted the time index files of an earlier release");
    }
  }

  @Override
  public void onTooManySegments(int shrunkPartitions, long summaryLimitBytes) {
    LOG.warnf(
        "the heap is too small for this many index segments, which may use %d bytes: %s. Add heap"
            + " or nodes, or retain fewer records",
        summaryLimitBytes,
        shrunkPartitions > 0
            ? "dropped the oldest segments of "
                + shrunkPartitions
                + " partitions, so the brokers serve those times"
            : "none can be dropped, so the server may run out of memory");
  }

  /** Logs the result of the startup preload. */
  public void preloadFinished(PreloadStatus status, String warning, long elapsedMs) {
    String outcome = warning.isEmpty() ? "done" : "partial";
    LOG.infof(
        "preload: %s segments=%d/%d bytes=%d budget=%d ms=%d",
        outcome,
        status.loadedCount(),
        status.loadedCount() + status.unloadedCount(),
        status.loadedBytes(),
        status.budgetBytes(),
        elapsedMs);
    if (!warning.isEmpty()) {
      LOG.infof("preload: %s", warning);
    }
  }
}
