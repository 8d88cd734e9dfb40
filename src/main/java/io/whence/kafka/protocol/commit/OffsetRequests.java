package io.whence.kafka.protocol.commit;

import io.whence.kafka.Deadline;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.OffsetCommitResponse;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.apache.kafka.common.requests.RequestUtils;

/**
 * Sends the OffsetFetch, OffsetCommit and ListOffsets requests that Whence needs to validate and
 * commit group offsets. Blocking and thread-safe.
 */
public final class OffsetRequests {
  private static final Set<Errors> PARTITION_ERRORS =
      Set.of(
          Errors.UNKNOWN_TOPIC_OR_PARTITION,
          Errors.UNKNOWN_TOPIC_ID,
          Errors.TOPIC_AUTHORIZATION_FAILED,
          Errors.OFFSET_METADATA_TOO_LARGE);

  private final ProtocolClient client;

  /**
   * The log start offsets, log end offsets and stable committed offsets of some partitions. {@code
   * committed} follows the same conventions as the result of {@link #fetch}.
   */
  public record Snapshot(
      Map<TopicPartition, Long> startOffsets,
      Map<TopicPartition, Long> endOffsets,
      Map<TopicPartition, OffsetAndMetadata> committed) {}

  public OffsetRequests(ProtocolClient client) {
    this.client = client;
  }

  /**
   * Reads committed offsets. As with AdminClient, a partition without an offset maps to null, and a
   * partition whose offset is unreadable or unstable (part of an open transaction) is omitted.
   */
  public Map<TopicPartition, OffsetAndMetadata> fetch(
      String group, List<TopicPartition> partitions, boolean stable, Deadline deadline) {
    return client.read(
        Route.group(group),
        offsetFetch(Map.of(group, partitions), stable),
        deadline,
        response -> committed(group, response));
  }

  /**
   * Reads log bounds and committed offsets in one round trip. Does not retry, because {@code
   * leaders} may be outdated; returns empty after any error.
   */
  public Optional<Snapshot> trySnapshot(
      String group,
      List<TopicPartition> partitions,
      Map<Node, List<TopicPartition>> leaders,
      Deadline deadline) {
    Deadline attemptDeadline = client.attemptDeadline(deadline);
    try {
      List<BrokerSession.Call> calls = new ArrayList<>();
      calls.add(
          new BrokerSession.Call(
              client.locate(Route.group(group), attemptDeadline).node(),
              offsetFetch(Map.of(group, partitions), true)));
      leaders.forEach(
          (leader, leaderPartitions) -> {
            calls.add(
                new BrokerSession.Call(
                    leader, listOffsets(leaderPartitions, ListOffsetsRequest.EARLIEST_TIMESTAMP)));
            calls.add(
                new BrokerSession.Call(
                    leader, listOffsets(leaderPartitions, ListOffsetsRequest.LATEST_TIMESTAMP)));
          });
      List<AbstractResponse> responses =
          client.withSession(session -> session.exchange(calls, attemptDeadline));
      Snapshot snapshot =
          new Snapshot(new HashMap<>(), new HashMap<>(), committed(group, responses.get(0)));
      for (int i = 1; i < responses.size(); i += 2) {
        snapshot.startOffsets().putAll(parseListOffsets(responses.get(i)));
        snapshot.endOffsets().putAll(parseListOffsets(responses.get(i + 1)));
      }
      return Optional.of(snapshot);
    } catch (KafkaException e) {
      client.invalidate(Route.group(group));
      return Optional.empty();
    }
  }

  /**
   * Commits without a transaction, and returns partition-level errors. The offsets may be split
   * over several requests. A group-level error in the first request is thrown. A group-level error
   * in a later request is returned as the error of each partition that has not been committed yet.
   */
  public Map<TopicPartition, KafkaException> commit(
      String group, Map<TopicPartition, OffsetAndMetadata> offsets, Deadline deadline) {
    return commit(group, offsets, deadline, RetryListener.NONE);
  }

  /** Also reports retries to a listener, until the coordinator has accepted a request. */
  public Map<TopicPartition, KafkaException> commit(
      String group,
      Map<TopicPartition, OffsetAndMetadata> offsets,
      Deadline deadline,
      RetryListener listener) {
    Map<TopicPartition, KafkaException> rejected = new HashMap<>();
    Set<TopicPartition> remaining = new HashSet<>(offsets.keySet());
    try {
      OffsetBatches.send(
          group,
          List.copyOf(offsets.entrySet()),
          batch -> {
            boolean first = remaining.size() == offsets.size();
            rejected.putAll(
                commitBatch(group, batch, deadline, first ? listener : RetryListener.NONE));
            batch.forEach(offset -> remaining.remove(offset.getKey()));
          });
    } catch (KafkaException e) {
      if (remaining.size() == offsets.size()) {
        throw e;
      }
      remaining.forEach(partition -> rejected.put(partition, e));
    }
    return rejected;
  }

  private Map<TopicPartition, KafkaException> commitBatch(
      String group,
      List<Map.Entry<TopicPartition, OffsetAndMetadata>> offsets,
      Deadline deadline,
      RetryListener listener) {
    Map<String, OffsetCommitRequestTopic> topics = new HashMap<>();
    for (var entry : offsets) {
      OffsetAndMetadata offset = entry.getValue();
      topics
          .computeIfAbsent(
              entry.getKey().topic(), name -> new OffsetCommitRequestTopic().setName(name))
          .partitions()
          .add(
              new OffsetCommitRequestPartition()
                  .setPartitionIndex(entry.getKey().partition())
                  .setCommittedOffset(offset.offset())
                  .setCommittedLeaderEpoch(offset.leaderEpoch().orElse(-1))
                  .setCommittedMetadata(offset.metadata()));
    }

    var request =
        OffsetCommitRequest.Builder.forTopicNames(
            new OffsetCommitRequestData()
                .setGroupId(group)
                .setTopics(List.copyOf(topics.values())));
    return client.retry(
        Route.group(group),
        deadline,
        listener,
        coordinator -> {
          var response = (OffsetCommitResponse) client.send(coordinator, request, deadline);
          Map<TopicPartition, KafkaException> rejected = new HashMap<>();
          for (var topic : response.data().topics()) {
            topic
                .partitions()
                .forEach(
                    p -> collectError(topic.name(), p.partitionIndex(), p.errorCode(), rejected));
          }
          return rejected;
        });
  }

  /** Adds a partition-level error to {@code rejected}, and throws any other error. */
  static void collectError(
      String topic, int partition, short code, Map<TopicPartition, KafkaException> rejected) {
    Errors error = Errors.forCode(code);
    if (PARTITION_ERRORS.contains(error)) {
      rejected.put(new TopicPartition(topic, partition), error.exception());
    } else {
      error.maybeThrow();
    }
  }

  static OffsetFetchRequest.Builder offsetFetch(
      Map<String, List<TopicPartition>> groups, boolean stable) {
    var request = new OffsetFetchRequestData().setRequireStable(stable);
    groups.forEach((group, partitions) -> request.groups().add(requestedGroup(group, partitions)));
    return OffsetFetchRequest.Builder.forTopicNames(request, false);
  }

  private static OffsetFetchRequestGroup requestedGroup(
      String group, List<TopicPartition> partitions) {
    Map<String, OffsetFetchRequestTopics> topics = new HashMap<>();
    for (TopicPartition partition : partitions) {
      topics
          .computeIfAbsent(partition.topic(), name -> new OffsetFetchRequestTopics().setName(name))
          .partitionIndexes()
          .add(partition.partition());
    }
    return new OffsetFetchRequestGroup().setGroupId(group).setTopics(List.copyOf(topics.values()));
  }

  static Map<TopicPartition, OffsetAndMetadata> committed(String group, AbstractResponse response) {
    var fetched = ((OffsetFetchResponse) response).group(group);
    Errors.forCode(fetched.errorCode()).maybeThrow();
    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    for (var topic : fetched.topics()) {
      for (var partition : topic.partitions()) {
        if (partition.errorCode() == Errors.NONE.code()) {
          offsets.put(
              new TopicPartition(topic.name(), partition.partitionIndex()),
              partition.committedOffset() < 0
                  ? null
                  : new OffsetAndMetadata(
                      partition.committedOffset(),
                      RequestUtils.getLeaderEpoch(partition.committedLeaderEpoch()),
                      partition.metadata()));
        }
      }
    }
    return offsets;
  }

  static ListOffsetsRequest.Builder listOffsets(List<TopicPartition> partitions, long timestamp) {
    Map<TopicPartition, ListOffsetsPartition> requested = new HashMap<>();
    for (TopicPartition partition : partitions) {
      requested.put(
          partition,
          new ListOffsetsPartition()
              .setPartitionIndex(partition.partition())
              .setTimestamp(timestamp));
    }
    return ListOffsetsRequest.Builder.forConsumer(true, IsolationLevel.READ_UNCOMMITTED)
        .setTargetTimes(ListOffsetsRequest.toListOffsetsTopics(requested));
  }

  static Map<TopicPartition, Long> parseListOffsets(AbstractResponse response) {
    return parseListOffsets(response, Errors::maybeThrow);
  }

  /** Omits the partitions that have an error. */
  static Map<TopicPartition, Long> parseListOffsets(
      AbstractResponse response, Consumer<Errors> onError) {
    Map<TopicPartition, Long> offsets = new HashMap<>();
    for (var topic : ((ListOffsetsResponse) response).topics()) {
      for (var partition : topic.partitions()) {
        if (partition.errorCode() == Errors.NONE.code()) {
          offsets.put(
              new TopicPartition(topic.name(), partition.partitionIndex()), partition.offset());
        } else {
          onError.accept(Errors.forCode(partition.errorCode()));
        }
      }
    }
    return offsets;
  }
}
