package io.whence.source.kafka;

import com.google.common.collect.Maps;
import io.whence.log.LogSnapshot;
import io.whence.model.OffsetRange;
import io.whence.model.TopicPartition;
import io.whence.source.ExpectedDownload;
import io.whence.source.kafka.admin.KafkaAdmin;
import io.whence.source.kafka.index.IndexDemand;
import io.whence.source.kafka.replica.FollowedPartition;
import io.whence.source.kafka.replica.FollowedTopic;
import io.whence.source.kafka.replica.LeaderOffset;
import io.whence.text.ByteSizes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.jboss.logging.Logger;

/**
 * Uses ListOffsets and DescribeLogDirs to estimate how much data must be downloaded from Kafka to
 * index topics. Thread-safe.
 */
final class DownloadForecast {
  private static final Logger LOG = Logger.getLogger("io.whence.kafka");
  private static final String SEPARATOR_LINE = "*".repeat(100);
  private static final long LARGE_BYTES = 10_000_000_000L;

  /**
   * The number of offsets above which a warning is logged if the size in bytes is unknown. At 1 kB
   * per record, this corresponds to {@link #LARGE_BYTES}.
   */
  private static final long LARGE_OFFSETS = 10_000_000;

  private final String source;
  private final KafkaAdmin admin;

  /** Provides the timestamp from which each topic should be indexed. */
  private final IndexDemand demand;

  private final KafkaOptions options;
  private volatile List<String> startupWarnings = List.of();

  DownloadForecast(String source, KafkaAdmin admin, IndexDemand demand, KafkaOptions options) {
    this.source = source;
    this.admin = admin;
    this.demand = demand;
    this.options = options;
  }

  /**
   * The range of a partition's offsets that is already indexed, and the timestamp from which the
   * partition should be indexed.
   */
  private record Replica(OffsetRange indexed, long fromMs) {
    OffsetSpec start() {
      if (fromMs == IndexDemand.LOG_END) {
        return OffsetSpec.latest();
      }
      return fromMs == 0 ? OffsetSpec.earliest() : OffsetSpec.forTimestamp(fromMs);
    }
  }

  /**
   * Estimates and logs the startup download on a new thread, once {@code replicasOpened} completes.
   */
  void reportEstimateAfter(
      CompletionStage<Void> replicasOpened, Supplier<List<FollowedPartition>> partitions) {
    replicasOpened.thenRunAsync(
        () -> reportEstimate(partitions.get()),
        task -> options.resources().threads().newThread(task).start());
  }

  private void reportEstimate(List<FollowedPartition> partitions) {
    Map<TopicPartition, Replica> replicas = new HashMap<>();
    for (FollowedPartition partition : partitions) {
      replicas.put(
          partition.partition(),
          new Replica(indexedRange(partition), demand.fromMs(partition.topicId())));
    }
    List<LogSnapshot> stored =
        partitions.stream().map(replica -> replica.log().snapshot()).toList();
    long freeBytes = options.directory().toFile().getUsableSpace();
    try {
      ExpectedDownload download = replicas.isEmpty() ? ExpectedDownload.NONE : estimate(replicas);
      Optional<String> largeDownload = warning(source, download, demand.isOnDemand());
      largeDownload.ifPresent(
          text ->
              LOG.warnf(
                  "%n%s%nLARGE DOWNLOAD: source '%s' %s%n%s",
                  SEPARATOR_LINE, source, text, SEPARATOR_LINE));
      long budgetBytes = options.resources().memory().timelines().budgetBytes();
      IndexForecast index = IndexForecast.of(stored, download, budgetBytes, freeBytes);
      Optional<String> smallVolume = index.volumeWarning(source, options.directory());
      smallVolume.ifPresent(text -> LOG.warnf("source '%s': %s", source, text));
      startupWarnings = Stream.concat(largeDownload.stream(), smallVolume.stream()).toList();
      options.resources().events().downloadEstimated(source, download, index);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      options.resources().events().taskFailed(source, e);
    }
  }

  /**
   * Returns a warning if the download is expected to exceed 10 GB. The warning explains how to
   * avoid the download.
   */
  static Optional<String> warning(String source, ExpectedDownload download, boolean onDemand) {
    boolean hasUnknownSizes = download.partitionsOfUnknownSize() > 0;
    if (download.bytes() <= LARGE_BYTES
        && !(hasUnknownSizes && download.offsets() > LARGE_OFFSETS)) {
      return Optional.empty();
    }
    String size =
        download.bytes() > LARGE_BYTES
            ? (hasUnknownSizes ? "at least " : "about ") + ByteSizes.format(download.bytes())
            : download.offsets() + " records of unknown size";
    String alternative =
        onDemand
            ? "To stop indexing a topic, run whence index drop TOPIC"
            : "To index only the topics that are queried, restart with -Dwhence.kafka."
                + source
                + ".start=on-demand; for single queries, use the CLI with --bootstrap-server";
    return Optional.of("needs to download " + size + " from Kafka for its index. " + alternative);
  }

  /** Returns the warnings about the startup download, until {@code finished} first returns true. */
  List<String> startupWarnings(BooleanSupplier finished) {
    if (!startupWarnings.isEmpty() && finished.getAsBoolean()) {
      startupWarnings = List.of();
    }
    return startupWarnings;
  }

  /**
   * Estimates the download for indexing a topic from the given time. It blocks on admin requests.
   *
   * @param indexed the offset range that other Whence nodes have already indexed, keyed by
   *     partition number
   */
  ExpectedDownload estimate(FollowedTopic topic, long fromMs, Map<Integer, OffsetRange> indexed)
      throws InterruptedException {
    Map<TopicPartition, Replica> replicas = new HashMap<>();
    for (int number = 0; number < topic.count(); number++) {
      OffsetRange range =
          topic.hasReplica(number)
              ? indexedRange(topic.partition(number))
              : indexed.getOrDefault(number, new OffsetRange(0, 0));
      replicas.put(
          new TopicPartition(topic.name(), number),
          new Replica(range, Math.max(demand.cutoffMs(), fromMs)));
    }
    return estimate(replicas);
  }

  private static OffsetRange indexedRange(FollowedPartition replica) {
    LogSnapshot log = replica.log().snapshot();
    return new OffsetRange(log.firstOffset(), log.highWatermark());
  }

  private ExpectedDownload estimate(Map<TopicPartition, Replica> replicas)
      throws InterruptedException {
    Set<TopicPartition> partitionsWithLeader = admin.awaitLeaders(replicas.keySet()).keySet();
    var starts = offsets(partitionsWithLeader, name -> OffsetSpec.earliest());
    var localStarts = offsets(starts.keySet(), name -> OffsetSpec.earliestLocal());
    var firstOffsets =
        replicas.values().stream().allMatch(replica -> replica.fromMs == 0)
            ? starts
            : offsets(starts.keySet(), name -> Objects.requireNonNull(replicas.get(name)).start());
    var ends = offsets(starts.keySet(), name -> OffsetSpec.latest());
    var sizes = admin.awaitSizes(ends.keySet()).values();
    ExpectedDownload total = ExpectedDownload.NONE;
    for (Map.Entry<TopicPartition, Replica> replica : replicas.entrySet()) {
      TopicPartition name = replica.getKey();
      Long start = starts.get(name);
      Long first = firstOffsets.get(name);
      Long end = ends.get(name);
      if (start == null || first == null || end == null) {
        total = total.plus(ExpectedDownload.UNKNOWN);
        continue;
      }
      OffsetRange indexed = replica.getValue().indexed();
      long resumeAt = indexed.endOffset() > start ? indexed.endOffset() : end;
      long localStart = Math.min(end, Math.max(start, localStarts.getOrDefault(name, start)));
      var size = sizes.get(name);
      total =
          total.plus(
              ExpectedDownload.of(
                  Math.min(resumeAt, first < 0 ? end : first),
                  indexed,
                  new OffsetRange(localStart, end),
                  size == null ? 0 : size.sizeBytes()));
    }
    return total;
  }

  private Map<TopicPartition, Long> offsets(
      Set<TopicPartition> partitions, Function<TopicPartition, OffsetSpec> spec)
      throws InterruptedException {
    return Maps.transformValues(admin.awaitOffsets(partitions, spec), LeaderOffset::offset);
  }
}
