package io.whence.kafka.protocol.lookup;

import io.whence.kafka.KafkaFault;
import io.whence.kafka.client.LeaderRouter;
import io.whence.kafka.client.NetworkLoop;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;

/**
 * Combines pending partition requests into as few requests per leader as possible. When a leader
 * has nothing in flight, all that is pending for it is pipelined as one <i>burst</i>, in one round
 * trip. Later requests wait for the next burst, so that they can be combined too. Confined to the
 * I/O thread.
 */
final class LeaderSession implements NetworkLoop.Session<List<PartitionRequest>> {
  /** The maximum time between attempts to send the pending requests. */
  private static final long BUSY_POLL_MS = 20;

  private final LeaderRouter router;

  /** Receives the number of record bytes in each response. */
  private final LongConsumer onBytes;

  private final Consumer<Node> onThrottled;

  private final Map<Node, Burst> bursts = new HashMap<>();

  /** The unsent requests, each with the value of {@link #arrivals} when it arrived. */
  private final Map<PartitionRequest, Long> pending = new LinkedHashMap<>();

  private long arrivals;

  private static final class Burst {
    final long lastArrival;
    final Set<LeaderRequest> inFlight = new HashSet<>();
    long remainingBytes = LeaderRequest.MAX_FETCH_BYTES;

    Burst(long lastArrival) {
      this.lastArrival = lastArrival;
    }

    Stream<PartitionRequest> requests() {
      return inFlight.stream().flatMap(sent -> sent.requests().stream());
    }
  }

  LeaderSession(LeaderRouter router, LongConsumer onBytes, Consumer<Node> onThrottled) {
    this.router = router;
    this.onBytes = onBytes;
    this.onThrottled = onThrottled;
  }

  @Override
  public void add(List<PartitionRequest> requests) {
    Long arrival = ++arrivals;
    requests.forEach(request -> pending.put(request, arrival));
  }

  @Override
  public long send(long nowMs) {
    bursts.forEach(
        (leader, burst) -> {
          if (router.isThrottled(leader)) {
            burst.requests().forEach(request -> request.waitFor(leader, true, nowMs));
          }
          burst.requests().forEach(request -> request.expire(nowMs));
        });
    // A connection accepts one request per poll, which returns once that request is written.
    Map<Node, LeaderRequest> requestsByLeader = new HashMap<>();
    pending
        .entrySet()
        .removeIf(
            entry ->
                entry.getKey().expire(nowMs)
                    || (entry.getKey().isDue(nowMs)
                        && route(entry.getKey(), entry.getValue(), requestsByLeader)));
    requestsByLeader.forEach(
        (leader, request) ->
            bursts.computeIfAbsent(leader, key -> new Burst(arrivals)).inFlight.add(request));
    requestsByLeader.forEach(this::sendTo);
    return pending.isEmpty() && bursts.isEmpty() ? Long.MAX_VALUE : BUSY_POLL_MS;
  }

  private boolean route(
      PartitionRequest request, long arrival, Map<Node, LeaderRequest> requestsByLeader) {
    Optional<Node> leader = router.route(request, node -> availableBytes(node, arrival) > 0);
    return leader.isPresent()
        && requestsByLeader
            .computeIfAbsent(
                leader.get(),
                node -> new LeaderRequest(router, node, request, availableBytes(node, arrival)))
            .add(request);
  }

  private long availableBytes(Node leader, long arrival) {
    Burst burst = bursts.get(leader);
    if (burst == null) {
      return LeaderRequest.MAX_FETCH_BYTES;
    }
    return arrival <= burst.lastArrival ? burst.remainingBytes : 0;
  }

  private void sendTo(Node leader, LeaderRequest request) {
    Burst burst = Objects.requireNonNull(bursts.get(leader));
    burst.remainingBytes -= request.weight();
    request.requests().forEach(sent -> sent.waitFor(leader, false, router.nowMs()));
    router.send(
        leader,
        request.build(),
        response -> {
          if (response.hasResponse() && response.responseBody().throttleTimeMs() > 0) {
            onThrottled.accept(leader);
          }
          onBytes.accept(request.complete(response));
          burst.inFlight.remove(request);
          if (burst.inFlight.isEmpty()) {
            bursts.remove(leader);
          }
          add(List.copyOf(request.requests())); // The next send() removes completed requests.
        });
  }

  @Override
  public void failAll(KafkaFault cause) {
    bursts.values().forEach(burst -> burst.requests().forEach(request -> request.fail(cause)));
    pending.keySet().forEach(request -> request.fail(cause));
  }
}
