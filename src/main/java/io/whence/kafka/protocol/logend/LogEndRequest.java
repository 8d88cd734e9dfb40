package io.whence.kafka.protocol.logend;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.jspecify.annotations.Nullable;

/**
 * One ListOffsets request for log end offsets. It combines the lookups of all {@link LogEndBatch}es
 * that arrived before the request was sent. An <i>entry</i> is the lookup of one partition in a
 * batch. Confined to the I/O thread.
 */
final class LogEndRequest {
  /** Added to leader epochs so that they are all positive, including the -1 of an unknown epoch. */
  private static final int EPOCH_BIAS = 2;

  private final Map<String, Topic> topics = new HashMap<>();
  private @Nullable PendingEntries currentEntries;

  /**
   * The requested partitions of one topic. {@code epochs} is indexed by partition, and holds the
   * leader epoch plus {@value #EPOCH_BIAS}, or 0 if the partition is not requested. Indexing by
   * partition ensures that each partition is requested only once, because Kafka rejects duplicates.
   */
  private static final class Topic {
    private final List<PendingEntries> pendingByBatch = new ArrayList<>(1);
    private int[] epochs = new int[0];

    void addPartition(int partition, int leaderEpoch) {
      if (partition >= epochs.length) {
        epochs = Arrays.copyOf(epochs, Integer.highestOneBit(partition | 0xf) << 1);
      }
      if (epochs[partition] == 0) {
        epochs[partition] = leaderEpoch + EPOCH_BIAS;
      }
    }

    ListOffsetsTopic request(String name) {
      ListOffsetsTopic request = new ListOffsetsTopic().setName(name);
      for (int partition = 0; partition < epochs.length; partition++) {
        if (epochs[partition] != 0) {
          request
              .partitions()
              .add(
                  new ListOffsetsPartition()
                      .setPartitionIndex(partition)
                      .setCurrentLeaderEpoch(epochs[partition] - EPOCH_BIAS)
                      .setTimestamp(ListOffsetsRequest.LATEST_TIMESTAMP));
        }
      }
      return request;
    }
  }

  /** The entries of one {@link LogEndBatch} that are waiting for this request. */
  private static final class PendingEntries {
    private final Topic topic;
    private final LogEndBatch batch;
    private int[] entries = new int[16];
    private int count;

    PendingEntries(Topic topic, LogEndBatch batch) {
      this.topic = topic;
      this.batch = batch;
    }

    void add(int entry) {
      if (count == entries.length) {
        entries = Arrays.copyOf(entries, Math.min(4 * count, batch.size()));
      }
      entries[count++] = entry;
    }

    /** Completes and removes the entries that have a result. */
    void complete(@Nullable ListOffsetsPartitionResponse[] byPartition) {
      int pendingCount = count;
      count = 0;
      for (int i = 0; i < pendingCount; i++) {
        ListOffsetsPartitionResponse result = byPartition[batch.partition(entries[i])];
        if (result != null && result.errorCode() == 0 && result.offset() >= 0) {
          batch.store(entries[i], result.offset(), result.leaderEpoch());
        } else {
          entries[count++] = entries[i];
        }
      }
      batch.countCompleted(pendingCount - count);
    }
  }

  void add(LogEndBatch batch, int entry, int leaderEpoch) {
    PendingEntries pending = currentEntries;
    if (pending == null || pending.batch != batch) {
      pending =
          new PendingEntries(topics.computeIfAbsent(batch.topic(), name -> new Topic()), batch);
      pending.topic.pendingByBatch.add(pending);
      currentEntries = pending;
    }
    pending.add(entry);
    pending.topic.addPartition(batch.partition(entry), leaderEpoch);
  }

  ListOffsetsRequest.Builder build(int timeoutMs) {
    List<ListOffsetsTopic> requests = new ArrayList<>(topics.size());
    topics.forEach((name, topic) -> requests.add(topic.request(name)));
    return ListOffsetsRequest.Builder.forConsumer(true, IsolationLevel.READ_UNCOMMITTED)
        .setTargetTimes(requests)
        .setTimeoutMs(timeoutMs);
  }

  /** Completes the entries of the partitions that succeeded. */
  void complete(ListOffsetsResponse response) {
    for (var result : response.topics()) {
      Topic topic = topics.get(result.name());
      if (topic != null) {
        var byPartition = new ListOffsetsPartitionResponse[topic.epochs.length];
        for (var partition : result.partitions()) {
          if (partition.partitionIndex() >= 0 && partition.partitionIndex() < byPartition.length) {
            byPartition[partition.partitionIndex()] = partition;
          }
        }
        topic.pendingByBatch.forEach(pending -> pending.complete(byPartition));
      }
    }
  }

  /**
   * Passes the entries that have no result to their batch's fallback, a slower lookup that handles
   * retries and reports errors. Returns whether there were any such entries.
   */
  boolean passUnresolvedToFallback() {
    boolean anyUnresolved = false;
    for (Topic topic : topics.values()) {
      for (PendingEntries pending : topic.pendingByBatch) {
        if (pending.count > 0) {
          anyUnresolved = true;
          pending.batch.passToFallback(Arrays.copyOf(pending.entries, pending.count));
        }
      }
    }
    topics.clear();
    currentEntries = null;
    return anyUnresolved;
  }
}
