package io.whence.cli.replay;

import io.whence.cli.export.TopicSummaries;
import io.whence.cli.options.Client;
import io.whence.cli.output.BadInputException;
import io.whence.v1.AppendEntry;
import io.whence.v1.AppendLimits;
import io.whence.v1.Compression;
import io.whence.v1.DescribeTopicRequest;
import io.whence.v1.DescribeTopicResponse;
import io.whence.v1.RecordData;
import io.whence.v1.TopicSummary;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The size limits of a replay's destination: the topic's for a batch, and the server's for a
 * request. Not thread-safe.
 */
final class DestinationSizes {
  private static final int MAX_BATCH_BYTES = 900 << 10; // Below the default max.message.bytes.

  /** The default request limit, which is assumed if a server is too old to report its own. */
  private static final int DEFAULT_REQUEST_BYTES = 4 << 20;

  /** An upper bound of a request's size without its one record. */
  private static final int REQUEST_OVERHEAD_BYTES = 1024;

  /** The values of compression.type with which the broker encodes each batch again. */
  private static final Map<String, Compression> TOPIC_CODECS =
      Map.of(
          "uncompressed", Compression.COMPRESSION_NONE,
          "gzip", Compression.COMPRESSION_GZIP,
          "snappy", Compression.COMPRESSION_SNAPPY,
          "lz4", Compression.COMPRESSION_LZ4,
          "zstd", Compression.COMPRESSION_ZSTD);

  final AppendQueue.RequestLimit requestLimit;

  private final Client client;
  private final TopicSummary topic;

  /** The topic setting that {@link #maxMessageBytes} comes from. */
  private final String setting;

  private final long maxMessageBytes;
  private final boolean knowsRequestBytes;
  private final int maxRequestBytes;
  private final Compression compression;
  private final Compression storedCompression;
  private final boolean storesUncompressed;
  private final Consumer<String> warnings;
  private boolean warned;

  DestinationSizes(
      Client client,
      DescribeTopicResponse description,
      String setting,
      long maxMessageBytes,
      Compression compression,
      Consumer<String> warnings) {
    this.client = client;
    this.setting = setting;
    this.maxMessageBytes = maxMessageBytes;
    this.compression = compression;
    this.warnings = warnings;
    topic = description.getTopic();
    String topicCodec = description.getConfigOrDefault("compression.type", "");
    storedCompression = TOPIC_CODECS.getOrDefault(topicCodec, compression);
    storesUncompressed = topicCodec.equals("uncompressed");
    knowsRequestBytes = description.hasAppendLimits();
    AppendLimits limits = description.getAppendLimits();
    maxRequestBytes = knowsRequestBytes ? limits.getMaxRequestBytes() : DEFAULT_REQUEST_BYTES;
    requestLimit =
        knowsRequestBytes
            ? AppendQueue.RequestLimit.within(limits, topic.getPartitionCount())
            : AppendQueue.RequestLimit.DEFAULT;
  }

  int maxBatchBytes() {
    return (int) Math.min(MAX_BATCH_BYTES, safeBatchBytes());
  }

  /**
   * Returns a size at which records fit {@code max.message.bytes} even if compression adds some.
   */
  private long safeBatchBytes() {
    return maxMessageBytes / 10 * 9 - RecordSizes.BATCH_HEADER_BYTES;
  }

  /** Throws if a record is too large for a request or, without compression, for a batch. */
  void check(RecordData record, String location) {
    int maxBytes = RecordSizes.maxRecordBytes(record);
    if (maxBytes + RecordSizes.BATCH_HEADER_BYTES > maxMessageBytes
        && codecs().contains(Compression.COMPRESSION_NONE)
        && RecordSizes.singleRecordBatchBytes(record) > maxMessageBytes) {
      throw exceedsBatch(
          location,
          storesUncompressed
              ? "raise that setting"
              : "raise that setting, or add --compression zstd");
    }
    if (maxBytes + REQUEST_OVERHEAD_BYTES > maxRequestBytes
        && trial(record, compression).getSerializedSize() > maxRequestBytes) {
      if (knowsRequestBytes) {
        throw new BadInputException(
            "--to-topic",
            "%s: the record exceeds the server's whence.grpc.max-inbound-message-size of %s bytes; raise that setting, or write directly to Kafka"
                .formatted(location, maxRequestBytes));
      }
      warnOnce(location);
    }
  }

  /**
   * Throws if a record is too large for a batch after compression. The server compresses it,
   * because the codecs are not on the class path when the CLI connects to one.
   */
  void checkCompressed(RecordData record, String location) {
    if (RecordSizes.maxRecordBytes(record) <= safeBatchBytes()) {
      return;
    }
    for (Compression codec : codecs()) {
      if (codec == Compression.COMPRESSION_NONE) {
        continue;
      }
      if (!knowsRequestBytes) {
        warnOnce(location);
      } else if (client.log(log -> log.describeTopic(trial(record, codec))).getTrialBatchBytes()
          > maxMessageBytes) {
        throw exceedsBatch(location, "compression does not make it fit, so raise that setting");
      }
    }
  }

  /** Returns the codecs with which a batch must fit: as it is sent, and as it is stored. */
  private Set<Compression> codecs() {
    return EnumSet.of(compression, storedCompression);
  }

  /** Returns a request that is a few bytes larger than the Append request for the record. */
  private DescribeTopicRequest trial(RecordData record, Compression codec) {
    return TopicSummaries.request(topic.getSource(), topic.getTopic())
        .setCheckWritable(true)
        .setTrialBatch(
            AppendEntry.newBuilder()
                .setTopic(topic.getTopic())
                .setCompression(codec)
                .addRecords(record))
        .build();
  }

  private BadInputException exceedsBatch(String location, String remedy) {
    return new BadInputException(
        "--to-topic",
        "%s: the record exceeds %s=%s of %s; %s"
            .formatted(location, setting, maxMessageBytes, topic.getTopic(), remedy));
  }

  private void warnOnce(String location) {
    if (!warned) {
      warned = true;
      warnings.accept(
          "may reject large records such as "
              + location
              + "; upgrade the server to check them in advance");
    }
  }
}
