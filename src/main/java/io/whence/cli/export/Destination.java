package io.whence.cli.export;

import com.google.common.base.Utf8;
import com.google.common.primitives.Longs;
import com.google.protobuf.CodedOutputStream;
import io.whence.cli.export.DestinationOptions.Partitioning;
import io.whence.cli.export.DestinationOptions.Timestamps;
import io.whence.cli.options.Client;
import io.whence.cli.output.BadInputException;
import io.whence.cli.output.CallFailedException;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.Plurals;
import io.whence.cli.serverless.LocalChannel;
import io.whence.v1.AppendRequest;
import io.whence.v1.AppendResult;
import io.whence.v1.Compression;
import io.whence.v1.DescribeTopicRequest;
import io.whence.v1.DescribeTopicResponse;
import io.whence.v1.RecordData;
import io.whence.v1.RecordHeader;
import io.whence.v1.TopicSummary;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The topic that the replay command copies records to. Validates each record against the topic's
 * configuration. Several threads may call {@link #append} while one thread prepares records.
 */
final class Destination implements AutoCloseable {
  private static final int MAX_BATCH_BYTES = 900 << 10; // Below the default max.message.bytes.
  private static final int BATCH_HEADER_BYTES = 61;
  private static final int RECORD_OVERHEAD_BYTES = 36;
  private static final int HEADER_OVERHEAD_BYTES = 15;

  final TopicSummary topic;

  /** Identifies the destination in messages, by its Whence source name or its broker addresses. */
  final String cluster;

  private final Client client;
  private final DestinationOptions options;
  private final Map<String, String> settings;
  private final OutputOptions output;
  private final Compression compression;
  private final boolean compacted;
  private final boolean logAppendTime;
  private final long maxMessageBytes;
  private final long maxAgeMs;
  private final long maxAheadMs;
  private long retentionMs;
  private boolean warnedOfMissingTimestamp;

  private Destination(
      Client client,
      DescribeTopicResponse description,
      DestinationOptions options,
      OutputOptions output) {
    this.client = client;
    this.topic = description.getTopic();
    this.settings = description.getConfigMap();
    this.options = options;
    this.output = output;
    cluster =
        client.localChannel().isPresent()
            ? "brokers " + options.brokers(output)
            : "source " + topic.getSource();
    compression = options.compression();
    String policy = settings.getOrDefault("cleanup.policy", "delete");
    compacted = policy.contains("compact");
    logAppendTime = "LogAppendTime".equals(settings.get("message.timestamp.type"));
    maxMessageBytes = numericSetting("max.message.bytes");
    retentionMs = policy.contains("delete") ? numericSetting("retention.ms") : Long.MAX_VALUE;
    long maxDifferenceMs = numericSetting("message.timestamp.difference.max.ms");
    maxAgeMs = Math.min(maxDifferenceMs, numericSetting("message.timestamp.before.max.ms"));
    maxAheadMs = Math.min(maxDifferenceMs, numericSetting("message.timestamp.after.max.ms"));
  }

  /**
   * Opens the destination topic, and throws if the topic is not writable. The destination takes
   * ownership of the client and closes it.
   */
  static Destination open(
      Client client, String source, DestinationOptions options, OutputOptions output) {
    try {
      client.localChannel().ifPresent(LocalChannel::allowAppends);
      DescribeTopicRequest request =
          TopicSummaries.request(source, options.topic).setCheckWritable(true).build();
      Destination destination =
          new Destination(client, client.log(log -> log.describeTopic(request)), options, output);
      destination.warnAboutSettings();
      return destination;
    } catch (RuntimeException e) {
      client.close();
      if (e instanceof CallFailedException) {
        output.warn("cannot replay to --to-topic " + options.topic + "; nothing was written");
      }
      throw e;
    }
  }

  /** Returns a numeric topic setting, or {@code Long.MAX_VALUE} if it is negative or unknown. */
  private long numericSetting(String setting) {
    return Optional.ofNullable(Longs.tryParse(settings.getOrDefault(setting, "")))
        .filter(value -> value >= 0)
        .orElse(Long.MAX_VALUE);
  }

  private void warnAboutSettings() {
    if (settings.isEmpty()) {
      warn("did not report its settings, so its retention and timestamp limits are not checked");
    }
    if (logAppendTime && options.timestamps == Timestamps.keep) {
      warn("has message.timestamp.type=LogAppendTime, which overwrites the original timestamps");
    }
    if (compacted) {
      warn("is compacted, so each copy replaces any newer value of its key");
    }
  }

  private void warn(String text) {
    output.progress("");
    output.warn(topic.getTopic() + " " + text);
  }

  /**
   * Returns whether the original and destination topics must have the same partition count, which
   * is the case unless the user has set {@code --partition-by}.
   */
  boolean requiresEqualPartitionCounts() {
    return options.partitioning == null;
  }

  /**
   * Throws if the original and destination topics have different partition counts. A copied record
   * keeps its partition number. If the counts differed, producers would later send records with the
   * same key to a different partition than the copy.
   */
  void requireSamePartitionCount(TopicSummary originalTopic) {
    if (originalTopic.getPartitionCount() != topic.getPartitionCount()) {
      throw new BadInputException(
          "--partition-by",
          "%s has %s and %s has %s; add --partition-by key to place records by their keys"
              .formatted(
                  originalTopic.getTopic(),
                  Plurals.count(originalTopic.getPartitionCount(), "partition"),
                  topic.getTopic(),
                  topic.getPartitionCount()));
    }
  }

  /**
   * Returns the destination partition of a record. With {@code --partition-by key}, a record
   * without a key is assigned by its original partition number.
   */
  int partition(ReplayRecord copy) {
    int count = topic.getPartitionCount();
    if (options.partitioning == Partitioning.key) {
      return copy.data().hasKey()
          ? KeyPartitioner.partition(copy.data().getKey(), count)
          : Math.max(0, copy.partition()) % count;
    }
    if (copy.partition() == ReplayRecord.NO_PARTITION) {
      throw rejectionError(copy, "has no partition; add one, or use --partition-by key");
    }
    requirePartition(copy.partition(), copy.location());
    return copy.partition();
  }

  /** Throws if the replay keeps partition numbers and the destination lacks this partition. */
  void requirePartition(int partition, String location) {
    if (options.partitioning != Partitioning.key && partition >= topic.getPartitionCount()) {
      throw new BadInputException(
          "--partition-by",
          "%s: %s has no partition %s; use --partition-by key"
              .formatted(location, topic.getTopic(), partition));
    }
  }

  /** Returns the record to append, or throws if the topic would reject it. */
  RecordData prepare(ReplayRecord copy) {
    RecordData original = copy.data();
    if (compacted && !original.hasKey()) {
      throw rejectionError(
          copy,
          "has no key, which the compacted topic "
              + topic.getTopic()
              + " requires; leave the record out, or use another topic");
    }
    if (options.timestamps == Timestamps.keep && !logAppendTime) {
      checkTimestamp(copy);
    }
    if (maxRecordBytes(original) + BATCH_HEADER_BYTES > maxMessageBytes
        && compression == Compression.COMPRESSION_NONE
        && singleRecordBatchBytes(original) > maxMessageBytes) {
      throw rejectionError(
          copy,
          "exceeds max.message.bytes=%s of %s; raise that setting, or add --compression zstd"
              .formatted(maxMessageBytes, topic.getTopic()));
    }
    return options.timestamps == Timestamps.now
        ? original.toBuilder().clearTimestampMs().build()
        : original;
  }

  /** Returns an upper bound of a record's size, both in a request and in a Kafka batch. */
  static int maxRecordBytes(RecordData record) {
    int size = RECORD_OVERHEAD_BYTES + record.getKey().size() + record.getValue().size();
    for (int i = 0; i < record.getHeadersCount(); i++) {
      RecordHeader header = record.getHeaders(i);
      // A UTF-16 code unit takes at most three bytes in UTF-8.
      size += HEADER_OVERHEAD_BYTES + 3 * header.getKey().length() + header.getValue().size();
    }
    return size;
  }

  /** Returns the size of an uncompressed Kafka batch that holds only this record. */
  private static int singleRecordBatchBytes(RecordData record) {
    // The attributes, timestamp delta and offset delta take one byte each.
    int size =
        3
            + lengthPrefixedSize(record.getKey().size())
            + lengthPrefixedSize(record.getValue().size());
    size += CodedOutputStream.computeSInt32SizeNoTag(record.getHeadersCount());
    for (RecordHeader header : record.getHeadersList()) {
      size +=
          lengthPrefixedSize(Utf8.encodedLength(header.getKey()))
              + lengthPrefixedSize(header.getValue().size());
    }
    return BATCH_HEADER_BYTES + lengthPrefixedSize(size);
  }

  private static int lengthPrefixedSize(int bytes) {
    return CodedOutputStream.computeSInt32SizeNoTag(bytes) + bytes;
  }

  private void checkTimestamp(ReplayRecord copy) {
    if (!copy.data().hasTimestampMs()) {
      if (!warnedOfMissingTimestamp) {
        warnedOfMissingTimestamp = true;
        warn(
            "will assign the current time to records without a timestamp, such as "
                + copy.location());
      }
      return;
    }
    long ageMs = System.currentTimeMillis() - copy.data().getTimestampMs();
    if (ageMs > maxAgeMs || -ageMs > maxAheadMs) {
      throw rejectionError(
          copy,
          "has a timestamp outside message.timestamp.%s.max.ms of %s; raise that setting, or add --timestamps now"
              .formatted(ageMs > 0 ? "before" : "after", topic.getTopic()));
    }
    if (ageMs > retentionMs) {
      warn(
          "has retention.ms=%s, so it can delete older copies, such as %s, within minutes; raise that setting, or add --timestamps now"
              .formatted(retentionMs, copy.location()));
      retentionMs = Long.MAX_VALUE; // Warn once.
    }
  }

  private static BadInputException rejectionError(ReplayRecord copy, String problem) {
    return new BadInputException("--to-topic", copy.location() + ": the record " + problem);
  }

  /**
   * Returns the batch size limit. It is below {@code max.message.bytes}, because compression can
   * enlarge a batch.
   */
  int maxBatchBytes() {
    return (int) Math.min(MAX_BATCH_BYTES, maxMessageBytes / 10 * 9 - BATCH_HEADER_BYTES);
  }

  /** Sends one Append request. Each batch succeeds or fails independently. */
  List<AppendResult> append(List<AppendQueue.Batch> batches) {
    AppendRequest.Builder request = AppendRequest.newBuilder().setSource(topic.getSource());
    batches.forEach(
        batch ->
            request
                .addEntriesBuilder()
                .setTopic(topic.getTopic())
                .setPartition(batch.partition)
                .setCompression(compression)
                .addAllRecords(batch.records));
    return client.log(log -> log.append(request.build())).getResultsList();
  }

  /**
   * Throws if the topic was recreated during the replay. Append identifies a topic by name, so it
   * would not detect that the earlier copies were deleted.
   */
  void requireSameTopic() {
    TopicSummary current = TopicSummaries.of(client, topic.getSource(), topic.getTopic());
    if (!current.getTopicId().equals(topic.getTopicId())) {
      throw new BadInputException(
          "--to-topic",
          topic.getTopic() + " was recreated during the replay; replay again from the start");
    }
  }

  @Override
  public void close() {
    client.close();
  }
}
