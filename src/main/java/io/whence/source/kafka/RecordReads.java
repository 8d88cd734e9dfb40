package io.whence.source.kafka;

import io.whence.kafka.Deadline;
import io.whence.kafka.protocol.read.FetchRange;
import io.whence.log.LogSnapshot;
import io.whence.log.StoredRecord;
import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.model.KafkaWait;
import io.whence.model.TopicPartition;
import io.whence.source.BrokerWait;
import io.whence.source.ReadRange;
import io.whence.source.RecordScan;
import io.whence.source.kafka.replica.KafkaPartition;
import io.whence.source.kafka.replica.LeaderBounds;
import io.whence.source.kafka.replica.LeaderResponses;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * Reads records from the brokers for the read and scan requests of a Kafka source. Older brokers
 * address topics by name, so this class checks that a topic was not recreated during the read.
 * Thread-safe.
 */
final class RecordReads {
  private final ServedTopics servedTopics;
  private final KafkaAdmin admin;
  private final MetadataChecks checks;
  private final KafkaOptions.Timing timing;
  private final LongConsumer onBytesDownloaded;
  private final KafkaRecordReader reader;

  RecordReads(
      String source,
      ServedTopics servedTopics,
      KafkaAdmin admin,
      MetadataChecks checks,
      KafkaOptions.Timing timing,
      LongConsumer onBytesDownloaded) {
    this.servedTopics = servedTopics;
    this.admin = admin;
    this.checks = checks;
    this.timing = timing;
    this.onBytesDownloaded = onBytesDownloaded;
    this.reader = new KafkaRecordReader(source, timing.request());
  }

  LogSnapshot snapshot(TopicPartition partition, Cancellation cancellation) {
    int number = partition.partition();
    Deadline deadline = Deadline.in(timing.retries().timeout(cancellation));
    return LeaderBounds.list(
            admin, servedTopics.require(partition.topic()), List.of(number), deadline, cancellation)
        .snapshot(number);
  }

  RecordScan scan(
      List<RecordScan.Range> ranges, IsolationLevel isolation, Cancellation cancellation) {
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
    return new BrokerScan(
        admin.clients(),
        timing.request(),
        fetchRanges,
        isolation,
        () -> requireSameTopics(byTopic.values(), cancellation),
        onBytesDownloaded,
        cancellation);
  }

  List<StoredRecord> read(LogSnapshot log, ReadRange range, Cancellation cancellation) {
    KafkaPartition partition = requirePartition(range.partition());
    long end = log.endOffset(range.isolation());
    try (KafkaWait unused = KafkaWait.begin()) {
      List<StoredRecord> records = List.of();
      if (range.offset() < end) {
        var rest = new RecordScan.Range(range.partition(), range.offset(), end, -1);
        records =
            reader.read(scan(List.of(rest), range.isolation(), cancellation), range, cancellation);
      }
      requireSameTopics(List.of(partition), cancellation);
      return records;
    }
  }

  private void requireSameTopics(Collection<KafkaPartition> partitions, Cancellation cancellation) {
    List<String> names = partitions.stream().map(each -> each.partition().topic()).toList();
    Duration timeout = timing.retries().timeout(cancellation);
    var ids =
        BrokerWait.block(
            cancellation, wait -> wait.await(timeout, () -> admin.topicIds(names), Map::values));
    ids.forEach(
        (topic, response) ->
            Optional.ofNullable(response.exceptionally(failure -> null).getNow(null))
                .ifPresent(id -> checks.onTopicMetadata(topic, id, 0)));
    partitions.forEach(partition -> LeaderResponses.requireSameTopic(partition, ids));
  }

  private KafkaPartition requirePartition(TopicPartition partition) {
    return servedTopics.require(partition.topic()).partitionIdentifier(partition.partition());
  }
}
