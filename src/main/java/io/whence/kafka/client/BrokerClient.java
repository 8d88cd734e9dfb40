package io.whence.kafka.client;

import static org.apache.kafka.clients.CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG;
import static org.apache.kafka.clients.CommonClientConfigs.CLIENT_ID_CONFIG;
import static org.apache.kafka.clients.CommonClientConfigs.CONNECTIONS_MAX_IDLE_MS_CONFIG;
import static org.apache.kafka.clients.CommonClientConfigs.METADATA_CLUSTER_CHECK_ENABLE_CONFIG;
import static org.apache.kafka.clients.CommonClientConfigs.METADATA_RECOVERY_REBOOTSTRAP_TRIGGER_MS_CONFIG;
import static org.apache.kafka.clients.CommonClientConfigs.METADATA_RECOVERY_STRATEGY_CONFIG;
import static org.apache.kafka.clients.CommonClientConfigs.RECEIVE_BUFFER_CONFIG;
import static org.apache.kafka.clients.CommonClientConfigs.RECONNECT_BACKOFF_MAX_MS_CONFIG;
import static org.apache.kafka.clients.CommonClientConfigs.RECONNECT_BACKOFF_MS_CONFIG;
import static org.apache.kafka.clients.CommonClientConfigs.REQUEST_TIMEOUT_MS_CONFIG;
import static org.apache.kafka.clients.CommonClientConfigs.SEND_BUFFER_CONFIG;
import static org.apache.kafka.clients.CommonClientConfigs.SOCKET_CONNECTION_SETUP_TIMEOUT_MAX_MS_CONFIG;
import static org.apache.kafka.clients.CommonClientConfigs.SOCKET_CONNECTION_SETUP_TIMEOUT_MS_CONFIG;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.MetadataRecoveryStrategy;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.NodeApiVersions;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/**
 * A set of broker connections for sending Kafka protocol requests directly. The underlying {@link
 * NetworkClient} refreshes metadata, reconnects with backoff, honours throttling and times out
 * requests. Response handlers run only inside {@link #poll}, which propagates their exceptions. Not
 * thread-safe, except where noted.
 */
public final class BrokerClient implements AutoCloseable {
  private static final int MAX_IN_FLIGHT = 32;

  /** In a larger cluster, a client connects to a broker only when it has a request for it. */
  private static final int MAX_EARLY_CONNECTIONS = 8;

  private static final long MAX_POLL_MS = 1_000;

  /** How long a new client checks every millisecond whether its bootstrap names have resolved. */
  private static final long FAST_BOOTSTRAP_MS = 100;

  private final Connector connector;
  private final ClientFactory factory;
  private final Time time;
  private final long maxIdleMs;
  private final Metrics metrics = new Metrics();
  private final ApiVersions versions = new ApiVersions();
  private final List<Runnable> pendingHandlers = new ArrayList<>();
  private final Map<String, Long> lastUsedMs = new HashMap<>();
  private final LeaderMetadata metadata;
  private final NetworkClient client;
  private final long openedMs;
  private long lastPollMs;
  private long seenCredentialsVersion;

  BrokerClient(Connector connector, ClientFactory factory, Runnable onMetadataRequest) {
    this.connector = connector;
    this.factory = factory;
    AbstractConfig config = connector.config();
    time = connector.time();
    openedMs = time.milliseconds();
    lastPollMs = openedMs;
    seenCredentialsVersion = connector.credentialsVersion();
    maxIdleMs = config.getLong(CONNECTIONS_MAX_IDLE_MS_CONFIG);
    String clientId = config.getString(CLIENT_ID_CONFIG);
    LogContext log = new LogContext("[" + clientId + "] ");
    List<String> bootstrap = factory.bootstrapServers(config.getList(BOOTSTRAP_SERVERS_CONFIG));
    metadata = new LeaderMetadata(factory, config, log, onMetadataRequest);
    ClientUtils.maybeBootstrapMetadataSynchronously(config, bootstrap, metadata);
    client =
        new NetworkClient(
            factory.network().open(config, metrics, log),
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
            time,
            true,
            versions,
            log,
            config.getLong(METADATA_RECOVERY_REBOOTSTRAP_TRIGGER_MS_CONFIG),
            MetadataRecoveryStrategy.forName(config.getString(METADATA_RECOVERY_STRATEGY_CONFIG)),
            ClientUtils.bootstrapConfiguration(config, bootstrap),
            config.getBoolean(METADATA_CLUSTER_CHECK_ENABLE_CONFIG));
  }

  /** Connects to the factory's starting point, if it has one, instead of a bootstrap server. */
  BrokerClient start() {
    factory
        .startingPoint()
        .filter(
            start ->
                metadata.startFrom(
                    start, connector.config().getList(BOOTSTRAP_SERVERS_CONFIG), nowMs()))
        .filter(start -> start.brokers().size() <= MAX_EARLY_CONNECTIONS)
        .ifPresent(start -> start.brokers().forEach(this::ready));
    return this;
  }

  /** Returns the bytes received so far, including those of incomplete responses. */
  public long receivedBytes() {
    var total = metrics.metric(metrics.metricName("incoming-byte-total", "whence-metrics"));
    return total == null ? 0 : ((Number) total.metricValue()).longValue();
  }

  /** Returns a broker's ID and address, for error messages. */
  public static String describe(Node broker) {
    return "broker " + broker.id() + " at " + broker.host() + ":" + broker.port();
  }

  public LeaderMetadata metadata() {
    return metadata;
  }

  public long nowMs() {
    return time.milliseconds();
  }

  /** Returns the API versions and features of a connected broker. Safe to call from any thread. */
  public Optional<NodeApiVersions> versions(Node broker) {
    return Optional.ofNullable(versions.get(broker.idString()));
  }

  /** Returns the least loaded broker, or empty if all brokers are in reconnect backoff. */
  public Optional<Node> anyBroker() {
    closeExpiredConnections();
    return metadata.fetch().nodes().isEmpty()
        ? Optional.empty()
        : Optional.ofNullable(client.leastLoadedNode(nowMs()).node());
  }

  /** Returns whether a request can be sent to a broker now, and starts to connect if necessary. */
  public boolean ready(Node broker) {
    closeExpiredConnections();
    return client.ready(broker, nowMs());
  }

  /**
   * Closes connections that have been idle for too long. {@link NetworkClient} does this only while
   * it is being polled. After a long gap between polls, a load balancer may have dropped a
   * connection silently, and a request on that connection would wait for its whole timeout.
   */
  private void closeExpiredConnections() {
    long nowMs = nowMs();
    if (maxIdleMs < 0 || nowMs - lastPollMs <= Math.min(maxIdleMs, MAX_POLL_MS)) {
      return;
    }
    lastPollMs = nowMs;
    metadata.fetch().nodes().forEach(broker -> lastUsedMs.putIfAbsent(broker.idString(), openedMs));
    for (Map.Entry<String, Long> lastUse : lastUsedMs.entrySet()) {
      if (nowMs - lastUse.getValue() > maxIdleMs) {
        if (client.hasInFlightRequests(lastUse.getKey())) {
          client.disconnect(lastUse.getKey()); // Unlike close(), this fails in-flight requests.
        } else {
          client.close(lastUse.getKey());
        }
        lastUse.setValue(nowMs);
      }
    }
  }

  /** Returns whether the last connection to a broker failed or was lost. */
  public boolean hasFailed(Node broker) {
    return client.connectionFailed(broker);
  }

  /** Returns whether a connection was started, and has neither become ready nor failed. */
  public boolean isConnecting() {
    return metadata.fetch().nodes().stream()
        .anyMatch(
            broker ->
                client.connectionDelay(broker, nowMs()) > 0
                    && !hasFailed(broker)
                    && versions(broker).isEmpty());
  }

  /** Returns whether requests to a broker are being held back because of a quota. */
  public boolean isThrottled(Node broker) {
    return client.throttleDelayMs(broker, nowMs()) > 0;
  }

  /** Returns the milliseconds until a reconnect backoff or throttle time ends. */
  public long delayMs(Node broker) {
    return client.pollDelayMs(broker, nowMs());
  }

  /**
   * Sends a request to a {@link #ready} broker. The API version is capped by {@link
   * ProtocolVersions}.
   */
  public void send(
      Node broker,
      AbstractRequest.Builder<?> request,
      int timeoutMs,
      Consumer<ClientResponse> handler) {
    long nowMs = nowMs();
    lastUsedMs.put(broker.idString(), nowMs);
    client.send(
        client.newClientRequest(
            broker.idString(),
            ProtocolVersions.withVersionLimit(request),
            nowMs,
            true,
            timeoutMs,
            // Run the handler later, in poll(), because NetworkClient would swallow its exceptions.
            response -> pendingHandlers.add(() -> handle(broker, response, handler))),
        nowMs);
  }

  private void handle(Node broker, ClientResponse response, Consumer<ClientResponse> handler) {
    if (response.hasResponse()) {
      connector.onLoginAccepted();
      ApiKeys api = response.requestHeader().apiKey();
      int throttleTimeMs = response.responseBody().throttleTimeMs();
      // Fetch and Produce also have bandwidth quotas, which do not delay other requests.
      if (throttleTimeMs > 0 && api != ApiKeys.FETCH && api != ApiKeys.PRODUCE) {
        factory.onRequestThrottled(broker, throttleTimeMs);
      }
    }
    handler.accept(response);
  }

  /** Waits for responses and runs their handlers. */
  public void poll(long timeoutMs) {
    forgetReplacedLogins();
    closeExpiredConnections();
    // NetworkClient can resolve them in the background, which does not wake up its poll.
    boolean resolving =
        nowMs() - openedMs < FAST_BOOTSTRAP_MS && metadata.fetch().nodes().isEmpty();
    client.poll(Math.min(resolving ? 1 : MAX_POLL_MS, timeoutMs), nowMs());
    lastPollMs = nowMs();
    List<Runnable> handlers = List.copyOf(pendingHandlers);
    pendingHandlers.clear();
    handlers.forEach(Runnable::run);
  }

  /** Drops the connection to a broker, so that an abandoned request cannot be sent later. */
  public void disconnect(Node broker) {
    // NetworkClient throws when disconnecting a broker that it never contacted. Such a broker has a
    // connection delay of zero.
    if (client.connectionDelay(broker, nowMs()) > 0) {
      client.disconnect(broker.idString());
    }
  }

  /**
   * Returns the authentication failure of the last login to a broker, if that login was rejected.
   */
  public Optional<AuthenticationException> loginFailure(Node broker) {
    forgetReplacedLogins();
    return Optional.ofNullable(client.authenticationException(broker));
  }

  /** Returns and clears any authentication failure that occurred since the last call. */
  public Optional<AuthenticationException> getAndClearLoginFailure() {
    forgetReplacedLogins();
    return takeMetadataFailure();
  }

  /** Returns a number that changes when the credentials do. Cheap, and safe on any thread. */
  public long credentialsVersion() {
    return connector.credentialsVersion();
  }

  /** Clears the failures of earlier credentials, which Kafka's client keeps until it reconnects. */
  private void forgetReplacedLogins() {
    long version = credentialsVersion();
    if (version != seenCredentialsVersion) {
      seenCredentialsVersion = version;
      takeMetadataFailure();
      for (Node broker : metadata.fetch().nodes()) {
        if (client.authenticationException(broker) != null) {
          client.close(broker.idString());
        }
      }
    }
  }

  private Optional<AuthenticationException> takeMetadataFailure() {
    try {
      metadata.maybeThrowAnyException();
    } catch (AuthenticationException e) {
      return Optional.of(e);
    } catch (TopicAuthorizationException | InvalidTopicException e) {
      // These are not login failures. LeaderMetadata reports them for each affected partition.
      return Optional.empty();
    }
    return Optional.empty();
  }

  /**
   * Throws if a broker has rejected a login since the last call. In that case, it also starts the
   * {@link Connector}'s login backoff, and the caller must close this client. Otherwise the client
   * would keep retrying the login.
   */
  public void throwIfLoginRejected() {
    Optional<AuthenticationException> failure = getAndClearLoginFailure();
    if (failure.isPresent()) {
      throw connector.onLoginRejected(failure.get());
    }
  }

  /** Like {@link #throwIfLoginRejected()}, but checks only the last login to the given broker. */
  public void throwIfLoginRejected(Node broker) {
    forgetReplacedLogins();
    AuthenticationException failure = client.authenticationException(broker);
    if (failure != null) {
      throw connector.onLoginRejected(failure);
    }
  }

  /** Makes the current or next {@link #poll} return immediately. Safe to call from any thread. */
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
