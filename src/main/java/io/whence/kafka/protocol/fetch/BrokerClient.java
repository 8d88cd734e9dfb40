package io.whence.kafka.protocol.fetch;

import static org.apache.kafka.clients.CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG;
import static org.apache.kafka.clients.CommonClientConfigs.CLIENT_ID_CONFIG;
import static org.apache.kafka.clients.CommonClientConfigs.CONNECTIONS_MAX_IDLE_MS_CONFIG;
import static org.apache.kafka.clients.CommonClientConfigs.METADATA_CLUSTER_CHECK_ENABLE_CONFIG;
import static org.apache.kafka.clients.CommonClientConfigs.METADATA_MAX_AGE_CONFIG;
import static org.apache.kafka.clients.CommonClientConfigs.METADATA_RECOVERY_REBOOTSTRAP_TRIGGER_MS_CONFIG;
import static org.apache.kafka.clients.CommonClientConfigs.METADATA_RECOVERY_STRATEGY_CONFIG;
import static org.apache.kafka.clients.CommonClientConfigs.RECEIVE_BUFFER_CONFIG;
import static org.apache.kafka.clients.CommonClientConfigs.RECONNECT_BACKOFF_MAX_MS_CONFIG;
import static org.apache.kafka.clients.CommonClientConfigs.RECONNECT_BACKOFF_MS_CONFIG;
import static org.apache.kafka.clients.CommonClientConfigs.REQUEST_TIMEOUT_MS_CONFIG;
import static org.apache.kafka.clients.CommonClientConfigs.RETRY_BACKOFF_MAX_MS_CONFIG;
import static org.apache.kafka.clients.CommonClientConfigs.RETRY_BACKOFF_MS_CONFIG;
import static org.apache.kafka.clients.CommonClientConfigs.SEND_BUFFER_CONFIG;
import static org.apache.kafka.clients.CommonClientConfigs.SOCKET_CONNECTION_SETUP_TIMEOUT_MAX_MS_CONFIG;
import static org.apache.kafka.clients.CommonClientConfigs.SOCKET_CONNECTION_SETUP_TIMEOUT_MS_CONFIG;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.ClientRequest;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.MetadataRecoveryStrategy;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/**
 * The connections of a lane. Kafka's client under it keeps the metadata fresh, connects again with
 * back-off and ends what takes too long. Invariant: answers are handled by {@link #poll} alone, and
 * what their handling throws comes out of it. Thread safety: single-writer, the I/O thread; {@link
 * #wakeup} is for any thread.
 */
public final class BrokerClient implements AutoCloseable {
  /** The one question, and the one that ends the session. */
  private static final int MAX_IN_FLIGHT = 2;

  private static final long POLL_LIMIT_MS = 1_000;
  private static final Time TIME = Time.SYSTEM;

  private final Metrics metrics = new Metrics();
  private final ApiVersions versions = new ApiVersions();
  private final List<Runnable> arrived = new ArrayList<>();
  private final FetcherMetadata metadata;
  private final NetworkClient client;
  private final String rack;

  private BrokerClient(AbstractConfig config, FetchLimits limits, Runnable onMetadataAsked) {
    String clientId = config.getString(CLIENT_ID_CONFIG);
    rack = config.getString(ConsumerConfig.CLIENT_RACK_CONFIG);
    LogContext log = new LogContext("[" + clientId + "] ");
    List<String> bootstrap = config.getList(BOOTSTRAP_SERVERS_CONFIG);
    metadata =
        new FetcherMetadata(
            config.getLong(RETRY_BACKOFF_MS_CONFIG),
            config.getLong(RETRY_BACKOFF_MAX_MS_CONFIG),
            config.getLong(METADATA_MAX_AGE_CONFIG),
            log,
            onMetadataAsked);
    ClientUtils.maybeBootstrapMetadataSynchronously(config, bootstrap, metadata);
    client =
        new NetworkClient(
            selector(config, limits, log),
            metadata,
            clientId,
            MAX_IN_FLIGHT,
            config.getLong(RECONNECT_BACKOFF_MS_CONFIG),
            config.getLong(RECONNECT_BACKOFF_MAX_MS_CONFIG),
            config.getInt(SEND_BUFFER_CONFIG),
            config.getInt(RECEIVE_BUFFER_CONFIG),
            config.getInt(REQUEST_TIMEOUT_MS_CONFIG),
            config.getLong(SOCKET_CONNECTION_SETUP_TIMEOUT_MS_CONFIG),
            config.getLong(SOCKET_CONNECTION_SETUP_TIMEOUT_MAX_MS_CONFIG),
            TIME,
            true,
            versions,
            log,
            config.getLong(METADATA_RECOVERY_REBOOTSTRAP_TRIGGER_MS_CONFIG),
            MetadataRecoveryStrategy.forName(config.getString(METADATA_RECOVERY_STRATEGY_CONFIG)),
            ClientUtils.bootstrapConfiguration(config, bootstrap),
            config.getBoolean(METADATA_CLUSTER_CHECK_ENABLE_CONFIG));
  }

  /** Kafka's own helper makes this without a limit to what one answer may take. */
  private Selector selector(AbstractConfig config, FetchLimits limits, LogContext log) {
    return new Selector(
        limits.largestBytes(),
        config.getLong(CONNECTIONS_MAX_IDLE_MS_CONFIG),
        metrics,
        TIME,
        "whence-fetch",
        Map.of(),
        false,
        ClientUtils.createChannelBuilder(config, TIME, log),
        log);
  }

  /**
   * Makes connections; none is made yet, but names may be resolved and logins made.
   *
   * @throws org.apache.kafka.common.KafkaException if that fails
   */
  public static BrokerClient open(
      AbstractConfig config, FetchLimits limits, Runnable onMetadataAsked) {
    return new BrokerClient(config, limits, onMetadataAsked);
  }

  public FetcherMetadata metadata() {
    return metadata;
  }

  /** Returns whether a connected broker cannot fetch by topic ID. Safe to call from any thread. */
  boolean fetchesByName() {
    return metadata.fetch().nodes().stream()
        .map(node -> versions.get(node.idString()))
        .filter(Objects::nonNull)
        .map(broker -> broker.apiVersion(ApiKeys.FETCH))
        .anyMatch(fetch -> fetch != null && fetch.maxVersion() == FetchRequests.MIN_VERSION);
  }

  /** Returns the time that all the waits here are counted in, in ms. */
  public static long nowMs() {
    return TIME.milliseconds();
  }

  /** Returns {@code client.rack}; empty if it is not set. */
  String rack() {
    return rack;
  }

  /** Returns whether a broker can be asked; begins to connect to it if not. */
  public boolean ready(Node node, long nowMs) {
    return client.ready(node, nowMs);
  }

  /** Returns whether the last connection to a broker was lost or refused. */
  public boolean hasFailed(Node node) {
    return client.connectionFailed(node);
  }

  /** Returns why a broker does not let us in, if so. */
  public Optional<AuthenticationException> refusal(Node node) {
    return Optional.ofNullable(client.authenticationException(node));
  }

  /** Returns in how many ms to look whether a broker is ready. */
  long delayMs(Node node, long nowMs) {
    return client.pollDelayMs(node, nowMs);
  }

  /** Sends a question to a broker that is ready. */
  public void send(
      Node node,
      AbstractRequest.Builder<?> question,
      int requestTimeoutMs,
      Consumer<ClientResponse> onAnswer) {
    long nowMs = nowMs();
    ClientRequest request =
        client.newClientRequest(
            node.idString(),
            question,
            nowMs,
            true,
            requestTimeoutMs,
            // Kafka's client would swallow what a handler throws.
            response -> arrived.add(() -> onAnswer.accept(response)));
    client.send(request, nowMs);
  }

  /** Waits for answers, at most so long, and handles them. */
  public void poll(long timeoutMs) {
    client.poll(Math.min(POLL_LIMIT_MS, timeoutMs), nowMs());
    List<Runnable> answers = List.copyOf(arrived);
    arrived.clear();
    answers.forEach(Runnable::run);
  }

  /** Returns why the cluster does not let us in, if that has happened since the last question. */
  public Optional<AuthenticationException> refusal() {
    try {
      metadata.maybeThrowAnyException();
    } catch (AuthenticationException e) {
      return Optional.of(e);
    } catch (TopicAuthorizationException | InvalidTopicException e) {
      // The metadata says the same for each partition.
      return Optional.empty();
    }
    return Optional.empty();
  }

  /** Ends a wait in {@link #poll}, or the next one. */
  public void wakeup() {
    client.wakeup();
  }

  @Override
  public void close() {
    client.close();
    metadata.close();
    metrics.close();
  }
}
