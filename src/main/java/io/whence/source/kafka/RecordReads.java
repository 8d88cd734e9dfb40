package io.whence.source.kafka;

import com.google.common.collect.Maps;
import io.smallrye.mutiny.Uni;
import io.whence.kafka.Outages;
import io.whence.kafka.Retries;
import io.whence.kafka.RetryPolicy;
import io.whence.kafka.protocol.read.FetchRange;
import io.whence.kafka.protocol.read.RangeFetcher;
import io.whence.kafka.protocol.read.ReadConnections;
import io.whence.log.LogSnapshot;
import io.whence.log.StoredRecord;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.KafkaWait;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.remote.Brokers;
import io.whence.source.BrokerWait;
import io.whence.source.PartitionLogs;
import io.whence.source.ReadRange;
import io.whence.source.RecordScan;
import io.whence.source.kafka.admin.KafkaAdmin;
import io.whence.source.kafka.replica.FollowedTopic;
import io.whence.source.kafka.replica.KafkaPartition;
import io.whence.source.kafka.replica.LeaderBounds;
import io.whence.source.kafka.replica.LeaderResponses;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Reads records from the brokers for the read and scan requests of a Kafka source. Older brokers
 * address topics by name, so this class checks that a topic was not recreated during the read.
 * Thread-safe.
 */
final class RecordReads {
  private static final Duration MIN_RETRY_TIME = Duration.ofSeconds(1);

  private final ServedTopics servedTopics;
  private final KafkaAdmin admin;
  private final Brokers leaders;
  private final ReadConnections connections;
  private final MetadataChecks checks;

  private final LongConsumer onBytesDownloaded;
  private final KafkaRecordReader reader;
  private final Outages<TopicPartition> outages;
  private final Retries<TopicPartition> retries;
  private final Retries<String> topicRetries;

  RecordReads(
      String source,
      ServedTopics servedTopics,
      KafkaAdmin admin,
      Brokers leaders,
      MetadataChecks checks,
      KafkaOptions.Timing timing,
      LongConsumer onBytesDownloaded) {
    this.servedTopics = servedTopics;
    this.admin = admin;
    this.leaders = leaders;
    this.connections = new ReadConnections(admin.clients(), timing.request());
    this.checks = checks;

    this.onBytesDownloaded = onBytesDownloaded;
    this.reader = new KafkaRecordReader(source, timing.request());
    this.outages = new Outages<>(timing.retries());
    this.retries = new Retries<>(timing.retries(), outages);
    this.topicRetries = new Retries<>(timing.retries());
  }

  ReadConnections connections() {
    return connections;
  }

  Uni<PartitionLogs> bounds(FollowedTopic topic, List<Integer> partitions, BrokerWait wait) {
    return LeaderBounds.list(leaders, topic, partitions, retries, wait);
  }

  Uni<LogSnapshot> snapshot(TopicPartition partition, BrokerWait wait) {
    return bounds(servedTopics.require(partition.topic()), List.of(partition.partition()), wait)
        .map(logs -> logs.snapshot(partition.partition()));
  }

  RecordScan scan(
      List<RecordScan.Range> ranges, IsolationLevel isolation, Cancellation cancellation) {
    return scan(ranges, isolation, cancellation, fetcher -> {});
  }

  private RecordScan scan(
      List<RecordScan.Range> ranges,
      IsolationLevel isolation,
      Cancellation cancellation,
      Consumer<RangeFetcher> configure) {
    Map<String, KafkaPartition> byTopic = new HashMap<>();
    List<FetchRange> fetchRanges = new ArrayList<>();
    for (RecordScan.Range range : ranges) {
      KafkaPartition partition = requirePartition(range.partition());
      byTopic.put(range.partition().topic(), partition);
      fetchRanges.add(
          new FetchRange(
              range.partition(),
              partition.topicId(),
              range.startOffset(),
              range.endOffset(),
              range.lastEpoch()));
    }
    RangeFetcher fetcher =
        new RangeFetcher(connections, outages, fetchRanges, isolation, onBytesDownloaded);
    configure.accept(fetcher);
    return new BrokerScan(
        fetcher, () -> requireSameTopics(byTopic.values(), cancellation), cancellation);
  }

  /** Reads a page. If the leader fails, waits for the next one without a thread or read permit. */
  Uni<List<StoredRecord>> readWhenAvailable(LogSnapshot log, ReadRange range, BrokerWait wait) {
    Cancellation cancellation = wait.cancellation();
    if (outages.isFailing(range.partition())) {
      return readAfterWaiting(log, range, wait);
    }
    Optional<RecordScan> first = pageScan(log, range, cancellation, RangeFetcher::failFast);
    try {
      return Uni.createFrom().item(read(first, range, wait));
    } catch (WhenceException e) {
      if (e.reason() != ErrorReason.LEADER_UNAVAILABLE
          || first.filter(scan -> ranOutOfTimeUnderQuota(scan, cancellation)).isPresent()) {
        throw e;
      }
      return readAfterWaiting(log, range, wait);
    }
  }

  private static boolean ranOutOfTimeUnderQuota(RecordScan scan, Cancellation cancellation) {
    return scan.throttledMs() > RetryPolicy.MAX_THROTTLED_WAIT.toMillis()
        || (scan.throttledMs() > 0 && cancellation.remainingNanos() < MIN_RETRY_TIME.toNanos());
  }

  private Uni<List<StoredRecord>> readAfterWaiting(
      LogSnapshot log, ReadRange range, BrokerWait wait) {
    int number = range.partition().partition();
    FollowedTopic topic = servedTopics.require(range.partition().topic());
    return LeaderBounds.query(leaders, topic, List.of(number), retries, wait)
        .map(logs -> logs.snapshot(number)) // Throws if the partition is still unavailable.
        .map(unused -> pageScan(log, range, wait.cancellation(), fetcher -> {}))
        .map(scan -> read(scan, range, wait));
  }

  private List<StoredRecord> read(Optional<RecordScan> scan, ReadRange range, BrokerWait wait) {
    Cancellation cancellation = wait.cancellation();
    KafkaPartition partition = requirePartition(range.partition());
    try (KafkaWait unused = KafkaWait.begin()) {
      List<StoredRecord> records =
          scan.map(page -> reader.read(page, range, cancellation)).orElse(List.of());
      // The response copies the records.
      wait.memory().reserve(2 * records.stream().mapToLong(StoredRecord::heapBytes).sum());
      // The bounds were listed by name, so an empty page needs a check too.
      scan.ifPresentOrElse(
          RecordScan::verifyTopics, () -> requireSameTopics(List.of(partition), cancellation));
      return records;
    }
  }

  /** Returns a scan, which has not connected yet, or empty at the end of the log. */
  private Optional<RecordScan> pageScan(
      LogSnapshot log,
      ReadRange range,
      Cancellation cancellation,
      Consumer<RangeFetcher> configure) {
    long end = log.endOffset(range.isolation());
    if (range.offset() >= end) {
      return Optional.empty();
    }
    var rest = new RecordScan.Range(range.partition(), range.offset(), end, -1);
    return Optional.of(
        scan(
            List.of(rest),
            range.isolation(),
            cancellation,
            configure.andThen(fetcher -> fetcher.expectAtMost(range.maxRecords()))));
  }

  /** Retries, because a request can go to a broker that hangs. */
  private void requireSameTopics(Collection<KafkaPartition> partitions, Cancellation cancellation) {
    Map<String, KafkaPartition> byTopic =
        Maps.uniqueIndex(partitions, each -> each.partition().topic());
    Map<String, WhenceException> failures =
        BrokerWait.block(
            cancellation,
            wait ->
                topicRetries.run(
                    byTopic.keySet(),
                    cancellation,
                    wait::backOff,
                    (names, timeout) ->
                        wait.await(timeout, () -> admin.topicIds(names), Map::values)
                            .map(
                                ids ->
                                    compareIds(Maps.filterKeys(byTopic, ids::containsKey), ids))));
    Optional<WhenceException> failure =
        failures.values().stream()
            .min(Comparator.comparing(each -> each.reason() == ErrorReason.LEADER_UNAVAILABLE));
    if (failure.isPresent()) {
      throw failure.get();
    }
  }

  private Map<String, WhenceException> compareIds(
      Map<String, KafkaPartition> byTopic, Map<String, CompletableFuture<TopicId>> ids) {
    ids.forEach(
        (topic, response) ->
            Optional.ofNullable(response.exceptionally(failure -> null).getNow(null))
                .ifPresent(id -> checks.onTopicMetadata(topic, id, 0)));
    Map<String, WhenceException> failures = new HashMap<>();
    byTopic.forEach(
        (topic, partition) -> {
          try {
            LeaderResponses.requireSameTopic(partition, ids);
          } catch (WhenceException e) {
            failures.put(topic, e);
          }
        });
    return failures;
  }

  private KafkaPartition requirePartition(TopicPartition partition) {
    return servedTopics.require(partition.topic()).partitionIdentifier(partition.partition());
  }
}
