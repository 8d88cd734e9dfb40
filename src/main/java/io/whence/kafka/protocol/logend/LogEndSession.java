package io.whence.kafka.protocol.logend;

import io.whence.kafka.TopicIds;
import io.whence.kafka.protocol.fetch.BrokerClient;
import io.whence.kafka.protocol.fetch.FetcherMetadata;
import io.whence.model.TopicId;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.jspecify.annotations.Nullable;

/**
 * Routes log end requests to leaders, with one request in flight per broker. An entry never joins a
 * request that was already sent, because that response could predate the call. Thread safety:
 * confined to the I/O thread.
 */
final class LogEndSession {
  /** A broker that takes longer may have lost its leadership, so its entries are declined. */
  private static final long SLOW_MS = 250;

  /** The client keeps refreshing metadata while it tracks a deleted topic. */
  private static final long TOPIC_IDLE_MS = 120_000;

  private final BrokerClient client;
  private final int timeoutMs;
  private final Map<String, Topic> topics = new HashMap<>();
  private final Map<Node, Broker> brokers = new HashMap<>();
  private int metadataVersion;
  private long nextExpiryMs = BrokerClient.nowMs() + TOPIC_IDLE_MS;
  private boolean hasNewTopics;
  private boolean idle;

  /** The leaders of a topic's partitions, by partition number. */
  private static final class Topic {
    private @Nullable TopicId id;
    private @Nullable Broker[] leaders = new Broker[0];
    private int[] epochs = new int[0];
    private long usedMs;
  }

  LogEndSession(BrokerClient client, int timeoutMs) {
    this.client = client;
    this.timeoutMs = timeoutMs;
  }

  void add(LogEndBatch batch) {
    boolean isNew = !topics.containsKey(batch.topic());
    Topic topic = topics.computeIfAbsent(batch.topic(), name -> new Topic());
    topic.usedMs = BrokerClient.nowMs();
    if (!batch.topicId().equals(topic.id)) {
      topic.id = batch.topicId();
      Arrays.fill(topic.leaders, null);
    }
    IntStream.Builder unrouted = IntStream.builder();
    for (int entry = 0; entry < batch.size(); entry++) {
      int partition = batch.partition(entry);
      Broker leader = leader(topic, batch, partition);
      if (leader == null || topic.epochs[partition] < batch.knownEpoch(entry)) {
        unrouted.add(entry);
      } else {
        leader.next().add(batch, entry, topic.epochs[partition]);
      }
    }
    int[] declined = unrouted.build().toArray();
    hasNewTopics |= isNew;
    if (declined.length > 0) {
      if (!isNew) {
        client.metadata().requestUpdate(false);
      }
      batch.decline(declined);
    }
  }

  private @Nullable Broker leader(Topic topic, LogEndBatch batch, int partition) {
    if (partition >= topic.leaders.length) {
      topic.leaders = Arrays.copyOf(topic.leaders, 2 * partition + 1);
      topic.epochs = Arrays.copyOf(topic.epochs, topic.leaders.length);
    }
    if (topic.leaders[partition] == null
        && client
                .metadata()
                .place(
                    new TopicPartition(batch.topic(), partition), TopicIds.toKafka(batch.topicId()))
            instanceof FetcherMetadata.Leader leader) {
      topic.leaders[partition] = brokers.computeIfAbsent(leader.node(), Broker::new);
      topic.epochs[partition] = leader.epoch().orElse(-1);
    }
    return topic.leaders[partition];
  }

  /** Sends what it can and handles responses. Throws if authentication fails. */
  void poll() {
    if (hasNewTopics) {
      hasNewTopics = false;
      client.metadata().follow(List.copyOf(topics.keySet()));
    }
    long nowMs = BrokerClient.nowMs();
    brokers.values().forEach(broker -> broker.send(nowMs));
    client.poll(SLOW_MS / 2);
    client
        .refusal()
        .ifPresent(
            failure -> {
              throw failure;
            });
    if (metadataVersion != client.metadata().updateVersion()) {
      metadataVersion = client.metadata().updateVersion();
      topics.values().forEach(topic -> Arrays.fill(topic.leaders, null));
    }
    if (nowMs >= nextExpiryMs) {
      nextExpiryMs = nowMs + TOPIC_IDLE_MS;
      topics.values().removeIf(topic -> nowMs - topic.usedMs > TOPIC_IDLE_MS);
      idle = topics.isEmpty();
      client.metadata().follow(List.copyOf(topics.keySet()));
    }
  }

  boolean isIdle() {
    return idle;
  }

  void declineAll() {
    brokers.values().forEach(Broker::declineAll);
  }

  private final class Broker {
    private final Node node;
    private final LogEndRequest.Cache cache = new LogEndRequest.Cache();
    private @Nullable LogEndRequest next;
    private @Nullable LogEndRequest inFlight;
    private long sentMs;

    Broker(Node node) {
      this.node = node;
    }

    LogEndRequest next() {
      if (next == null) {
        next = new LogEndRequest();
      }
      return next;
    }

    void send(long nowMs) {
      LogEndRequest request = next;
      if (inFlight != null) {
        if (nowMs - sentMs > SLOW_MS) {
          declineAll();
        }
      } else if (request != null) {
        client
            .refusal(node)
            .ifPresent(
                failure -> {
                  throw failure;
                });
        if (client.ready(node, nowMs)) {
          next = null;
          inFlight = request;
          sentMs = nowMs;
          client.send(
              node,
              request.build(timeoutMs, cache),
              timeoutMs,
              response -> received(request, response));
        } else {
          declineAll();
        }
      }
    }

    private void received(LogEndRequest request, ClientResponse response) {
      inFlight = null;
      if (response.responseBody() instanceof ListOffsetsResponse offsets) {
        request.complete(offsets);
      }
      if (request.declineRest()) {
        client.metadata().requestUpdate(false);
      }
    }

    void declineAll() {
      if (inFlight != null) {
        inFlight.declineRest();
      }
      if (next != null) {
        next.declineRest();
        next = null;
      }
    }
  }
}
