package io.whence.kafka.protocol.read;

import io.whence.kafka.client.LeaderMetadata;
import io.whence.kafka.client.ProtocolVersions;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/** Builds the requests of a {@link RangeFetcher}. Not thread-safe. */
final class RangeRequests {
  private final LeaderMetadata metadata;
  private final IsolationLevel isolation;
  private final int maxBytes;
  private final int maxPartitionBytes;
  private final int maxWaitMs;
  private String rack;

  RangeRequests(LeaderMetadata metadata, AbstractConfig config, IsolationLevel isolation) {
    this.metadata = metadata;
    this.isolation = isolation;
    maxBytes = config.getInt(ConsumerConfig.FETCH_MAX_BYTES_CONFIG);
    maxPartitionBytes = config.getInt(ConsumerConfig.MAX_PARTITION_FETCH_BYTES_CONFIG);
    rack = config.getString(ConsumerConfig.CLIENT_RACK_CONFIG);
    // minBytes is 0, so brokers do not wait, but some use this as the limit for tiered storage.
    maxWaitMs = config.getInt(ConsumerConfig.REQUEST_TIMEOUT_MS_CONFIG) / 2;
  }

  /** Stops sending {@code client.rack}, so that leaders no longer redirect to followers. */
  void preferLeaders() {
    rack = "";
  }

  /**
   * Builds a Fetch request, and adds the names of the topic IDs that it uses to the map.
   *
   * @param newestVersion the broker's newest Fetch version; before 12, the request cannot carry the
   *     last fetched epoch
   * @param maxRecords the most records that the caller will read
   */
  FetchRequest.Builder fetch(
      List<RangeCursor> cursors,
      Map<Uuid, String> topicNames,
      short newestVersion,
      long maxRecords) {
    boolean reportsDivergence = newestVersion >= ProtocolVersions.FETCH_BY_NAME;
    Map<TopicPartition, FetchRequest.PartitionData> partitions = new LinkedHashMap<>();
    for (RangeCursor cursor : cursors) {
      Uuid id = metadata.topicIds().getOrDefault(cursor.partition.topic(), Uuid.ZERO_UUID);
      topicNames.put(id, cursor.partition.topic());
      partitions.put(
          cursor.partition,
          new FetchRequest.PartitionData(
              id,
              cursor.offset,
              FetchRequest.INVALID_LOG_START_OFFSET,
              cursor.fetchBytes(maxRecords, maxPartitionBytes),
              metadata.currentLeader(cursor.partition).epoch,
              Optional.of(cursor.lastEpoch).filter(epoch -> epoch >= 0 && reportsDivergence)));
    }
    short version =
        topicNames.containsKey(Uuid.ZERO_UUID)
            ? ProtocolVersions.FETCH_BY_NAME
            : ProtocolVersions.newest(ApiKeys.FETCH);
    return FetchRequest.Builder.forConsumer(version, maxWaitMs, 0, partitions)
        .isolationLevel(isolation)
        .rackId(rack)
        .setMaxBytes(maxBytes);
  }

  ListOffsetsRequest.Builder listEnds(List<RangeCursor> cursors) {
    Map<TopicPartition, ListOffsetsPartition> partitions = new HashMap<>();
    for (RangeCursor cursor : cursors) {
      partitions.put(
          cursor.partition,
          new ListOffsetsPartition()
              .setPartitionIndex(cursor.partition.partition())
              .setTimestamp(ListOffsetsRequest.LATEST_TIMESTAMP)
              .setCurrentLeaderEpoch(metadata.currentLeader(cursor.partition).epoch.orElse(-1)));
    }
    return ListOffsetsRequest.Builder.forConsumer(true, isolation)
        .setTargetTimes(ListOffsetsRequest.toListOffsetsTopics(partitions));
  }
}
