package io.whence.cli.replay;

import com.google.common.primitives.Longs;
import com.google.common.util.concurrent.Uninterruptibles;
import io.whence.cli.export.TopicSummaries;
import io.whence.cli.options.Client;
import io.whence.cli.output.BadInputException;
import io.whence.cli.output.CallFailedException;
import io.whence.cli.output.Failure;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.Plurals;
import io.whence.cli.replay.DestinationOptions.Partitioning;
import io.whence.cli.replay.DestinationOptions.Timestamps;
import io.whence.cli.serverless.LocalChannel;
import io.whence.v1.AppendRequest;
import io.whence.v1.AppendResponse;
import io.whence.v1.AppendResult;
import io.whence.v1.Compression;
import io.whence.v1.DescribeTopicRequest;
import io.whence.v1.DescribeTopicResponse;
import io.whence.v1.ExportChunk;
import io.whence.v1.ExportRange;
import io.whence.v1.ExportRecordsRequest;
import io.whence.v1.PartitionDescription;
import io.whence.v1.RecordData;
import io.whence.v1.TopicSummary;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The topic that the replay command copies records to. Validates each record against the topic's
 * configuration. Several threads may call {@link #append} while one thread prepares records.
 */
final class Destination implements AutoCloseable {
  private static final int SAMPLE_ATTEMPTS = 10;

  final TopicSummary topic;

  /** Identifies the destination in messages, by its Whence source name or its broker addresses. */
  final String cluster;

  final DestinationSizes sizes;

  private final Client client;
  private final DestinationOptions options;
  private final Map<String, String> settings;
  private final OutputOptions output;
  private final Compression compression;
  private final boolean compacted;
  private final boolean logAppendTime;
  private final long maxAgeMs;
  private final long maxAheadMs;
  private final List<PartitionDescription> partitions;
  private final HeaderFilter headerFilter;
  private final AtomicBoolean reportedQuota = new AtomicBoolean();
  private KeyPlacement placement;
  private @Nullable KeySample sample;
  private boolean warnedOfMisplacedKey;
  private boolean warnedOfKeySchema;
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
    String batchLimit =
        numericSetting("segment.bytes") < numericSetting("max.message.bytes")
            ? "segment.bytes"
            : "max.message.bytes";
    sizes =
        new DestinationSizes(
            client, description, batchLimit, numericSetting(batchLimit), compression, this::warn);
    partitions = description.getPartitionsList();
    headerFilter = new HeaderFilter(options.droppedHeaders);
    placement = KeyPlacement.observed(topic, new KeySample(topic.getPartitionCount()));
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
          DescribeTopicRequest.newBuilder()
              .setSource(source)
              .setTopic(options.topic)
              .setCheckWritable(true)
              .build();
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
    List<PartitionDescription> failed =
        partitions.stream().filter(PartitionDescription::hasError).toList();
    if (!failed.isEmpty()) {
      warn(
          "has %s in which writes may fail, such as partition %s: %s"
              .formatted(
                  Plurals.count(failed.size(), "unavailable partition"),
                  failed.get(0).getPartition(),
                  failed.get(0).getError().getMessage()));
    }
  }

  private void warn(String text) {
    output.warn(topic.getTopic() + " " + text);
  }

  /** Samples the topic's keys for a new replay, to place its keys or to find misplaced ones. */
  void sampleKeys() throws IOException {
    KeySample keys = topic.getPartitionCount() == 1 ? new KeySample(1) : sample();
    placement =
        partitionsByKey()
            ? KeyPlacement.choose(topic, keys, options.partitioner, this::warn)
            : KeyPlacement.observed(topic, keys);
  }

  /** Returns the topic's recent records, which are read once. */
  KeySample sample() {
    if (sample == null) {
      sample = KeySampler.take(partitions, this::read);
      if (sample.lostRecords()) {
        var request =
            DescribeTopicRequest.newBuilder()
                .setSource(topic.getSource())
                .setTopic(topic.getTopic())
                .addAllPartitions(
                    partitions.stream().map(PartitionDescription::getPartition).toList())
                .build();
        sample =
            KeySampler.take(
                client.log(log -> log.describeTopic(request)).getPartitionsList(), this::read);
      }
      if (!sample.problem().isEmpty() && !sample.isUnreadable()) {
        warn("could not be sampled in full, so its keys are not all checked: " + sample.problem());
      }
    }
    return sample;
  }

  private void read(List<ExportRange> ranges, Predicate<ExportChunk> onChunk) {
    ExportRecordsRequest.Builder request =
        ExportRecordsRequest.newBuilder().setSource(topic.getSource());
    ranges.forEach(
        range ->
            request.addRanges(
                range.toBuilder().setTopic(topic.getTopic()).setTopicId(topic.getTopicId())));
    for (int attempt = 1; ; attempt++) {
      try {
        client.exportWhile(
            request.build(), response -> response.getChunksList().stream().allMatch(onChunk));
        return;
      } catch (CallFailedException e) {
        // A small server runs only two exports at a time.
        if (attempt == SAMPLE_ATTEMPTS || !Failure.of(e).reason().equals("OVERLOADED")) {
          throw e;
        }
        Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(1));
      }
    }
  }

  /** Continues with the rule of the first run, because another one would split keys. */
  void resumeWith(KeyPartitioner rule) {
    if (options.partitioner != null && options.partitioner != rule) {
      throw new BadInputException(
          "--partitioner",
          "the resumed replay places keys by %s; remove --partitioner, or specify a new resume file"
              .formatted(rule));
    }
    placement = KeyPlacement.resumed(topic, rule);
  }

  boolean partitionsByKey() {
    return options.partitioning == Partitioning.key;
  }

  KeyPlacement placement() {
    return placement;
  }

  /**
   * Returns whether one partition can receive records from several, given the number of original
   * topics and their total number of partitions with records.
   */
  boolean mixesPartitions(long topicCount, long partitionCount) {
    return (partitionsByKey() ? partitionCount : topicCount) > 1;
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
    if (!warnedOfKeySchema && copy.data().hasKey() && (sample != null || compacted)) {
      Optional<String> mismatch = sample().schemaMismatch(copy);
      mismatch.ifPresent(this::warn);
      warnedOfKeySchema = mismatch.isPresent();
    }
    int count = topic.getPartitionCount();
    if (partitionsByKey()) {
      return copy.data().hasKey()
          ? placement.partition(copy)
          : Math.max(0, copy.partition()) % count;
    }
    if (copy.partition() == ReplayRecord.NO_PARTITION) {
      throw rejectionError(copy, "has no partition; add one, or use --partition-by key");
    }
    requirePartition(copy.partition(), copy.location());
    if (!warnedOfMisplacedKey && placement.isMisplaced(copy.data().getKey(), copy.partition())) {
      warnedOfMisplacedKey = true;
      warn(
          "has producers that put the key of %s in another partition than %s; to keep each key in one partition, use --partition-by key"
              .formatted(copy.location(), copy.partition()));
    }
    return copy.partition();
  }

  /** Throws if the replay keeps partition numbers and the destination lacks this partition. */
  void requirePartition(int partition, String location) {
    if (!partitionsByKey() && partition >= topic.getPartitionCount()) {
      throw new BadInputException(
          "--partition-by",
          "%s: %s has no partition %s; use --partition-by key"
              .formatted(location, topic.getTopic(), partition));
    }
  }

  /**
   * Throws if a record could not be written. Unlike {@link #prepare}, this also determines the
   * compressed size of a large record, which takes a request.
   */
  void check(ReplayRecord copy) {
    partition(copy);
    sizes.checkCompressed(prepare(copy), copy.location());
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
    RecordData record = headerFilter.apply(original);
    if (options.timestamps == Timestamps.now) {
      record = record.toBuilder().clearTimestampMs().build();
    }
    sizes.check(record, copy.location());
    return record;
  }

  /** Warns about each --drop-header that had no effect, which is probably a typing error. */
  void reportUnusedGlobs() {
    headerFilter
        .unusedGlobs()
        .forEach(glob -> output.warn("--drop-header " + glob + " removed no header"));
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
    AppendResponse response = AppendCalls.send(client, request.build());
    if (response.getThrottleTimeMs() > 0 && !reportedQuota.getAndSet(true)) {
      warn("is written at the rate of a Kafka produce quota, such as producer_byte_rate");
    }
    return response.getResultsList();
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
