package io.whence.kafka.protocol.lookup;

import io.whence.kafka.KafkaFault;
import io.whence.kafka.client.LeaderRouter;
import io.whence.kafka.client.NetworkLoop;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.apache.kafka.common.Node;

/** Combines pending partition requests into one request per leader. Confined to the I/O thread. */
final class LeaderSession implements NetworkLoop.Session<List<PartitionRequest>> {
  /** The maximum time between attempts to send the pending requests. */
  private static final long BUSY_POLL_MS = 20;

  private final LeaderRouter router;

  /** Receives the number of record bytes in each response. */
  private final LongConsumer onBytes;

  private final Consumer<Node> onThrottled;

  private final Set<LeaderRequest> inFlight = new HashSet<>();
  private final Set<PartitionRequest> pending = new LinkedHashSet<>();

  LeaderSession(LeaderRouter router, LongConsumer onBytes, Consumer<Node> onThrottled) {
    this.router = router;
    this.onBytes = onBytes;
    this.onThrottled = onThrottled;
  }

  @Override
  public void add(List<PartitionRequest> requests) {
    pending.addAll(requests);
  }

  @Override
  public long send(long nowMs) {
    inFlight.forEach(sent -> sent.requests().forEach(request -> request.expire(nowMs)));
    Map<Node, LeaderRequest> requestsByLeader = new HashMap<>();
    pending.removeIf(
        request ->
            request.expire(nowMs) || (request.isDue(nowMs) && route(request, requestsByLeader)));
    inFlight.addAll(requestsByLeader.values());
    requestsByLeader.forEach(this::sendTo);
    return pending.isEmpty() && inFlight.isEmpty() ? Long.MAX_VALUE : BUSY_POLL_MS;
  }

  private boolean route(PartitionRequest request, Map<Node, LeaderRequest> requestsByLeader) {
    Optional<Node> leader = router.route(request);
    return leader.isPresent()
        && requestsByLeader
            .computeIfAbsent(leader.get(), node -> new LeaderRequest(router, node, request))
            .add(request);
  }

  private void sendTo(Node leader, LeaderRequest request) {
    request.requests().forEach(sent -> sent.waitFor(leader, false, router.nowMs()));
    router.send(
        leader,
        request.build(),
        response -> {
          if (response.hasResponse() && response.responseBody().throttleTimeMs() > 0) {
            onThrottled.accept(leader);
          }
          onBytes.accept(request.complete(response));
          inFlight.remove(request);
          pending.addAll(request.requests()); // The next send() removes completed requests.
        });
  }

  @Override
  public void failAll(KafkaFault cause) {
    inFlight.forEach(request -> pending.addAll(request.requests()));
    pending.forEach(request -> request.fail(cause));
  }
}
