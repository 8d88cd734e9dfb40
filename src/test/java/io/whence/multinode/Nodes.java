package io.whence.multinode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** The nodes of one Whence cluster. Closing it saves their logs in {@code target/cluster-logs}. */
public final class Nodes implements AutoCloseable {
  private final List<String> jvmOptions;
  private final List<String> settings;
  private final List<Node> nodes = new CopyOnWriteArrayList<>();

  public Nodes(List<String> jvmOptions, String... settings) {
    this.jvmOptions = jvmOptions;
    this.settings = List.of(settings);
  }

  /** Returns an Awaitility condition whose timeout is long enough for a heavily loaded machine. */
  public static ConditionFactory await(String condition) {
    return Awaitility.await(condition)
        .pollInSameThread()
        .dontCatchUncaughtExceptions()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(200))
        .atMost(Duration.ofMinutes(3));
  }

  /** Starts a node and returns before it is ready. */
  Node add(String bootstrap, String... overrides) {
    return add(Optional.empty(), bootstrap, overrides);
  }

  /** Starts a node of an earlier release and returns before it is ready. */
  Node addRelease(Path jar, String bootstrap) {
    return add(Optional.of(jar), bootstrap);
  }

  private Node add(Optional<Path> releaseJar, String bootstrap, String... overrides) {
    String id = "node-" + (nodes.size() + 1);
    List<String> all =
        new ArrayList<>(
            List.of(
                "whence.cluster.name=test",
                "whence.cluster.node-id=" + id,
                "whence.cluster.session-timeout=6s"));
    all.addAll(settings);
    all.addAll(List.of(overrides));
    Node node = new Node(id, bootstrap, jvmOptions, all, releaseJar);
    nodes.add(node);
    return node;
  }

  /** Adds nodes and waits until all are serving. */
  public void start(int count, String bootstrap) {
    for (int i = 0; i < count; i++) {
      add(bootstrap);
    }
    awaitServing();
  }

  public void awaitServing() {
    nodes.forEach(node -> node.awaitServing(nodes.size()));
  }

  public List<Node> all() {
    return List.copyOf(nodes);
  }

  /** Returns the node at {@code index} modulo the number of nodes. */
  public Node get(int index) {
    return nodes.get(index % nodes.size());
  }

  /** Returns a random healthy node, or any random node if none is healthy. */
  Node pick(Random random) {
    List<Node> healthy = nodes.stream().filter(Node::isHealthy).toList();
    List<Node> choices = healthy.isEmpty() ? nodes : healthy;
    return choices.get(random.nextInt(choices.size()));
  }

  @Override
  public void close() throws IOException {
    try {
      Path logs =
          Files.createDirectories(
              Path.of(System.getProperty("basedir", "."), "target/cluster-logs"));
      for (Node node : nodes) {
        // Other clusters of the same test run use the same node IDs.
        Files.writeString(logs.resolve(node + "-" + node.port() + ".log"), node.output());
      }
    } finally {
      nodes.forEach(Node::close);
    }
  }
}
