package io.whence.kafka.protocol.commit;

import io.whence.kafka.Deadline;
import io.whence.kafka.client.BrokerClient;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.NetworkException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;

/**
 * Sends blocking requests by polling a {@link BrokerClient} on the calling thread. Used by one
 * thread at a time.
 */
record BrokerSession(BrokerClient client, int requestTimeoutMs, BooleanSupplier closed) {
  private static final long POLL_MS = 20;

  record Call(Node node, AbstractRequest.Builder<?> request) {}

  /** Returns a broker for requests that any broker can serve, preferring a connected one. */
  Node anyBroker(Deadline deadline) {
    while (true) {
      checkDeadlineAndShutdown(deadline);
      Optional<Node> node = client.anyBroker();
      if (node.isPresent()) {
        return node.get();
      }
      client.poll(POLL_MS);
      client.throwIfLoginRejected();
    }
  }

  /** Completes the handshakes that have begun, and returns whether it did so in time. */
  boolean awaitConnections(Deadline deadline) {
    while (client.isConnecting() && !deadline.isExpired() && !closed.getAsBoolean()) {
      client.poll(POLL_MS);
      client.throwIfLoginRejected();
    }
    return !client.isConnecting();
  }

  /** Returns the feature level that a connected broker reported, or 0. */
  int featureLevel(Node node, String feature) {
    return client
        .versions(node)
        .map(versions -> versions.finalizedFeatures().get(feature))
        .orElse((short) 0);
  }

  /**
   * Sends independent requests concurrently, each at most once. Returns the responses in request
   * order. The time for which a quota holds back a request extends the deadline.
   */
  List<AbstractResponse> exchange(List<Call> calls, Deadline unthrottledDeadline) {
    Deadline deadline = unthrottledDeadline;
    ClientResponse[] responses = new ClientResponse[calls.size()];
    boolean[] sent = new boolean[calls.size()];
    try {
      while (Arrays.asList(responses).contains(null)) {
        checkDeadlineAndShutdown(deadline);
        long startNanos = System.nanoTime();
        boolean throttled = false;
        for (int i = 0; i < sent.length; i++) {
          int index = i;
          sent[i] =
              sent[i] || trySend(calls.get(i), deadline, response -> responses[index] = response);
          throttled |= !sent[i] && client.isThrottled(calls.get(i).node());
        }
        client.poll(POLL_MS);
        if (throttled) {
          deadline = deadline.plusNanos(System.nanoTime() - startNanos);
        }
      }
    } finally {
      for (int i = 0; i < responses.length; i++) {
        if (responses[i] == null) {
          // Disconnect, so that the abandoned request is not sent later and does not delay the
          // next caller.
          client.disconnect(calls.get(i).node());
        }
      }
    }
    return Stream.of(responses).map(BrokerSession::body).toList();
  }

  private boolean trySend(Call call, Deadline deadline, Consumer<ClientResponse> handler) {
    Node node = call.node();
    // Check this before ready(), which would reconnect and clear the authentication failure.
    client.throwIfLoginRejected(node);
    if (client.ready(node)) {
      client.send(
          node, call.request(), Math.min(requestTimeoutMs, deadline.remainingMs()), handler);
      return true;
    }
    if (client.hasFailed(node)) {
      throw new NetworkException("broker " + node.host() + ":" + node.port() + " is unreachable");
    }
    return false;
  }

  private static AbstractResponse body(ClientResponse response) {
    if (response.versionMismatch() != null) {
      throw response.versionMismatch();
    }
    if (response.wasTimedOut()) {
      throw new TimeoutException("request timed out");
    }
    if (!response.hasResponse()) {
      throw new NetworkException("broker " + response.destination() + " disconnected");
    }
    return response.responseBody();
  }

  private void checkDeadlineAndShutdown(Deadline deadline) {
    if (closed.getAsBoolean() || Thread.currentThread().isInterrupted()) {
      throw new TimeoutException("the source is shutting down");
    }
    if (deadline.isExpired()) {
      throw new TimeoutException("request timed out");
    }
  }
}
