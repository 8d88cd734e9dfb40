package io.whence.kafka.protocol.fetch;

import io.whence.kafka.client.ProtocolVersions;
import io.whence.kafka.protocol.fetch.PartitionFetchState.RequestedPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchRequest.PartitionData;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * Mirrors a broker's state of one Fetch session (KIP-227), and builds the requests that change it.
 * Kafka's {@code FetchSessionHandler} needs every partition for every request, whereas settled
 * partitions stay in this session at no cost. Only this class records which partitions are settled.
 * Not thread-safe.
 */
final class IncrementalFetches {
  private static final int NO_REPLICA = -1;
  private static final int MIN_BYTES = 1;

  private final Map<TopicPartition, SessionEntry> settled = new LinkedHashMap<>();
  private final Map<TopicPartition, FetchedBounds> bounds = new HashMap<>();
  private final Map<Uuid, String> topicNames = new HashMap<>();
  private Map<TopicPartition, SessionEntry> unsettled = new HashMap<>();
  private FetchMetadata next = FetchMetadata.INITIAL;

  private record SessionEntry(RequestedPartition requested, PartitionData data) {}

  /** Returns whether the next request starts a session. No partition may be settled then. */
  boolean isFull() {
    return next.isFull();
  }

  boolean hasSessionId() {
    return next.sessionId() != FetchMetadata.INVALID_SESSION_ID;
  }

  /** Returns the mutable cache of the bounds that the broker last reported in this session. */
  Map<TopicPartition, FetchedBounds> bounds() {
    return bounds;
  }

  void settle(TopicPartition partition) {
    settled.put(partition, Objects.requireNonNull(unsettled.remove(partition)));
  }

  /** Returns false if the partition was not settled. */
  boolean unsettle(PartitionFetchState state) {
    SessionEntry entry = settled.get(state.partition());
    if (entry == null || !entry.requested.state().equals(state)) {
      return false;
    }
    settled.remove(state.partition());
    unsettled.put(state.partition(), entry);
    return true;
  }

  int settledCount() {
    return settled.size();
  }

  List<RequestedPartition> settled() {
    return settled.values().stream().map(SessionEntry::requested).toList();
  }

  /** Builds a request after which the session holds the requested and the settled partitions. */
  FetchRequest.Builder request(
      Map<TopicPartition, RequestedPartition> requested, int partitionBytes, int waitMs) {
    Map<TopicPartition, SessionEntry> previous = unsettled;
    Map<TopicPartition, PartitionData> changed = new LinkedHashMap<>();
    List<TopicIdPartition> replaced = new ArrayList<>();
    List<TopicIdPartition> removed = new ArrayList<>();
    unsettled = new HashMap<>();
    requested.forEach(
        (partition, each) -> {
          PartitionData data = each.state().toPartitionData(each, partitionBytes);
          unsettled.put(partition, new SessionEntry(each, data));
          SessionEntry old = previous.remove(partition);
          if (isFull() || old == null || !old.data.equals(data)) {
            changed.put(partition, data);
            topicNames.put(data.topicId, partition.topic());
          }
          if (old != null && !old.data.topicId.equals(data.topicId)) {
            // Keep the bounds: a broker that is fetched by name does not report them again.
            replaced.add(new TopicIdPartition(old.data.topicId, partition));
          }
        });
    previous.forEach(
        (partition, old) -> removed.add(new TopicIdPartition(old.data.topicId, partition)));
    previous.keySet().forEach(bounds::remove);
    if (!removed.isEmpty() || !replaced.isEmpty()) {
      topicNames.clear();
      for (var entries : List.of(settled, unsettled)) {
        entries.forEach((partition, each) -> topicNames.put(each.data.topicId, partition.topic()));
      }
    }
    FetchRequest.Builder request = builder(changed, topicNames.keySet(), waitMs).metadata(next);
    return isFull() ? request : request.removed(removed).replaced(replaced);
  }

  FetchRequest.Builder closeRequest() {
    return builder(Map.of(), Set.of(), 0).metadata(next.nextCloseExisting());
  }

  /** Builds a READ_UNCOMMITTED request, which uses topic IDs if every topic has one. */
  static FetchRequest.Builder builder(
      Map<TopicPartition, PartitionData> partitions, Set<Uuid> topicIds, int waitMs) {
    boolean byName = topicIds.contains(Uuid.ZERO_UUID);
    return new FetchRequest.Builder(
            ProtocolVersions.FETCH_BY_NAME,
            byName ? ProtocolVersions.FETCH_BY_NAME : ProtocolVersions.newest(ApiKeys.FETCH),
            NO_REPLICA,
            NO_REPLICA,
            waitMs,
            MIN_BYTES,
            partitions)
        .isolationLevel(IsolationLevel.READ_UNCOMMITTED);
  }

  /** Makes the next request replace the session, because the broker's state is unknown. */
  void restart() {
    next = next.nextCloseExistingAttemptNew();
  }

  /** Returns the partitions of a response, or empty if it does not match the session. */
  Optional<Map<TopicPartition, FetchResponseData.PartitionData>> accept(
      FetchResponse response, short version) {
    var partitions = response.responseData(topicNames, version);
    // The map omits the topics that have an unknown ID.
    int count = response.data().responses().stream().mapToInt(t -> t.partitions().size()).sum();
    boolean isValid =
        response.error() == Errors.NONE
            && count == partitions.size()
            && (!isFull() || count == unsettled.size())
            && partitions.keySet().stream()
                .allMatch(each -> unsettled.containsKey(each) || settled.containsKey(each));
    if (response.error() == Errors.FETCH_SESSION_ID_NOT_FOUND
        || (isValid && response.sessionId() == FetchMetadata.INVALID_SESSION_ID)) {
      next = FetchMetadata.INITIAL;
    } else if (isValid) {
      next = isFull() ? FetchMetadata.newIncremental(response.sessionId()) : next.nextIncremental();
    } else {
      restart();
    }
    return isValid ? Optional.of(partitions) : Optional.empty();
  }

  /** Returns the state in which a partition of the session was last requested. */
  RequestedPartition requested(TopicPartition partition) {
    return Objects.requireNonNull(unsettled.getOrDefault(partition, settled.get(partition)))
        .requested;
  }
}
