package io.whence.source.embedded;

import io.whence.log.leader.DataDirectory;
import io.whence.log.leader.PartitionLog;
import io.whence.model.TopicPartition;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Periodically applies retention to the embedded source's logs, and writes their recovery points to
 * the checkpoint file. Thread-safe.
 */
final class Maintenance {
  static final Comparator<TopicPartition> BY_TOPIC_AND_PARTITION =
      Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

  private static final long CHECKPOINT_INTERVAL_SECONDS = 60;

  private final EmbeddedOptions options;
  private final DataDirectory dataDirectory;
  private final Supplier<List<PartitionLog>> logs;
  private @Nullable ScheduledFuture<?> retentionTask;
  private @Nullable ScheduledFuture<?> checkpointTask;

  Maintenance(
      EmbeddedOptions options, DataDirectory dataDirectory, Supplier<List<PartitionLog>> logs) {
    this.options = options;
    this.dataDirectory = dataDirectory;
    this.logs = logs;
  }

  synchronized void start() {
    long retentionMs = options.retentionInterval().toMillis();
    retentionTask =
        options
            .scheduler()
            .scheduleWithFixedDelay(
                this::applyRetention, retentionMs, retentionMs, TimeUnit.MILLISECONDS);
    checkpointTask =
        options
            .scheduler()
            .scheduleWithFixedDelay(
                this::storeRecoveryPoints,
                CHECKPOINT_INTERVAL_SECONDS,
                CHECKPOINT_INTERVAL_SECONDS,
                TimeUnit.SECONDS);
  }

  synchronized void stop() {
    if (retentionTask != null) {
      retentionTask.cancel(false);
    }
    if (checkpointTask != null) {
      checkpointTask.cancel(false);
    }
  }

  private void applyRetention() {
    for (PartitionLog log : logs.get()) {
      try {
        log.applyRetention(dataDirectory);
      } catch (IOException | RuntimeException e) {
        // Continue with the other logs. The next run retries this log.
        options.events().warned(log.partition(), "retention failed: " + e);
      }
    }
  }

  private void storeRecoveryPoints() {
    try {
      dataDirectory.storeRecoveryPoints(this::highWatermarks);
    } catch (IOException | RuntimeException e) {
      // Only warn: the previous checkpoint remains valid, and an exception would cancel all future
      // runs of this task.
      logs.get().stream()
          .findFirst()
          .ifPresent(
              log ->
                  options
                      .events()
                      .warned(log.partition(), "could not store recovery points: " + e));
    }
  }

  private Map<TopicPartition, Long> highWatermarks() {
    Map<TopicPartition, Long> offsets = new TreeMap<>(BY_TOPIC_AND_PARTITION);
    for (PartitionLog log : logs.get()) {
      offsets.put(log.partition(), log.snapshot().highWatermark());
    }
    return offsets;
  }
}
