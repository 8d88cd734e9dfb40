package io.whence.app.config;

import io.smallrye.config.WithDefault;
import java.time.Duration;
import java.util.Optional;

/** Membership in a Whence cluster. It applies to every Kafka source. */
public interface ClusterConfig {
  /**
   * Cluster name. Nodes with the same cluster name divide the Kafka partitions among themselves.
   * Default: no cluster.
   */
  Optional<String> name();

  /**
   * Kafka topic that stores offset reset plans and commit results. Must be the same on all nodes.
   * The name must contain {@code whence}. Default: {@code __whence-state-NAME}.
   */
  Optional<String> stateTopic();

  /**
   * Unique node ID, which determines the partitions assigned to this node. Keep it the same across
   * restarts. Default: the advertised address.
   */
  Optional<String> nodeId();

  /**
   * The {@code host:port} at which peers reach this node's gRPC port. Default: the listen address,
   * or this machine's host name when listening on all interfaces.
   */
  Optional<String> advertise();

  /** Failure domain. A partition's replicas are placed in different zones where possible. */
  Optional<String> zone();

  /** Number of nodes that index each partition; 1 to 16. Must be the same on all nodes. */
  @WithDefault("2")
  int replicationFactor();

  /**
   * Time without heartbeats after which Kafka's group coordinator removes a node from the Whence
   * cluster. Brokers accept 6s to 30m by default.
   */
  @WithDefault("10s")
  Duration sessionTimeout();

  /**
   * How long a node that has left keeps its partition assignment, so that a restart does not cause
   * a reassignment; at most 1h.
   */
  @WithDefault("1m")
  Duration reassignDelay();
}
