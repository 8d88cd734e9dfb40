package io.whence.kafka.client;

import io.whence.kafka.KafkaFault;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.requests.AbstractRequest;

/**
 * Routes work to partition leaders, with one request in flight per broker, so that work that queues
 * up meanwhile shares the next request. It keeps metadata for the topics in use. Confined to the
 * thread of its {@link NetworkLoop}.
 */
public final class LeaderRouter {
  /** Unused topics are dropped, because the client keeps refreshing metadata for a deleted one. */
  private static final long EXPIRY_INTERVAL_MS = 120_000;

  private final BrokerClient client;
  private final int timeoutMs;
  private final Set<Node> busy = new HashSet<>();

  /** Whether each tracked topic was used in the current expiry interval. */
  private final Map<String, Boolean> topics = new HashMap<>();

  private boolean topicsChanged;
  private boolean responded;
  private long nextExpiryMs;

  /** Work for one partition. */
  public interface Routable {
    TopicPartition partition();

    Uuid topicId();

    /** Backs off or fails, because the partition has no reachable leader. */
    void retry(KafkaFault cause, long nowMs);
  }

  LeaderRouter(BrokerClient client, int timeoutMs) {
    this.client = client;
    this.timeoutMs = timeoutMs;
    nextExpiryMs = client.nowMs() + EXPIRY_INTERVAL_MS;
  }

  public LeaderMetadata metadata() {
    return client.metadata();
  }

  public long nowMs() {
    return client.nowMs();
  }

  /** Returns the timeout of each request. */
  public int timeoutMs() {
    return timeoutMs;
  }

  /**
   * Marks a topic as in use. Returns true if it is new, in which case its metadata is requested.
   */
  public boolean track(String topic) {
    boolean isNew = topics.put(topic, true) == null;
    topicsChanged |= isNew;
    return isNew;
  }

  /**
   * Returns the leader if it can take a request now. Otherwise the caller tries again after the
   * next poll, or after the backoff that {@link Routable#retry} chose.
   */
  public Optional<Node> route(Routable work) {
    TopicPartition partition = work.partition();
    track(partition.topic());
    LeaderMetadata.Location location = metadata().locate(partition, work.topicId());
    if (location instanceof LeaderMetadata.Leader leader) {
      Node broker = leader.node();
      if (isReady(broker)) {
        return Optional.of(broker);
      }
      if (busy.contains(broker) || !client.hasFailed(broker)) {
        return Optional.empty();
      }
      work.retry(
          KafkaFault.unavailable(BrokerClient.describe(broker) + " is unreachable"), nowMs());
    } else if (location instanceof LeaderMetadata.Missing missing) {
      work.retry(missing.fault(), nowMs());
    }
    refreshMetadata();
    return Optional.empty();
  }

  /** Returns whether a broker can take a request now, and starts to connect if necessary. */
  public boolean isReady(Node broker) {
    client.requireLogin(broker);
    return !busy.contains(broker) && client.ready(broker);
  }

  /** Requests new metadata, which Kafka's client fetches after its retry backoff. */
  public void refreshMetadata() {
    metadata().requestUpdate(false);
  }

  /** Sends a request to a ready broker. The handler also sees timeouts and disconnects. */
  public void send(
      Node broker, AbstractRequest.Builder<?> request, Consumer<ClientResponse> handler) {
    busy.add(broker);
    client.send(
        broker,
        request,
        timeoutMs,
        response -> {
          busy.remove(broker);
          responded = true;
          handler.accept(response);
        });
  }

  /** Waits for responses and runs their handlers. Throws if a login was rejected. */
  void poll(long waitMs) {
    if (topicsChanged) {
      topicsChanged = false;
      metadata().track(topics.keySet());
    }
    client.poll(waitMs);
    client.requireLogin();
  }

  /** Drops unused topics, and returns true once nothing has happened for a whole interval. */
  boolean expire() {
    long nowMs = nowMs();
    if (nowMs < nextExpiryMs) {
      return false;
    }
    nextExpiryMs = nowMs + EXPIRY_INTERVAL_MS;
    topicsChanged |= topics.values().removeIf(used -> !used);
    topics.replaceAll((topic, used) -> false);
    boolean idle = topics.isEmpty() && busy.isEmpty() && !responded;
    responded = false;
    return idle;
  }
}
