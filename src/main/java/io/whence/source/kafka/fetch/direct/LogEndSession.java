package io.whence.source.kafka.fetch.direct;

import io.whence.kafka.TopicIds;
import io.whence.model.TopicId;
import io.whence.source.kafka.fetch.BrokerClient;
import io.whence.source.kafka.fetch.LaneMetadata;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
  private boolean idle;

  private record Route(Broker broker, int epoch, TopicId topicId) {}

  private static final class Topic {
    private @Nullable Route[] routes = new Route[0];
    private long usedMs;
  }

  LogEndSession(BrokerClient client, int timeoutMs) {
    this.client = client;
    this.timeoutMs = timeoutMs;
  }

  void add(LogEndBatch batch) {
    long nowMs = BrokerClient.nowMs();
    int topicCount = topics.size();
    List<LogEndBatch.Entry> declined = new ArrayList<>();
    for (LogEndBatch.Entry entry : batch.entries()) {
      Route route = route(entry, nowMs);
      if (route == null || route.epoch < entry.knownEpoch()) {
        declined.add(entry);
      } else {
        route.broker.next().add(entry, route.epoch);
      }
    }
    if (topics.size() > topicCount) {
      client.metadata().follow(List.copyOf(topics.keySet()));
    } else if (!declined.isEmpty()) {
      client.metadata().requestUpdate(false);
    }
    LogEndBatch.decline(declined);
  }

  private @Nullable Route route(LogEndBatch.Entry entry, long nowMs) {
    Topic topic = topics.computeIfAbsent(entry.partition().topic(), name -> new Topic());
    topic.usedMs = nowMs;
    int number = entry.partition().partition();
    if (number >= topic.routes.length) {
      topic.routes = Arrays.copyOf(topic.routes, 2 * number + 1);
    }
    Route route = topic.routes[number];
    if (route == null || !route.topicId.equals(entry.topicId())) {
      TopicPartition partition = new TopicPartition(entry.partition().topic(), number);
      route =
          client.metadata().place(partition, TopicIds.toKafka(entry.topicId()))
                  instanceof LaneMetadata.Leader leader
              ? new Route(
                  brokers.computeIfAbsent(leader.node(), Broker::new),
                  leader.epoch().orElse(-1),
                  entry.topicId())
              : null;
      topic.routes[number] = route;
    }
    return route;
  }

  /** Sends what it can and handles responses. Throws if authentication fails. */
  void poll() {
    long nowMs = BrokerClient.nowMs();
    brokers.values().forEach(broker -> broker.send(nowMs));
    client.poll(SLOW_MS / 2);
    LeaderSession.rejectIf(client.refusal());
    if (metadataVersion != client.metadata().updateVersion()) {
      metadataVersion = client.metadata().updateVersion();
      topics.values().forEach(topic -> Arrays.fill(topic.routes, null));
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
        LeaderSession.rejectIf(client.refusal(node));
        if (client.ready(node, nowMs)) {
          next = null;
          inFlight = request;
          sentMs = nowMs;
          client.send(
              node, request.build(timeoutMs), timeoutMs, response -> received(request, response));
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
