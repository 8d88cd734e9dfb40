package io.whence.kafka.client;

import io.whence.kafka.KafkaFault;
import io.whence.kafka.TopicObserver;
import io.whence.kafka.connection.ClientCredentials;
import io.whence.kafka.connection.KafkaClients;
import io.whence.kafka.connection.ReconnectingAdmin;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * Configures the clients that connect to one Kafka cluster. It caches some of the broker addresses
 * from the cluster's metadata (the <i>known brokers</i>), so that a client created later can
 * connect even if the bootstrap address no longer works. Thread-safe.
 */
public final class ClientFactory {
  /**
   * The maximum number of cached broker addresses. It is high enough to tolerate a few unavailable
   * brokers, and low enough that a new client does not need a DNS lookup for every broker.
   */
  private static final int MAX_KNOWN_BROKERS = 5;

  /**
   * The default {@code connections.max.idle.ms}. It is shorter than the idle timeouts of common
   * load balancers, which drop idle connections silently.
   */
  private static final long MAX_IDLE_MS = 180_000;

  private static final long METADATA_AGE_MS = 30_000;
  private static final long MIN_CONNECTION_SETUP_MS = 5_000;
  private static final long MAX_CONNECTION_SETUP_MS = 10_000;
  private static final int RECEIVE_BUFFER_BYTES = 1 << 20;

  /** How long a request quota is assumed to apply after a throttled response. */
  private static final long THROTTLE_MEMORY_MS = 30_000;

  private final Map<String, Object> operatorSettings;
  private final Network network;
  private final @Nullable ClientCredentials credentials;
  private volatile List<InetSocketAddress> knownBrokers = List.of();
  private volatile @Nullable StartingPoint startingPoint;
  private volatile TopicObserver observer = (topic, id, partitionCount) -> {};

  /** When the last throttle time of a request quota ends, by broker ID. */
  private final Map<Integer, Long> throttledUntilMs = new ConcurrentHashMap<>();

  /**
   * Creates a factory from the operator's Kafka client settings, which must include the bootstrap
   * servers.
   */
  public ClientFactory(Map<String, ?> settings) {
    this(settings, Network.TCP);
  }

  ClientFactory(Map<String, ?> settings, Network network) {
    this.operatorSettings = Map.copyOf(settings);
    this.network = network;
    this.credentials = ClientCredentials.of(settings).orElse(null);
  }

  /**
   * Returns the operator's settings for a new client, such as a consumer, with the known brokers
   * added to the bootstrap servers.
   */
  public Map<String, Object> settings() {
    return withKnownBrokers(operatorSettings);
  }

  /**
   * Returns a mutable copy of the settings, with the known brokers added to the bootstrap servers
   * and with a default for {@code connections.max.idle.ms}.
   */
  public Map<String, Object> withKnownBrokers(Map<String, ?> settings) {
    Map<String, Object> result = new HashMap<>(settings);
    result.putIfAbsent(CommonClientConfigs.CONNECTIONS_MAX_IDLE_MS_CONFIG, MAX_IDLE_MS);
    result.computeIfPresent(
        CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG,
        (key, servers) ->
            String.join(
                ",",
                bootstrapServers(
                    (List<?>) ConfigDef.parseType(key, servers, ConfigDef.Type.LIST))));
    return result;
  }

  List<String> bootstrapServers(List<?> configuredServers) {
    return Stream.concat(
            configuredServers.stream().map(String::valueOf),
            knownBrokers.stream()
                .map(address -> Utils.formatAddress(address.getHostString(), address.getPort())))
        .distinct()
        .toList();
  }

  /**
   * Replaces the known brokers with a random sample of the given brokers. An empty list is ignored.
   */
  public void rememberBrokers(Collection<Node> brokers) {
    List<InetSocketAddress> addresses =
        brokers.stream()
            .filter(broker -> !broker.isEmpty())
            .map(broker -> InetSocketAddress.createUnresolved(broker.host(), broker.port()))
            .distinct()
            .collect(Collectors.toCollection(ArrayList::new));
    if (!addresses.isEmpty()) {
      Collections.shuffle(addresses);
      knownBrokers = addresses.stream().limit(MAX_KNOWN_BROKERS).toList();
    }
  }

  /** Returns the known brokers in the format of {@code bootstrap.servers}, if there are any. */
  public Optional<String> knownServers() {
    return Optional.of(String.join(",", bootstrapServers(List.of())))
        .filter(servers -> !servers.isEmpty());
  }

  /** Brokers whose IDs and addresses are as recent as a client's own metadata would be. */
  record StartingPoint(String clusterId, List<Node> brokers, long expiryMs) {}

  /** Lets the clients of the next 30 seconds skip the connection to a bootstrap server. */
  public void startFrom(String clusterId, Collection<Node> brokers) {
    startingPoint =
        new StartingPoint(
            clusterId,
            brokers.stream().filter(broker -> !broker.isEmpty()).toList(),
            network.time().milliseconds() + METADATA_AGE_MS);
  }

  Optional<StartingPoint> startingPoint() {
    return Optional.ofNullable(startingPoint)
        .filter(
            start ->
                !start.brokers().isEmpty() && network.time().milliseconds() < start.expiryMs());
  }

  List<InetSocketAddress> knownBrokers() {
    return knownBrokers;
  }

  /**
   * Sets the topic observer for all {@link BrokerClient}s, including those that are already open.
   */
  public void observeTopics(TopicObserver newObserver) {
    observer = newObserver;
  }

  TopicObserver observer() {
    return observer;
  }

  void onRequestThrottled(Node broker, long throttleTimeMs) {
    throttledUntilMs.put(broker.id(), network.time().milliseconds() + throttleTimeMs);
  }

  /**
   * Describes a request quota that a broker has recently applied to any {@link BrokerClient}. The
   * admin client shares such quotas, but does not report them.
   */
  public Optional<KafkaFault> requestThrottling(Node broker) {
    return Optional.ofNullable(throttledUntilMs.get(broker.id()))
        .filter(untilMs -> network.time().milliseconds() - untilMs < THROTTLE_MEMORY_MS)
        .map(untilMs -> KafkaFault.throttled(BrokerClient.describe(broker)));
  }

  Network network() {
    return network;
  }

  long credentialsVersion() {
    return credentials == null ? 0 : credentials.version();
  }

  /**
   * Creates an admin client. The settings are read again for each replacement client, so that it
   * can bootstrap from brokers that were discovered in the meantime.
   *
   * @throws IllegalArgumentException if a setting is invalid
   */
  public ReconnectingAdmin admin(Supplier<Map<String, Object>> settings, Duration requestTimeout) {
    return ReconnectingAdmin.create(
        () -> KafkaClients.admin(settings.get()), this::credentialsVersion, requestTimeout);
  }

  /**
   * Returns a connector with the client ID {@code PREFIX-ROLE}, where the prefix is the configured
   * {@code client.id} or "whence".
   *
   * @throws IllegalArgumentException if a setting is invalid
   */
  public Connector connector(String role, Duration requestTimeout) {
    return connector(role, requestTimeout, Map.of());
  }

  /**
   * Returns a connector with additional defaults. The operator's settings override {@code
   * defaults}, which override the built-in defaults.
   */
  public Connector connector(String role, Duration requestTimeout, Map<String, ?> defaults) {
    // A long request timeout must not delay failover from a broker that accepts no connections.
    long timeoutMs = Math.max(MIN_CONNECTION_SETUP_MS, requestTimeout.toMillis());
    long setupMs = Math.min(timeoutMs, MAX_CONNECTION_SETUP_MS);
    Map<String, Object> settings = new HashMap<>();
    settings.put(CommonClientConfigs.RECONNECT_BACKOFF_MS_CONFIG, 50L);
    settings.put(CommonClientConfigs.RECONNECT_BACKOFF_MAX_MS_CONFIG, 1_000L);
    settings.put(CommonClientConfigs.SOCKET_CONNECTION_SETUP_TIMEOUT_MS_CONFIG, setupMs);
    settings.put(CommonClientConfigs.SOCKET_CONNECTION_SETUP_TIMEOUT_MAX_MS_CONFIG, 2 * setupMs);
    settings.put(CommonClientConfigs.REQUEST_TIMEOUT_MS_CONFIG, Math.toIntExact(timeoutMs));
    settings.put(CommonClientConfigs.METADATA_MAX_AGE_CONFIG, METADATA_AGE_MS);
    settings.put(CommonClientConfigs.RECEIVE_BUFFER_CONFIG, RECEIVE_BUFFER_BYTES);
    settings.putAll(defaults);
    settings.putAll(operatorSettings);
    Object prefix = operatorSettings.getOrDefault(CommonClientConfigs.CLIENT_ID_CONFIG, "whence");
    settings.put(CommonClientConfigs.CLIENT_ID_CONFIG, prefix + "-" + role);
    return connector(settings);
  }

  /**
   * Returns a connector that uses the given settings instead of the operator's settings.
   *
   * @throws IllegalArgumentException if a setting is invalid
   */
  public Connector connector(Map<String, ?> settings) {
    Map<String, Object> merged = new HashMap<>(settings);
    merged.putIfAbsent(CommonClientConfigs.CONNECTIONS_MAX_IDLE_MS_CONFIG, MAX_IDLE_MS);
    return new Connector(this, parse(merged));
  }

  /**
   * Parses settings with the consumer's config definition, so that a {@link BrokerClient} supports
   * the same security settings as a consumer.
   *
   * @throws IllegalArgumentException if a setting is invalid
   */
  public static AbstractConfig parse(Map<String, ?> settings) {
    Map<String, Object> merged = new HashMap<>(settings);
    merged.put(ConsumerConfig.KEY_DESERIALIZER_CLASS_CONFIG, ByteArrayDeserializer.class);
    merged.put(ConsumerConfig.VALUE_DESERIALIZER_CLASS_CONFIG, ByteArrayDeserializer.class);
    try {
      // Unlike ConsumerConfig, this does not log every setting.
      return new AbstractConfig(ConsumerConfig.configDef(), merged, false);
    } catch (ConfigException e) {
      throw new IllegalArgumentException(
          "invalid Kafka client configuration: " + e.getMessage(), e);
    }
  }
}
