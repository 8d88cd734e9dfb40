package io.whence.app;

import io.whence.app.config.GroupsConfig;
import io.whence.app.threads.NamedThreads;
import io.whence.app.threads.PeriodicThread;
import io.whence.commit.local.EmbeddedGroupOffsets;
import io.whence.ops.GroupMetrics;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;

/**
 * Periodically expires consumer group offsets and compacts the offsets log of the embedded source
 * (the logs that Whence itself stores). Both tasks run on a dedicated thread. Not thread-safe.
 */
final class GroupMaintenance implements AutoCloseable {
  private static final Logger LOG = Logger.getLogger("io.whence.app.GroupUpkeep");
  private static final int STOP_TIMEOUT_SECONDS = 5;

  private final String source;
  private final EmbeddedGroupOffsets groups;
  private final GroupMetrics metrics;
  private final ScheduledExecutorService scheduler =
      new PeriodicThread(new NamedThreads("whence-groups"));

  private GroupMaintenance(String source, EmbeddedGroupOffsets groups, GroupMetrics metrics) {
    this.source = source;
    this.groups = groups;
    this.metrics = metrics;
  }

  /**
   * Schedules the expiry and compaction tasks. Each task runs for the first time after its
   * configured interval.
   */
  static GroupMaintenance start(
      String source, EmbeddedGroupOffsets groups, GroupsConfig config, GroupMetrics metrics) {
    GroupMaintenance maintenance = new GroupMaintenance(source, groups, metrics);
    groups.warnings().forEach(warning -> metrics.recordWarning(source, warning));
    metrics.update(groups.offsetCounts());
    maintenance.schedule(config.expiryInterval(), "expire", maintenance::expire);
    maintenance.schedule(config.compactionInterval(), "compact", maintenance::compact);
    return maintenance;
  }

  private void schedule(Duration interval, String name, Task task) {
    ScheduledFuture<?> unused =
        scheduler.scheduleWithFixedDelay(
            () -> run(name, task), interval.toMillis(), interval.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Runs a task and reports any failure instead of throwing, so that the task stays scheduled. */
  private void run(String name, Task task) {
    try {
      task.run();
    } catch (IOException | RuntimeException e) {
      reportFailure(name, e);
    }
  }

  private void reportFailure(String name, Throwable failure) {
    metrics.recordWarning(source, name + " failed, retrying: " + failure.getMessage());
    LOG.debug("group offset maintenance failed", failure);
  }

  private void expire() {
    CompletionStage<Integer> unused =
        groups
            .expire()
            .whenComplete(
                (count, failure) -> {
                  if (failure == null) {
                    metrics.recordExpiredOffsets(count);
                  } else {
                    reportFailure("expire", failure);
                  }
                });
  }

  private void compact() throws IOException {
    metrics.recordCompactedRecords(groups.compact());
    metrics.update(groups.offsetCounts());
  }

  /**
   * Stops scheduling and waits for the running task. The task is not interrupted, because an
   * interrupt would close the file channels that it is using.
   */
  @Override
  public void close() throws InterruptedException {
    scheduler.shutdown();
    if (!scheduler.awaitTermination(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      LOG.warnf("timed out stopping group offset maintenance: source=%s", source);
    }
  }

  @FunctionalInterface
  private interface Task {
    void run() throws IOException;
  }
}
