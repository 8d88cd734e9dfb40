package io.whence.kafka.client;

import io.whence.kafka.KafkaFault;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.requests.AbstractRequest;

/**
 * Routes per-partition operations ({@link Routable}) to the partition leaders, and tracks metadata
 * for the topics in use. Unless the caller pipelines, each broker has at most one request in
 * flight, so operations that arrive in the meantime are batched into the next request. Confined to
 * the thread of its {@link NetworkLoop}.
 */
public final class LeaderRouter {
  /**
   * The interval at which unused topics are dropped. Otherwise the client would keep refreshing the
   * metadata of deleted topics.
   */
  private static final long EXPIRY_INTERVAL_MS = 120_000;

  private final BrokerClient client;
  private final int timeoutMs;
  private final Set<Node> busyBrokers = new HashSet<>();

  /** Whether each tracked topic was used in the current expiry interval. */
  private final Map<String, Boolean> topics = new HashMap<>();

  private boolean topicsChanged;
  private boolean receivedResponse;
  private long nextExpiryMs;

  /** An operation, such as a fetch, that must be sent to the leader of one partition. */
  public interface Routable {
    TopicPartition partition();

    Uuid topicId();

    /**
     * Called when the partition has no reachable leader. The implementation must either schedule a
     * retry after a backoff or fail the operation.
     */
    void retry(KafkaFault cause, long nowMs);

    /** Like {@link #retry}, if the metadata lists the topic but no leader of the partition. */
    default void retryLeaderless(KafkaFault cause, long nowMs) {
      retry(cause, nowMs);
    }

    /** Like {@link #retry}, for an error that an election would not fix. */
    default void retryMissingTopic(KafkaFault cause, long nowMs) {
      retry(cause, nowMs);
    }

    /** Called while the leader is connecting, busy with an earlier request, or throttling. */
    void waitFor(Node leader, boolean throttled, long nowMs);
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
   * Marks a topic as in use. Returns true if the topic was not tracked before. In that case, the
   * next poll requests its metadata.
   */
  public boolean track(String topic) {
    boolean isNew = topics.put(topic, true) == null;
    topicsChanged |= isNew;
    return isNew;
  }

  /**
   * Returns the leader of the operation's partition if that broker is ready for a request. If the
   * result is empty, the caller must try again after the next poll, or after the backoff set by
   * {@link Routable#retry}.
   */
  public Optional<Node> route(Routable operation) {
    return route(operation, broker -> !busyBrokers.contains(broker));
  }

  /**
   * Like {@link #route(Routable)}, but the caller decides which brokers may get another request.
   */
  public Optional<Node> route(Routable operation, Predicate<Node> hasCapacity) {
    TopicPartition partition = operation.partition();
    track(partition.topic());
    LeaderMetadata.Location location = metadata().locate(partition, operation.topicId());
    if (location instanceof LeaderMetadata.Leader leader) {
      Node broker = leader.node();
      client.throwIfLoginRejected(broker);
      if (hasCapacity.test(broker) && client.ready(broker)) {
        return Optional.of(broker);
      }
      if (busyBrokers.contains(broker) || !client.hasFailed(broker)) {
        operation.waitFor(broker, client.isThrottled(broker), nowMs());
        return Optional.empty();
      }
      operation.retry(
          KafkaFault.unavailable(BrokerClient.describe(broker) + " is unreachable"), nowMs());
    } else if (location instanceof LeaderMetadata.Missing missing) {
      if (metadata().hasTopicError(partition.topic())) {
        operation.retryMissingTopic(missing.fault(), nowMs());
      } else {
        operation.retryLeaderless(missing.fault(), nowMs());
      }
    }
    refreshMetadata();
    return Optional.empty();
  }

  /** Returns whether a broker is ready for a request, and starts to connect if necessary. */
  public boolean isReady(Node broker) {
    client.throwIfLoginRejected(broker);
    return !busyBrokers.contains(broker) && client.ready(broker);
  }

  /** Like {@link #isReady}, but allows requests to be in flight. */
  public boolean canPipeline(Node broker) {
    client.throwIfLoginRejected(broker);
    return client.ready(broker);
  }

  public boolean isThrottled(Node broker) {
    return client.isThrottled(broker);
  }

  /** Requests new metadata, which Kafka's client fetches after its retry backoff. */
  public void refreshMetadata() {
    metadata().requestUpdate(false);
  }

  /**
   * Sends a request to a ready broker. The handler is also called after a timeout or disconnect.
   */
  public void send(
      Node broker, AbstractRequest.Builder<?> request, Consumer<ClientResponse> handler) {
    busyBrokers.add(broker);
    client.send(
        broker,
        request,
        timeoutMs,
        response -> {
          busyBrokers.remove(broker);
          receivedResponse = true;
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
    client.throwIfLoginRejected();
  }

  /** Drops unused topics. Returns true if the router has been idle for a whole expiry interval. */
  boolean expireTopicsAndCheckIdle() {
    long nowMs = nowMs();
    if (nowMs < nextExpiryMs) {
      return false;
    }
    nextExpiryMs = nowMs + EXPIRY_INTERVAL_MS;
    topicsChanged |= topics.values().removeIf(used -> !used);
    topics.replaceAll((topic, used) -> false);
    boolean idle = topics.isEmpty() && busyBrokers.isEmpty() && !receivedResponse;
    receivedResponse = false;
    return idle;
  }
}
