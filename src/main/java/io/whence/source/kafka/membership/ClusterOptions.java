package io.whence.source.kafka.membership;

import java.time.Duration;
import java.util.Map;

/**
 * The settings with which a node joins a Whence cluster.
 *
 * @param address the advertised {@code HOST:PORT}
 * @param reassignDelay how long an absent node keeps its partitions
 * @param sharedSettings other settings that must be equal on all nodes, by configuration key
 */
public record ClusterOptions(
    String name,
    String stateTopic,
    String nodeId,
    String address,
    String zone,
    int replicationFactor,
    Duration sessionTimeout,
    Duration reassignDelay,
    Map<String, String> sharedSettings) {
  public ClusterOptions {
    sharedSettings = Map.copyOf(sharedSettings);
  }

  /** Returns the ID of the Kafka consumer group that tracks the nodes of a source. */
  public String groupId(String source) {
    return "whence.cluster." + name + "." + source;
  }
}
