package io.whence.source.kafka.fetch.direct;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.jspecify.annotations.Nullable;

/**
 * One ListOffsets request for log ends, shared by all calls that arrived before it was sent. Thread
 * safety: confined to the I/O thread.
 */
final class LogEndRequest {
  private final Map<String, Topic> topics = new HashMap<>();

  private record Topic(ListOffsetsTopic request, Map<Integer, Waiter> waiters) {}

  /** The entries for one partition, which Kafka rejects if it is listed twice. */
  private record Waiter(LogEndBatch.Entry entry, @Nullable Waiter next) {}

  void add(LogEndBatch.Entry entry, int leaderEpoch) {
    Topic topic =
        topics.computeIfAbsent(
            entry.partition().topic(),
            name -> new Topic(new ListOffsetsTopic().setName(name), new HashMap<>()));
    int partition = entry.partition().partition();
    if (topic.waiters.compute(partition, (key, others) -> new Waiter(entry, others)).next == null) {
      topic
          .request
          .partitions()
          .add(
              new ListOffsetsPartition()
                  .setPartitionIndex(partition)
                  .setCurrentLeaderEpoch(leaderEpoch)
                  .setTimestamp(ListOffsetsRequest.LATEST_TIMESTAMP));
    }
  }

  ListOffsetsRequest.Builder build(int timeoutMs) {
    List<ListOffsetsTopic> requests = new ArrayList<>(topics.size());
    topics.values().forEach(topic -> requests.add(topic.request));
    return ListOffsetsRequest.Builder.forConsumer(true, IsolationLevel.READ_UNCOMMITTED)
        .setTargetTimes(requests)
        .setTimeoutMs(timeoutMs);
  }

  /** Completes the entries of the partitions that succeeded. */
  void complete(ListOffsetsResponse response) {
    for (var result : response.topics()) {
      Topic topic = topics.get(result.name());
      for (var partition : result.partitions()) {
        if (topic != null && partition.errorCode() == 0 && partition.offset() >= 0) {
          for (Waiter waiter = topic.waiters.remove(partition.partitionIndex());
              waiter != null;
              waiter = waiter.next) {
            waiter.entry.complete(partition.offset(), partition.leaderEpoch());
          }
        }
      }
    }
  }

  /** Declines the entries that are not complete, and returns whether there were any. */
  boolean declineRest() {
    List<LogEndBatch.Entry> rest = new ArrayList<>();
    for (Topic topic : topics.values()) {
      for (Waiter first : topic.waiters.values()) {
        for (Waiter waiter = first; waiter != null; waiter = waiter.next) {
          rest.add(waiter.entry);
        }
      }
    }
    topics.clear();
    LogEndBatch.decline(rest);
    return !rest.isEmpty();
  }
}
