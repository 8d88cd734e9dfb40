package io.whence.ops;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.whence.log.file.LogEvents;
import io.whence.model.TopicPartition;
import jakarta.inject.Singleton;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.jboss.logging.Logger;

/** Updates metrics and writes log messages for storage events. Thread-safe. */
@Singleton
public class LogMetrics implements LogEvents {
  private static final Logger LOG = Logger.getLogger("io.whence.log");

  private final MeterRegistry registry;
  private final Timer flushes;
  private final Counter batches;
  private final Counter rolls;
  private final Counter retentionBlocked;
  private final Counter warnings;

  LogMetrics(MeterRegistry registry) {
    this.registry = registry;
    this.flushes = LogMetric.FLUSH.timer(registry);
    this.batches = LogMetric.BATCHES.counter(registry);
    this.rolls = LogMetric.ROLLS.counter(registry);
    this.retentionBlocked = LogMetric.RETENTION_BLOCKED.counter(registry);
    this.warnings = LogMetric.WARNINGS.counter(registry);
  }

  @Override
  public void flushed(TopicPartition partition, int batchCount, long nanos) {
    flushes.record(nanos, TimeUnit.NANOSECONDS);
    batches.increment(batchCount);
  }

  @Override
  public void rolled(TopicPartition partition, long baseOffset) {
    rolls.increment();
    LOG.debugf("segment rolled: partition=%s baseOffset=%d", partition, baseOffset);
  }

  @Override
  public void splitting(TopicPartition partition, long baseOffset, long sizeBytes) {
    LOG.infof(
        "splitting a large segment of an earlier release: partition=%s baseOffset=%d bytes=%d",
        partition, baseOffset, sizeBytes);
  }

  @Override
  public void trimmed(TopicPartition partition, long logStartOffset, String reason) {
    LogMetric.TRIMS.counter(registry, reason).increment();
    LOG.infof(
        "log start offset advanced: partition=%s logStartOffset=%d reason=%s",
        partition, logStartOffset, reason);
  }

  @Override
  public void retentionBlocked(TopicPartition partition, long baseOffset, long timestampMs) {
    retentionBlocked.increment();
    LOG.warnf(
        "retention blocked by a future timestamp: partition=%s baseOffset=%d"
            + " timestampMs=%d; set retention.future.timestamps=ignore to delete the segment",
        partition, baseOffset, timestampMs);
  }

  @Override
  public void warned(TopicPartition partition, String warning) {
    warnings.increment();
    LOG.warnf("partition=%s: %s", partition, warning);
  }

  @Override
  public void corruptionFound(Path log, long position, String expected, String found) {
    warnings.increment();
    LOG.warnf(
        "corrupt log segment: file=%s position=%d expected=%s found=%s",
        log, position, expected, found);
  }

  /** Registers the gauge of known corrupt regions. */
  public void registerCorruptRegionGauge(IntSupplier regionCount) {
    LogMetric.DAMAGES.gauge(registry, regionCount::getAsInt);
  }

  public void warned(String source, String warning) {
    warnings.increment();
    LOG.warnf("source=%s warning=%s", source, warning);
  }
}
