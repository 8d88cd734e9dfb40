package io.whence.multinode;

import io.whence.testkit.KafkaCluster;
import io.whence.testkit.SlowLink;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;

/**
 * Three Kafka brokers and three Whence nodes. Traffic between the nodes, and between the first node
 * and Kafka, passes through proxies that a test can disconnect.
 */
public final class LinkedCluster implements AutoCloseable {
  private static final Map<String, String> BROKER_SETTINGS =
      Map.of(
          "default.replication.factor",
          "3",
          "min.insync.replicas",
          "2",
          "offsets.topic.replication.factor",
          "3",
          "offsets.topic.num.partitions",
          "3",
          "transaction.state.log.replication.factor",
          "3",
          "transaction.state.log.min.isr",
          "2",
          "auto.leader.rebalance.enable",
          "false",
          "num.network.threads",
          "1");

  final List<SlowLink> kafkaLinks = List.of(new SlowLink(), new SlowLink(), new SlowLink());
  final List<SlowLink> peerLinks = List.of(new SlowLink(), new SlowLink(), new SlowLink());
  final KafkaCluster kafka = KafkaCluster.behindLinks(kafkaLinks, BROKER_SETTINGS);
  final Admin admin = kafka.admin();
  final Nodes nodes =
      new Nodes(List.of(), "whence.kafka.kafka.refresh=5s", "whence.cluster.reassign-delay=3s");

  public LinkedCluster() throws IOException {
    try {
      String linked =
          kafkaLinks.stream()
              .map(link -> "127.0.0.1:" + link.port())
              .collect(Collectors.joining(","));
      for (SlowLink link : peerLinks) {
        String bootstrap = nodes.all().isEmpty() ? linked : kafka.bootstrapServers();
        link.forwardTo(
            nodes.add(bootstrap, "whence.cluster.advertise=127.0.0.1:" + link.port()).port());
      }
      nodes.awaitServing();
    } catch (RuntimeException | AssertionError e) {
      close();
      throw e;
    }
  }

  @Override
  public void close() throws IOException {
    try (kafka;
        nodes) {
      admin.close(Duration.ofSeconds(1));
      for (SlowLink link : Stream.concat(kafkaLinks.stream(), peerLinks.stream()).toList()) {
        link.close();
      }
    }
  }
}
