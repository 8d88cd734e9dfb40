package io.whence.commit.kafka.protocol;

import io.whence.kafka.Deadline;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.Metadata;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.NodeApiVersions;
import org.apache.kafka.clients.RequestCompletionHandler;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.NetworkException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.internals.ClusterResourceListeners;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/** Broker connections that the calling thread polls itself. Used by one thread at a time. */
final class BrokerSession implements AutoCloseable {
  private static final int MAX_IN_FLIGHT = 5;
  private static final long POLL_MS = 20;

  private final Metrics metrics = new Metrics();
  private final ApiVersions versions = new ApiVersions();
  private final BooleanSupplier closed;
  private final Metadata metadata;
  private final NetworkClient client;
  private final int requestTimeoutMs;

  record Call(Node node, AbstractRequest.Builder<?> request) {}

  BrokerSession(AbstractConfig config, BooleanSupplier closed) {
    this.closed = closed;
    requestTimeoutMs = config.getInt(CommonClientConfigs.REQUEST_TIMEOUT_MS_CONFIG);
    LogContext log =
        new LogContext("[" + config.getString(CommonClientConfigs.CLIENT_ID_CONFIG) + "] ");
    List<String> bootstrap = config.getList(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG);
    metadata =
        new Metadata(
            config.getLong(CommonClientConfigs.RETRY_BACKOFF_MS_CONFIG),
            config.getLong(CommonClientConfigs.RETRY_BACKOFF_MAX_MS_CONFIG),
            config.getLong(CommonClientConfigs.METADATA_MAX_AGE_CONFIG),
            log,
            new ClusterResourceListeners()) {
          @Override
          protected MetadataRequest.Builder newMetadataRequestBuilder() {
            return MetadataRequest.Builder.forTopicNames(List.of(), false);
          }
        };
    ClientUtils.maybeBootstrapMetadataSynchronously(config, bootstrap, metadata);
    client =
        ClientUtils.createNetworkClient(
            config,
            bootstrap,
            metrics,
            "whence-commit",
            log,
            versions,
            Time.SYSTEM,
            MAX_IN_FLIGHT,
            metadata,
            null,
            null);
  }

  /** Returns a broker for requests that any broker can serve, preferring a connected one. */
  Node anyBroker(Deadline deadline) {
    while (true) {
      requireTime(deadline);
      Node node =
          metadata.fetch().nodes().isEmpty() ? null : client.leastLoadedNode(nowMs()).node();
      if (node != null) {
        return node;
      }
      client.poll(POLL_MS, nowMs());
      metadata.maybeThrowAnyException();
    }
  }

  /** Returns the feature level that a connected broker reported, or 0. */
  int featureLevel(Node node, String feature) {
    NodeApiVersions known = versions.get(node.idString());
    return known == null ? 0 : known.finalizedFeatures().getOrDefault(feature, (short) 0);
  }

  /** Sends independent requests concurrently, each at most once. Responses keep their order. */
  List<AbstractResponse> exchange(List<Call> calls, Deadline deadline) {
    ClientResponse[] responses = new ClientResponse[calls.size()];
    boolean[] sent = new boolean[calls.size()];
    try {
      while (Arrays.asList(responses).contains(null)) {
        requireTime(deadline);
        for (int i = 0; i < sent.length; i++) {
          int index = i;
          sent[i] = sent[i] || trySend(calls.get(i), response -> responses[index] = response);
        }
        client.poll(POLL_MS, nowMs());
      }
    } finally {
      for (int i = 0; i < responses.length; i++) {
        // The delay is zero for a broker that was never contacted, which disconnect rejects.
        if (responses[i] == null && client.connectionDelay(calls.get(i).node(), nowMs()) > 0) {
          // An abandoned request must not be sent later or delay the next caller.
          client.disconnect(calls.get(i).node().idString());
        }
      }
    }
    return Stream.of(responses).map(BrokerSession::body).toList();
  }

  private boolean trySend(Call call, RequestCompletionHandler handler) {
    Node node = call.node();
    long nowMs = nowMs();
    if (client.ready(node, nowMs)) {
      client.send(
          client.newClientRequest(
              node.idString(), call.request(), nowMs, true, requestTimeoutMs, handler),
          nowMs);
      return true;
    }
    if (client.connectionFailed(node)) {
      AuthenticationException denied = client.authenticationException(node);
      throw denied != null
          ? denied
          : new NetworkException("broker " + node.host() + ":" + node.port() + " is unreachable");
    }
    return false;
  }

  private static AbstractResponse body(ClientResponse response) {
    if (response.versionMismatch() != null) {
      throw response.versionMismatch();
    }
    if (!response.hasResponse()) {
      throw new NetworkException("broker " + response.destination() + " disconnected");
    }
    return response.responseBody();
  }

  private void requireTime(Deadline deadline) {
    if (closed.getAsBoolean() || Thread.currentThread().isInterrupted()) {
      throw new TimeoutException("the source is shutting down");
    }
    if (deadline.isOver()) {
      throw new TimeoutException("request timed out");
    }
  }

  private static long nowMs() {
    return Time.SYSTEM.milliseconds();
  }

  @Override
  public void close() {
    client.close();
    metadata.close();
    metrics.close();
  }
}
