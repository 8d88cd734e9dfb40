package io.whence.commit.format;

import java.util.Map;

/** The name, layout and settings of Kafka's offsets topic. */
public final class OffsetsTopic {
  public static final String NAME = "__consumer_offsets";

  /** The number of partitions with which Whence creates the topic. It matches Kafka's default. */
  public static final int PARTITION_COUNT = 50;

  /** The maximum batch size. Each offset commit request is written as one batch. */
  public static final int LARGEST_BATCH_BYTES = 32 << 20;

  private OffsetsTopic() {}

  /** Returns the partition that stores a group, using Kafka's hash. */
  public static int partitionFor(String group, int partitionCount) {
    int hash = group.hashCode();
    // Kafka maps Integer.MIN_VALUE to 0, whereas Math.abs would leave it negative.
    return (hash == Integer.MIN_VALUE ? 0 : Math.abs(hash)) % partitionCount;
  }

  /**
   * Returns the topic settings, with retention disabled.
   *
   * @param segmentBytes the maximum segment size, which bounds the uncompacted data per partition
   *     that must be replayed at startup
   */
  public static Map<String, String> settings(int segmentBytes) {
    return Map.of(
        "segment.bytes",
        Integer.toString(segmentBytes),
        "segment.ms",
        Long.toString(Long.MAX_VALUE),
        "retention.ms",
        "-1",
        "retention.bytes",
        "-1",
        "max.message.bytes",
        Integer.toString(LARGEST_BATCH_BYTES));
  }
}
