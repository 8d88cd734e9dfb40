package io.whence.kafka.client;

import io.whence.kafka.TopicObserver;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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

/**
 * Configures the Kafka clients of one source. It remembers the cluster's brokers, so that a client
 * created later does not depend on the bootstrap address still working. Thread-safe.
 */
public final class ClientFactory {
  /** Enough to survive a few outages, without resolving every broker's name for each client. */
  private static final int MAX_KNOWN_BROKERS = 5;

  /** Below the idle timeouts of common load balancers, which drop connections silently. */
  private static final long MAX_IDLE_MS = 180_000;

  private static final long METADATA_AGE_MS = 30_000;
  private static final long MIN_CONNECTION_SETUP_MS = 5_000;
  private static final long MAX_CONNECTION_SETUP_MS = 10_000;
  private static final int RECEIVE_BUFFER_BYTES = 1 << 20;

  private final Map<String, Object> configured;
  private final Network network;
  private volatile List<InetSocketAddress> knownBrokers = List.of();
  private volatile TopicObserver observer = (topic, id, partitionCount) -> {};

  /** {@code settings} are the operator's, by Kafka's names, and include the bootstrap servers. */
  public ClientFactory(Map<String, ?> settings) {
    this(settings, Network.TCP);
  }

  ClientFactory(Map<String, ?> settings, Network network) {
    this.configured = Map.copyOf(settings);
    this.network = network;
  }

  /**
   * Returns the operator's settings for a client that is created now, such as a consumer. The known
   * brokers are added to the bootstrap servers.
   */
  public Map<String, Object> settings() {
    return withKnownBrokers(configured);
  }

  /** Returns a mutable copy of the settings, with the known brokers and the default idle limit. */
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
            knownBrokers.stream().map(at -> Utils.formatAddress(at.getHostString(), at.getPort())))
        .distinct()
        .toList();
  }

  /** Replaces the known brokers with those that the cluster just reported, if there are any. */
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

  List<InetSocketAddress> knownBrokers() {
    return knownBrokers;
  }

  /** Sets the observer of all raw clients, including those that are already open. */
  public void observeTopics(TopicObserver newObserver) {
    observer = newObserver;
  }

  TopicObserver observer() {
    return observer;
  }

  Network network() {
    return network;
  }

  /**
   * Returns a connector whose client ID is the operator's, or "whence", followed by the role.
   *
   * @throws IllegalArgumentException if a setting is invalid
   */
  public Connector connector(String role, Duration requestTimeout) {
    return connector(role, requestTimeout, Map.of());
  }

  /** The operator's settings override {@code defaults}, which override this class's. */
  public Connector connector(String role, Duration requestTimeout, Map<String, ?> defaults) {
    // A long request timeout must not delay failover from a broker that accepts no connections.
    long timeoutMs = Math.max(MIN_CONNECTION_SETUP_MS, requestTimeout.toMillis());
    long setupMs = Math.min(timeoutMs, MAX_CONNECTION_SETUP_MS);
    Map<String, Object> settings = new HashMap<>();
    settings.put(CommonClientConfigs.RECONNECT_BACKOFF_MS_CONFIG, 50L);
    settings.put(CommonClientConfigs.RECONNECT_BACKOFF_MAX_MS_CONFIG, 2_000L);
    settings.put(CommonClientConfigs.SOCKET_CONNECTION_SETUP_TIMEOUT_MS_CONFIG, setupMs);
    settings.put(CommonClientConfigs.SOCKET_CONNECTION_SETUP_TIMEOUT_MAX_MS_CONFIG, 2 * setupMs);
    settings.put(CommonClientConfigs.REQUEST_TIMEOUT_MS_CONFIG, Math.toIntExact(timeoutMs));
    settings.put(CommonClientConfigs.METADATA_MAX_AGE_CONFIG, METADATA_AGE_MS);
    settings.put(CommonClientConfigs.RECEIVE_BUFFER_CONFIG, RECEIVE_BUFFER_BYTES);
    settings.putAll(defaults);
    settings.putAll(configured);
    Object prefix = configured.getOrDefault(CommonClientConfigs.CLIENT_ID_CONFIG, "whence");
    settings.put(CommonClientConfigs.CLIENT_ID_CONFIG, prefix + "-" + role);
    return connector(settings);
  }

  /**
   * Returns a connector with complete settings of the caller's own.
   *
   * @throws IllegalArgumentException if a setting is invalid
   */
  public Connector connector(Map<String, ?> settings) {
    Map<String, Object> all = new HashMap<>(settings);
    all.putIfAbsent(CommonClientConfigs.CONNECTIONS_MAX_IDLE_MS_CONFIG, MAX_IDLE_MS);
    return new Connector(this, parse(all));
  }

  /**
   * Parses settings as a consumer does, so that whatever secures a consumer secures a raw client.
   *
   * @throws IllegalArgumentException if a setting is invalid
   */
  public static AbstractConfig parse(Map<String, ?> settings) {
    Map<String, Object> all = new HashMap<>(settings);
    all.put(ConsumerConfig.KEY_DESERIALIZER_CLASS_CONFIG, ByteArrayDeserializer.class);
    all.put(ConsumerConfig.VALUE_DESERIALIZER_CLASS_CONFIG, ByteArrayDeserializer.class);
    try {
      // Unlike ConsumerConfig, this does not log every setting.
      return new AbstractConfig(ConsumerConfig.configDef(), all, false);
    } catch (ConfigException e) {
      throw new IllegalArgumentException(
          "invalid Kafka client configuration: " + e.getMessage(), e);
    }
  }
}
