package io.whence.testkit;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;

/**
 * A real Kafka cluster on loopback, with the controller (node 1) and two brokers (nodes 2 and 3) in
 * separate processes. Each broker can be stopped, killed, paused and restarted. Not thread-safe.
 */
public final class KafkaCluster implements AutoCloseable {
  /** The node ids of the brokers, unless the cluster was started with more. */
  public static final List<Integer> BROKERS = List.of(2, 3);

  private static final String CONTROLLER_ID = "1";

  private final Path home;
  private final String clusterId = KafkaDirectories.randomId();
  private final List<KafkaBroker> nodes = new ArrayList<>();

  private final List<Integer> brokerIds;

  private KafkaCluster(Path home, List<Integer> brokerIds) {
    this.brokerIds = brokerIds;
    this.home = home;
  }

  /**
   * Starts a cluster on new directories.
   *
   * @param overrides settings that replace the defaults on all nodes
   */
  public static KafkaCluster start(Map<String, String> overrides) {
    return start(BROKERS, overrides);
  }

  /** Starts a cluster whose brokers have consecutive ids from 2. */
  public static KafkaCluster start(List<Integer> brokerIds, Map<String, String> overrides) {
    return start(brokerIds, overrides, id -> "");
  }

  /** Also appends to each broker's listeners, for example {@code ",SSL://127.0.0.1:9093"}. */
  public static KafkaCluster start(
      List<Integer> brokerIds, Map<String, String> overrides, IntFunction<String> moreListeners) {
    KafkaCluster cluster = new KafkaCluster(Directories.temporary("whence-cluster"), brokerIds);
    try {
      cluster.startController(overrides);
      brokerIds.forEach(id -> cluster.startBroker(id, overrides, moreListeners.apply(id)));
    } catch (IllegalStateException e) {
      cluster.close();
      throw e;
    }
    return cluster;
  }

  /**
   * Starts a cluster whose controller is also a broker. Each broker advertises a second listener
   * through its link, so a client that bootstraps from the links uses no other route.
   */
  public static KafkaCluster behindLinks(List<SlowLink> links, Map<String, String> overrides) {
    KafkaCluster cluster =
        new KafkaCluster(
            Directories.temporary("whence-cluster"), links.size() == 1 ? List.of(1) : BROKERS);
    try {
      links.forEach(link -> cluster.startLinked(link, overrides));
    } catch (IllegalStateException e) {
      cluster.close();
      throw e;
    }
    return cluster;
  }

  private void startLinked(SlowLink link, Map<String, String> overrides) {
    int port = FreePorts.next();
    link.forwardTo(port);
    nodes.add(
        KafkaBroker.start(
            directories(String.valueOf(nodes.size() + 1)),
            settings -> {
              String prefix =
                  "PLAINTEXT://127.0.0.1:" + settings.clientPort() + ",LINK://127.0.0.1:";
              Map<String, String> all = new HashMap<>(overrides);
              all.put("advertised.listeners", prefix + link.port());
              all.putIfAbsent(
                  "listener.security.protocol.map",
                  "PLAINTEXT:PLAINTEXT,LINK:PLAINTEXT,CONTROLLER:PLAINTEXT");
              if (nodes.isEmpty()) {
                all.put(
                    "listeners",
                    prefix + port + ",CONTROLLER://127.0.0.1:" + settings.controllerPort());
              } else {
                all.put("listeners", prefix + port);
                all.put("process.roles", "broker");
                all.put(
                    "controller.quorum.voters",
                    CONTROLLER_ID + "@" + nodes.get(0).controllerAddress());
              }
              return all;
            }));
  }

  private void startController(Map<String, String> overrides) {
    nodes.add(
        KafkaBroker.start(
            directories(CONTROLLER_ID),
            settings -> {
              String listener = "CONTROLLER://127.0.0.1:" + settings.controllerPort();
              Map<String, String> all = new HashMap<>(overrides);
              all.put("process.roles", "controller");
              all.put("listeners", listener);
              all.put("advertised.listeners", listener);
              return all;
            }));
  }

  private void startBroker(int id, Map<String, String> overrides, String moreListeners) {
    String voter = CONTROLLER_ID + "@" + nodes.get(0).controllerAddress();
    nodes.add(
        KafkaBroker.start(
            directories(String.valueOf(id)),
            settings -> {
              Map<String, String> all = new HashMap<>(overrides);
              all.put("process.roles", "broker");
              all.put("broker.rack", "rack-" + id);
              all.put("controller.quorum.voters", voter);
              all.put(
                  "listeners", "PLAINTEXT://127.0.0.1:" + settings.clientPort() + moreListeners);
              all.putIfAbsent("advertised.listeners", all.get("listeners"));
              return all;
            }));
  }

  private KafkaDirectories directories(String nodeId) {
    Path node = home.resolve(nodeId);
    KafkaDirectories directories =
        new KafkaDirectories(node.resolve("data"), node.resolve("metadata"));
    directories.format(clusterId, nodeId);
    return directories;
  }

  /** Returns a broker, by its node id. */
  public KafkaBroker broker(int id) {
    return nodes.get(id - 1);
  }

  /** Returns the addresses of all brokers for clients. */
  public String bootstrapServers() {
    return brokerIds.stream()
        .map(id -> broker(id).bootstrapServers())
        .collect(Collectors.joining(","));
  }

  /** Creates an admin client, which the caller must close. */
  public Admin admin() {
    return Admin.create(Map.of("bootstrap.servers", bootstrapServers()));
  }

  /** Kills all nodes that are running, and removes their directories. */
  @Override
  public void close() {
    nodes.forEach(KafkaBroker::close);
    Directories.delete(home);
  }
}
