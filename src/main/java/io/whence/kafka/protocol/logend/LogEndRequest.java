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
 * One ListOffsets request for log ends, shared by all calls that arrived before it was sent. Thread
 * safety: confined to the I/O thread.
 */
final class LogEndRequest {
  /** Makes every leader epoch positive, including -1 for none. */
  private static final int EPOCH_BIAS = 2;

  private final Map<String, Topic> topics = new HashMap<>();
  private @Nullable Share current;

  /**
   * {@code epochs} holds each listed partition's leader epoch plus {@value #EPOCH_BIAS}, and 0 for
   * the others. Kafka rejects a partition that is listed twice.
   */
  private static final class Topic {
    private final List<Share> shares = new ArrayList<>(1);
    private int[] epochs = new int[0];

    void list(int partition, int leaderEpoch) {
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

  /** The entries of one batch that wait for this request. */
  private static final class Share {
    private final Topic topic;
    private final LogEndBatch batch;
    private int[] entries = new int[16];
    private int count;

    Share(Topic topic, LogEndBatch batch) {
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
      int waiting = count;
      count = 0;
      for (int i = 0; i < waiting; i++) {
        ListOffsetsPartitionResponse result = byPartition[batch.partition(entries[i])];
        if (result != null && result.errorCode() == 0 && result.offset() >= 0) {
          batch.store(entries[i], result.offset(), result.leaderEpoch());
        } else {
          entries[count++] = entries[i];
        }
      }
      batch.countCompleted(waiting - count);
    }
  }

  void add(LogEndBatch batch, int entry, int leaderEpoch) {
    Share share = current;
    if (share == null || share.batch != batch) {
      share = new Share(topics.computeIfAbsent(batch.topic(), name -> new Topic()), batch);
      share.topic.shares.add(share);
      current = share;
    }
    share.add(entry);
    share.topic.list(batch.partition(entry), leaderEpoch);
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
        topic.shares.forEach(share -> share.complete(byPartition));
      }
    }
  }

  /** Declines the entries that are not complete, and returns whether there were any. */
  boolean declineRest() {
    boolean any = false;
    for (Topic topic : topics.values()) {
      for (Share share : topic.shares) {
        if (share.count > 0) {
          any = true;
          share.batch.decline(Arrays.copyOf(share.entries, share.count));
        }
      }
    }
    topics.clear();
    current = null;
    return any;
  }
}
