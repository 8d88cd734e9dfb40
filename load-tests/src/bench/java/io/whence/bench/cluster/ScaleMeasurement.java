package io.whence.bench.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.multinode.Node;
import io.whence.multinode.Nodes;
import io.whence.testkit.KafkaBroker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/**
 * Compares the per-node download volume and index memory of a five-node Whence cluster with those
 * of a single node, and counts the replicas that move when a sixth node joins.
 */
final class ScaleMeasurement {
  private static final int NODES = 5;
  private static final int REPLICATION_FACTOR = 2;
  private static final List<String> JVM = List.of("-Xmx384m");

  private ScaleMeasurement() {}

  static void run(WideTopic topic, Random random) throws IOException {
    try (KafkaBroker broker = KafkaBroker.start(Map.of());
        Nodes nodes = new Nodes(JVM)) {
      try (Node single =
          new Node(
              "single", broker.bootstrapServers(), JVM, List.of("whence.kafka.kafka.refresh=5s"))) {
        nodes.start(NODES, broker.bootstrapServers());
        topic.load(nodes, single, random);
        compare("broker bytes", "whence_kafka_bytes_total", nodes, single);
        compare("index memory", "whence_preload_bytes", nodes, single);
      }
      int total = REPLICATION_FACTOR * topic.partitions();
      Set<Path> before = settledReplicas(nodes, total);
      List<Long> counts =
          nodes.all().stream()
              .map(
                  node ->
                      before.stream()
                          .filter(path -> path.startsWith(node.replicaDirectory()))
                          .count())
              .toList();
      double deviation =
          counts.stream()
              .mapToDouble(count -> Math.abs((double) count * NODES / total - 1))
              .max()
              .orElseThrow();
      System.out.printf(
          "replicas per node: %s, within %.1f%% of even (goal: 15%%)%n", counts, 100 * deviation);
      nodes.start(1, broker.bootstrapServers());
      Nodes.await("the new node has replicas").until(() -> !replicas(nodes.get(NODES)).isEmpty());
      long moved =
          settledReplicas(nodes, total).stream().filter(path -> !before.contains(path)).count();
      System.out.printf(
          "replicas moved by a join: %d, %.2fx an even share (goal: 1.2x)%n",
          moved, moved * (NODES + 1.0) / total);
    }
  }

  private static void compare(String label, String metric, Nodes nodes, Node single) {
    List<Node> all = Stream.concat(Stream.of(single), nodes.all().stream()).toList();
    AtomicReference<List<Double>> last = new AtomicReference<>();
    // Gauges are updated once per second.
    List<Double> values =
        Nodes.await(metric + " settles")
            .pollInterval(Duration.ofSeconds(2))
            .until(
                () -> all.stream().map(node -> node.process().metric(metric)).toList(),
                now -> now.equals(last.getAndSet(now)));
    var shares =
        values.stream().skip(1).mapToDouble(value -> value / values.get(0)).summaryStatistics();
    System.out.printf(
        "%s per node: %.3f (%.3f to %.3f) of a single node's %.1f MB (goal: near 0.4)%n",
        label, shares.getAverage(), shares.getMin(), shares.getMax(), values.get(0) / 1e6);
  }

  /** Returns the replica directories once previous owners have deleted theirs. */
  private static Set<Path> settledReplicas(Nodes nodes, int total) {
    Set<Path> all = new HashSet<>();
    Nodes.await("handovers finish")
        .pollInterval(Duration.ofSeconds(1))
        .ignoreException(UncheckedIOException.class)
        .untilAsserted(
            () -> {
              all.clear();
              for (Node node : nodes.all()) {
                all.addAll(replicas(node));
              }
              assertThat(all.size()).isEqualTo(total);
            });
    return all;
  }

  private static List<Path> replicas(Node node) throws IOException {
    try (Stream<Path> paths = Files.walk(node.replicaDirectory(), 2)) {
      return paths
          .filter(path -> path.getFileName().toString().matches(WideTopic.NAME + "-\\d+"))
          .toList();
    }
  }
}
