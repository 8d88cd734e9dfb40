package io.whence.ops;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.whence.cluster.Node;
import io.whence.kafka.KafkaFault;
import io.whence.model.FailureText;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.source.ExpectedDownload;
import io.whence.source.kafka.IndexForecast;
import io.whence.source.kafka.KafkaEvents;
import io.whence.text.ByteSizes;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;

/**
 * Updates metrics and writes log messages for the replication events of one Kafka source. Log
 * messages and metric labels call a fetcher a "lane", and use "following" to mean replicating.
 * Thread-safe.
 */
final class ReplicationMetrics implements KafkaEvents {
  private static final Logger LOG = Logger.getLogger("io.whence.kafka");
  private static final long LARGE_DOWNLOAD_BYTES = 1L << 30;

  private final String source;
  private final MeterRegistry registry;
  private final Counter refreshFailures;
  private final Counter repairs;
  private final Counter truncations;
  private final Counter removedRecords;
  private final Counter taskFailures;

  /** Tasks retry several times a second, but each failure is logged once a minute. */
  private final Cache<String, Boolean> loggedTaskFailures =
      CacheBuilder.newBuilder().maximumSize(1_000).expireAfterWrite(Duration.ofMinutes(1)).build();

  private final Map<String, FetcherMeters> fetchers = new ConcurrentHashMap<>();

  /** The last kind of failure logged for each partition, used to suppress repeated warnings. */
  private final Map<TopicPartition, String> loggedFailures = new ConcurrentHashMap<>();

  ReplicationMetrics(String source, MeterRegistry registry) {
    this.source = source;
    this.registry = registry;
    // Register the meters now. Otherwise, Prometheus alerts that use increase() would miss the
    // first event.
    this.refreshFailures = KafkaMetric.REFRESH_FAILURES.counter(registry, source);
    this.truncations = KafkaMetric.TRUNCATIONS.counter(registry, source);
    this.repairs = KafkaMetric.REPAIRS.counter(registry, source);
    this.removedRecords = KafkaMetric.REMOVED_RECORDS.counter(registry, source);
    this.taskFailures = KafkaMetric.TASK_FAILURES.counter(registry, source);
  }

  /**
   * One fetcher's meters, cached because a fetcher can handle thousands of responses per second.
   */
  private record FetcherMeters(
      Counter requests,
      Counter metadataRequests,
      Timer responses,
      Counter records,
      Counter bytes,
      Counter throttledMs,
      Counter throttledSeconds,
      Counter brokerFailures,
      Counter feedFailures,
      Counter fetcherFailures) {}

  private FetcherMeters meters(String fetcher) {
    FetcherMeters cached = fetchers.get(fetcher);
    return cached == null ? fetchers.computeIfAbsent(fetcher, this::register) : cached;
  }

  /**
   * Registers all of a fetcher's meters at the same time. If each were registered on first use,
   * Prometheus alerts that use increase() would miss the first event.
   */
  private FetcherMeters register(String fetcher) {
    return new FetcherMeters(
        KafkaMetric.REQUESTS.counter(registry, source, fetcher),
        KafkaMetric.METADATA_REQUESTS.counter(registry, source, fetcher),
        KafkaMetric.ANSWERS.timer(registry, source, fetcher),
        KafkaMetric.RECORDS.counter(registry, source, fetcher),
        KafkaMetric.BYTES.counter(registry, source, fetcher),
        KafkaMetric.THROTTLED_MS.counter(registry, source, fetcher),
        KafkaMetric.THROTTLED_SECONDS.counter(registry, source, fetcher),
        KafkaMetric.BROKER_FAILURES.counter(registry, source, fetcher),
        KafkaMetric.FEED_FAILURES.counter(registry, source, fetcher),
        KafkaMetric.FETCHER_FAILURES.counter(registry, source, fetcher));
  }

  @Override
  public void fetchSent(String fetcher, int broker) {
    meters(fetcher).requests().increment();
  }

  @Override
  public void metadataRequested(String fetcher) {
    meters(fetcher).metadataRequests().increment();
  }

  @Override
  public void fetchCompleted(String fetcher, int broker, long records, long bytes, long nanos) {
    FetcherMeters meters = meters(fetcher);
    meters.responses().record(nanos, TimeUnit.NANOSECONDS);
    meters.records().increment((double) records);
    meters.bytes().increment((double) bytes);
  }

  @Override
  public void throttled(String fetcher, int broker, long millis) {
    meters(fetcher).throttledMs().increment((double) millis);
    meters(fetcher).throttledSeconds().increment(millis / 1000.0);
    LOG.debugf("throttled: lane=%s broker=%d ms=%d", fetcher, broker, millis);
  }

  @Override
  public void brokerFailed(String fetcher, int broker, String failure) {
    meters(fetcher).brokerFailures().increment();
    LOG.debugf("broker request failed: lane=%s: %s", fetcher, failure);
  }

  @Override
  public void partitionFailed(String fetcher, TopicPartition partition, KafkaFault fault) {
    String reason = fault.reason().name().toLowerCase(Locale.ROOT);
    KafkaMetric.PARTITION_FAILURES.counter(registry, source, fetcher, reason).increment();
    LOG.debugf("fetch failed: lane=%s partition=%s: %s", fetcher, partition, fault.message());
  }

  /** Reports a failure of a partition's feed, the callback that stores the fetched records. */
  @Override
  public void feedFailed(
      String fetcher, TopicPartition partition, int consecutiveFailures, RuntimeException failure) {
    meters(fetcher).feedFailures().increment();
    String kind =
        failure instanceof WhenceException whenceError
            ? whenceError.reason().name()
            : failure.getClass().getName();
    if (!kind.equals(loggedFailures.put(partition, kind)) || consecutiveFailures <= 1) {
      LOG.warnf(
          "replication failed, retrying: partition=%s: %s", partition, FailureText.of(failure));
    }
    LOG.debug("replication failed", failure);
  }

  @Override
  public void fetcherFailed(String fetcher, RuntimeException failure) {
    meters(fetcher).fetcherFailures().increment();
    LOG.warnf("fetcher failed, reconnecting: lane=%s: %s", fetcher, FailureText.of(failure));
    LOG.debug("fetcher failed", failure);
  }

  @Override
  public void refreshFailed(String sourceName, String problem) {
    LOG.warnf("topic refresh failed, retrying: source=%s: %s", sourceName, problem);
  }

  /**
   * Counts every failed topic refresh. In contrast, {@link #refreshFailed} is called only once per
   * cause, to log it.
   */
  @Override
  public void topicRefreshFinished(String sourceName, boolean succeeded) {
    if (!succeeded) {
      refreshFailures.increment();
    }
  }

  @Override
  public void taskFailed(String sourceName, RuntimeException failure) {
    taskFailures.increment();
    String problem =
        failure instanceof UncheckedIOException
            ? failure.getMessage() + "; check the volume of whence.kafka." + sourceName + ".dir"
            : failure.toString();
    if (loggedTaskFailures.asMap().putIfAbsent(problem, true) == null) {
      LOG.warnf("background task failed, retrying: source=%s: %s", sourceName, problem);
    }
    LOG.debug("task failed", failure);
  }

  @Override
  public void compactedRecordsRemoved(
      String sourceName, TopicPartition partition, long recordCount) {
    removedRecords.increment((double) recordCount);
    LOG.infof(
        "removed records compacted by Kafka: source=%s partition=%s records=%d",
        sourceName, partition, recordCount);
  }

  @Override
  public void repairStarted(String sourceName, TopicPartition partition, long fromOffset) {
    repairs.increment();
    LOG.warnf(
        "local replica is corrupt, refetching: source=%s partition=%s fromOffset=%d",
        sourceName, partition, fromOffset);
  }

  @Override
  public void logTruncated(
      String sourceName, TopicPartition partition, long previousEnd, long newEnd) {
    truncations.increment();
    LOG.warnf(
        "Kafka truncated a partition: source=%s partition=%s previousEnd=%d newEnd=%d",
        sourceName, partition, previousEnd, newEnd);
  }

  @Override
  public void replicationProgressChanged(
      String sourceName, int partitionCount, int caughtUpCount, String failureSummary) {
    if (failureSummary.isEmpty()) {
      LOG.infof(
          "following: source=%s partitions=%d caught_up=%d",
          sourceName, partitionCount, caughtUpCount);
    } else {
      LOG.warnf(
          "following with errors: source=%s partitions=%d caught_up=%d: %s",
          sourceName, partitionCount, caughtUpCount, failureSummary);
    }
  }

  @Override
  public void downloadEstimated(String sourceName, ExpectedDownload download, IndexForecast index) {
    StringBuilder notes = new StringBuilder();
    if (index.memoryBytes() > index.budgetBytes()) {
      notes.append(
          "; all sources share %s of index memory, so lookups of older times read the disk"
              .formatted(ByteSizes.format(index.budgetBytes())));
    }
    if (download.partitionsOfUnknownSize() > 0) {
      notes
          .append("; the size omits ")
          .append(download.partitionsOfUnknownSize())
          .append(" partitions whose leaders did not report a size");
    }
    if (download.remoteOffsets() > 0) {
      notes
          .append("; ")
          .append(download.remoteOffsets())
          .append(" offsets are read from remote (tiered) storage");
    }
    if (download.remoteOffsets() > 0 || download.bytes() > LARGE_DOWNLOAD_BYTES) {
      notes
          .append("; to limit the download, set whence.kafka.")
          .append(sourceName)
          .append(".start, .index-retention or .bandwidth");
    }
    LOG.infof(
        "expected download: source=%s offsets=%d megabytes=%d indexMemoryMegabytes=%d-%d"
            + " diskMegabytes=%d-%d%s",
        sourceName,
        download.offsets(),
        Math.round(download.bytes() / 1e6),
        Math.round(index.memoryBytes() / 1e6),
        Math.round(index.maxMemoryBytes() / 1e6),
        Math.round(index.minDiskBytes() / 1e6),
        Math.round(index.maxDiskBytes() / 1e6),
        notes);
  }

  @Override
  public void fetchedForLookups(long bytes) {
    KafkaMetric.BYTES.counter(registry, source, source + "-lookups").increment((double) bytes);
  }

  @Override
  public void fetchedForCompactionCheck(String sourceName, long bytes) {
    KafkaMetric.BYTES.counter(registry, source, source + "-compaction").increment((double) bytes);
  }

  @Override
  public void membershipChanged(String group, List<Node> nodes) {
    KafkaMetric.CLUSTER_CHANGES.counter(registry, source).increment();
    LOG.infof(
        "cluster changed: group=%s nodes=%s",
        group,
        nodes.stream()
            .map(node -> node.member().id() + " " + node.state().name().toLowerCase(Locale.ROOT))
            .toList());
  }

  @Override
  public void membershipFailed(String group, String problem) {
    LOG.errorf("not an active cluster member, retrying: source=%s: %s", source, problem);
  }
}
