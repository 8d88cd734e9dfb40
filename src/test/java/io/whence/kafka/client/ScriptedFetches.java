package io.whence.kafka.client;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchResponse;
import org.jspecify.annotations.Nullable;

/** One scripted broker's Fetch handler, with long polls and incremental sessions (KIP-227). */
final class ScriptedFetches {
  private final ScriptedCluster cluster;
  private final ScriptedBroker broker;
  private final Map<Integer, Session> sessions = new HashMap<>();

  /** Requests identify a topic by either its name or its ID. */
  private record Key(String topic, Uuid topicId, int partition) {}

  private record Session(Map<Key, FetchPartition> positions, Map<Key, Long> reportedEnds) {}

  ScriptedFetches(ScriptedCluster cluster, ScriptedBroker broker) {
    this.cluster = cluster;
    this.broker = broker;
  }

  @Nullable ApiMessage handle(ScriptedRequest request) {
    FetchRequestData fetch = (FetchRequestData) request.body();
    boolean incremental = fetch.sessionEpoch() > FetchMetadata.INITIAL_EPOCH;
    Session session =
        incremental
            ? sessions.get(fetch.sessionId())
            : new Session(new LinkedHashMap<>(), new HashMap<>());
    update(session, fetch);
    FetchResponseData response =
        new FetchResponseData().setSessionId(incremental ? fetch.sessionId() : 0);
    if (broker.throttleMs() > 0) {
      return response.setThrottleTimeMs(broker.throttleMs());
    }
    Map<Key, PartitionData> results = new LinkedHashMap<>();
    session.positions().forEach((key, position) -> results.put(key, read(key, position)));
    boolean longPollActive = fetch.minBytes() > 0 && cluster.nowMs() < request.maxWaitEndMs();
    if (longPollActive
        && results.values().stream().noneMatch(ScriptedFetches::requiresImmediateResponse)) {
      return null;
    }
    results.forEach(
        (key, data) -> {
          Long reported = session.reportedEnds().put(key, data.highWatermark());
          if (requiresImmediateResponse(data) || !Objects.equals(reported, data.highWatermark())) {
            response
                .responses()
                .add(
                    new FetchableTopicResponse()
                        .setTopic(key.topic())
                        .setTopicId(key.topicId())
                        .setPartitions(List.of(data)));
          }
        });
    if (fetch.sessionEpoch() == FetchMetadata.INITIAL_EPOCH) {
      response.setSessionId(sessions.size() + 1);
      sessions.put(response.sessionId(), session);
    }
    return response;
  }

  private static void update(Session session, FetchRequestData fetch) {
    for (var topic : fetch.forgottenTopicsData()) {
      for (int partition : topic.partitions()) {
        Key key = new Key(topic.topic(), topic.topicId(), partition);
        session.positions().remove(key);
        session.reportedEnds().remove(key);
      }
    }
    for (var topic : fetch.topics()) {
      for (FetchPartition position : topic.partitions()) {
        session
            .positions()
            .put(new Key(topic.topic(), topic.topicId(), position.partition()), position);
      }
    }
  }

  private static boolean requiresImmediateResponse(PartitionData data) {
    return data.errorCode() != 0
        || FetchResponse.isDivergingEpoch(data)
        || FetchResponse.recordsSize(data) > 0;
  }

  private PartitionData read(Key key, FetchPartition position) {
    PartitionData data =
        new PartitionData().setPartitionIndex(key.partition()).setRecords(MemoryRecords.EMPTY);
    ScriptedPartition log = cluster.find(key.topic(), key.topicId(), key.partition());
    Errors error =
        log == null
            ? Errors.UNKNOWN_TOPIC_ID
            : log.check(broker.node().id(), position.currentLeaderEpoch());
    if (error != Errors.NONE) {
      return data.setErrorCode(error.code()).setHighWatermark(-1);
    }
    data.setLogStartOffset(0)
        .setHighWatermark(log.endOffset())
        .setLastStableOffset(log.endOffset());
    var divergence = log.divergence(position.fetchOffset(), position.lastFetchedEpoch());
    if (divergence.isPresent()) {
      return data.setDivergingEpoch(divergence.get());
    }
    return position.fetchOffset() > log.endOffset()
        ? data.setErrorCode(Errors.OFFSET_OUT_OF_RANGE.code())
        : data.setRecords(MemoryRecords.readableRecords(log.read(position.fetchOffset())));
  }
}
