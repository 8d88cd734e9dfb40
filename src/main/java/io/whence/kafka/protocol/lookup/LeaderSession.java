package io.whence.kafka.protocol.lookup;

import io.whence.kafka.KafkaFault;
import io.whence.kafka.protocol.fetch.BrokerClient;
import io.whence.kafka.protocol.fetch.FetcherMetadata;
import io.whence.model.ErrorReason;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.AuthenticationException;

/**
 * Routes partition requests to their leaders, with one request in flight per broker. Requests that
 * queue up meanwhile share the next one. Thread safety: confined to the I/O thread.
 */
final class LeaderSession {
  private static final long BUSY_POLL_MS = 20;

  /** The client keeps refreshing metadata while it tracks a deleted topic. */
  private static final long TOPIC_IDLE_MS = 120_000;

  private final BrokerClient client;
  private final int timeoutMs;
  private final LongConsumer onBytes;
  private final Map<String, Long> topicLastUsedMs = new HashMap<>();
  private final Map<Node, LeaderRequest> inFlight = new HashMap<>();
  private final Set<PartitionRequest> waiting = new LinkedHashSet<>();

  LeaderSession(BrokerClient client, int timeoutMs, LongConsumer onBytes) {
    this.client = client;
    this.timeoutMs = timeoutMs;
    this.onBytes = onBytes;
  }

  void add(List<PartitionRequest> requests) {
    waiting.addAll(requests);
    long nowMs = BrokerClient.nowMs();
    boolean changed =
        topicLastUsedMs.values().removeIf(usedMs -> nowMs - usedMs > TOPIC_IDLE_MS + timeoutMs);
    for (PartitionRequest request : requests) {
      changed |= topicLastUsedMs.put(request.partition().topic(), nowMs) == null;
    }
    if (changed) {
      client.metadata().follow(List.copyOf(topicLastUsedMs.keySet()));
    }
  }

  /** Sends what it can and handles responses. Throws if authentication fails. */
  void poll() {
    long nowMs = BrokerClient.nowMs();
    Map<Node, LeaderRequest> next = new HashMap<>();
    waiting.removeIf(
        request -> request.expire(nowMs) || (request.isDue(nowMs) && route(request, next, nowMs)));
    next.forEach(this::send);
    client.poll(waiting.isEmpty() ? Long.MAX_VALUE : BUSY_POLL_MS);
    rejectIf(client.refusal());
  }

  private boolean route(PartitionRequest request, Map<Node, LeaderRequest> next, long nowMs) {
    FetcherMetadata.Place place = client.metadata().place(request.partition(), request.topicId());
    if (place instanceof FetcherMetadata.Leader leader) {
      Node node = leader.node();
      return (next.containsKey(node) || isAvailable(node, request, nowMs))
          && next.computeIfAbsent(
                  node, key -> new LeaderRequest(name(node), client.metadata(), request))
              .add(request);
    }
    client.metadata().requestUpdate(false);
    if (place instanceof FetcherMetadata.Missing missing) {
      request.retry(missing.fault());
    }
    return false;
  }

  private boolean isAvailable(Node node, PartitionRequest request, long nowMs) {
    rejectIf(client.refusal(node));
    if (inFlight.containsKey(node)) {
      return false;
    }
    boolean ready = client.ready(node, nowMs);
    if (!ready && client.hasFailed(node)) {
      client.metadata().requestUpdate(false);
      request.retry(new KafkaFault(ErrorReason.LEADER_UNAVAILABLE, name(node) + " is unreachable"));
    }
    return ready;
  }

  private void send(Node node, LeaderRequest request) {
    inFlight.put(node, request);
    client.send(
        node,
        request.build(timeoutMs),
        timeoutMs,
        response -> {
          onBytes.accept(request.complete(response));
          inFlight.remove(node);
          waiting.addAll(request.requests()); // The next poll drops those that completed.
        });
  }

  static void rejectIf(Optional<AuthenticationException> failure) {
    if (failure.isPresent()) {
      throw failure.get();
    }
  }

  void failAll(KafkaFault fault) {
    inFlight.values().forEach(request -> waiting.addAll(request.requests()));
    waiting.forEach(request -> request.fail(fault));
  }

  private static String name(Node node) {
    return "broker " + node.id() + " at " + node.host() + ":" + node.port();
  }
}
