package io.whence.source.kafka;

import io.whence.kafka.BackgroundTask;
import io.whence.kafka.Bandwidth;
import io.whence.kafka.Deadline;
import io.whence.kafka.protocol.lookup.LeaderClient;
import io.whence.model.Durations;
import io.whence.model.ScanInterval;
import io.whence.source.DownloadPurpose;
import io.whence.source.kafka.admin.CleanupPolicies;
import io.whence.source.kafka.admin.KafkaAdmin;
import io.whence.source.kafka.compaction.CompactionChecks;
import io.whence.source.kafka.compaction.CompactionFetcher;
import io.whence.source.kafka.compaction.RereadBackoff;
import io.whence.source.kafka.replica.FollowedPartition;
import io.whence.text.ByteSizes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Removes records from the local replicas after Kafka's log cleaner has removed them from the
 * leader. Kafka does not notify clients of compaction, so one thread polls each topic's {@code
 * cleanup.policy}, and another thread checks the compacted partitions for removed records. A check
 * may have to fetch a whole partition again, which can take minutes, so a single thread would be
 * slow to detect policy changes. Thread-safe.
 */
final class CompactionMonitor implements AutoCloseable {
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  /** The interval at which the policies of new replicas are read. */
  private static final Duration MAX_POLL_INTERVAL = Duration.ofMillis(500);

  private final String source;
  private final Supplier<List<FollowedPartition>> replicas;
  private final KafkaEvents events;
  private final LeaderClient leaders;
  private final CompactionFetcher fetcher;
  private final CleanupPolicies policies;
  private final CompactionChecks checks;
  private final DownloadLedger downloads;
  private final Duration interval;
  private final Duration pollInterval;
  private final BackgroundTask policyTask;
  private final BackgroundTask checkTask;

  CompactionMonitor(
      String source,
      Supplier<List<FollowedPartition>> replicas,
      KafkaAdmin admin,
      KafkaOptions options,
      Bandwidth bandwidth,
      DownloadLedger downloads) {
    this.downloads = downloads;
    this.source = source;
    this.replicas = replicas;
    this.events = options.resources().events();
    this.interval = options.timing().compactionCheck();
    Duration refresh = options.timing().refresh();
    // Use a separate client, so that compaction checks never delay lookups.
    this.leaders =
        new LeaderClient(
            "compaction",
            admin.clients(),
            options.timing().request(),
            0,
            options.resources().threads(),
            this::recordRefetchedBytes);
    this.fetcher = new CompactionFetcher(leaders, admin, bandwidth);
    this.policies =
        new CleanupPolicies(admin, refresh.isZero() ? interval : min(interval, refresh));
    this.checks =
        new CompactionChecks(
            admin,
            policies,
            fetcher,
            interval,
            (partition, count) -> events.compactedRecordsRemoved(source, partition, count));
    this.pollInterval = min(interval, MAX_POLL_INTERVAL);
    this.policyTask = new BackgroundTask(options.resources().threads(), this::pollPolicies);
    this.checkTask = new BackgroundTask(options.resources().threads(), this::runChecks);
  }

  private void recordRefetchedBytes(long bytes) {
    downloads.add(DownloadPurpose.COMPACTION, bytes);
    events.fetchedForCompactionCheck(source, bytes);
  }

  private static Duration min(Duration first, Duration second) {
    return first.compareTo(second) < 0 ? first : second;
  }

  void start() {
    policyTask.start();
    checkTask.start();
  }

  private void pollPolicies() throws InterruptedException {
    repeat(policyTask, () -> pollInterval, () -> policies.poll(replicas.get()));
  }

  private void runChecks() throws InterruptedException {
    repeat(
        checkTask,
        () -> min(interval, ScanInterval.of(pollInterval, replicas.get().size())),
        () -> checks.run(replicas.get()));
  }

  private void repeat(BackgroundTask task, Supplier<Duration> pause, BackgroundTask.Body step)
      throws InterruptedException {
    do {
      try {
        step.run();
      } catch (RuntimeException e) {
        if (!task.isStopped()) {
          events.taskFailed(source, e);
        }
      }
    } while (task.pause(pause.get()));
  }

  /**
   * Returns a warning if DescribeLogDirs failed. Without the log sizes, every check has to download
   * the compacted partitions again.
   */
  Optional<String> logSizesUnavailableWarning() {
    return checks
        .sizeFailure()
        .map(
            cause ->
                ("DescribeLogDirs failed, so every compaction check downloads the compacted"
                        + " partitions again: %s in the last 24 hours. While nothing is removed,"
                        + " checks back off to one every %s. Grant Describe on the cluster, raise"
                        + " compaction-check or exclude those topics. Cause: %s")
                    .formatted(
                        ByteSizes.format(downloads.bytesInLastDay(DownloadPurpose.COMPACTION)),
                        Durations.format(interval.multipliedBy(RereadBackoff.MAX_INTERVALS)),
                        cause));
  }

  List<String> warnings() {
    List<String> all = new ArrayList<>(policies.warnings());
    all.addAll(checks.warnings());
    return all;
  }

  @Override
  public void close() {
    policyTask.stop();
    checkTask.stop();
    fetcher.stop();
    leaders.close();
    Deadline deadline = Deadline.in(CLOSE_TIMEOUT);
    checkTask.awaitStop(deadline);
    policyTask.awaitStop(deadline);
  }
}
