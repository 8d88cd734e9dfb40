package io.whence.source;

import io.smallrye.mutiny.Uni;
import io.whence.remote.EdgeCache;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Statistics that a Kafka source can report without downloading records. A result omits any value
 * that the brokers did not return in time. Thread-safe.
 */
public interface KafkaStatistics {
  /**
   * The time range of a topic's records.
   *
   * @param firstMs the earliest timestamp among the first records of the partitions
   * @param maxMs the largest timestamp in the topic
   * @param maxMsByPartition the largest timestamp of each partition for which it is known
   */
  record TimeRange(OptionalLong firstMs, OptionalLong maxMs, Map<Integer, Long> maxMsByPartition) {
    public static final TimeRange UNKNOWN =
        new TimeRange(OptionalLong.empty(), OptionalLong.empty(), Map.of());
  }

  /**
   * Returns the number of record bytes that this node downloaded in the last 24 hours, by purpose.
   */
  Map<DownloadPurpose, Long> lastDayBytes();

  /** The cluster's address and the source's {@code start} setting, for display. */
  record Settings(String bootstrapServers, String start) {
    public static final Settings HIDDEN = new Settings("", "");
  }

  Settings settings();

  /** Returns whether a topic is indexed or queued for indexing, on this or another Whence node. */
  boolean isIndexed(String topic);

  /**
   * Emits the recent traffic of all topics, by topic name. The values may be up to 30 seconds old.
   */
  Uni<Map<String, TopicActivity>> activity(BrokerWait wait);

  /** Emits a time range. Its start is looked up only {@code withFirst}. */
  Uni<TimeRange> timeRange(String topic, boolean withFirst, BrokerWait wait);

  /** Emits a topic's traits, which may be up to a minute old. */
  Uni<TopicTraits> traits(String topic, BrokerWait wait);

  /** Returns the bucket edges that earlier estimates have looked up. */
  EdgeCache edgeCache();
}
