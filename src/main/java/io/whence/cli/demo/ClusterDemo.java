package io.whence.cli.demo;

import io.whence.cli.options.Client;
import io.whence.cli.output.ExitCode;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.TextStyle;
import io.whence.v1.ListNodesRequest;
import io.whence.v1.NodeDescription;
import io.whence.v1.NodeState;
import io.whence.v1.ResolveWindowResponse;
import io.whence.v1.WindowAnswer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Shows that a three-node Whence cluster returns the same offsets after one node is killed. */
record ClusterDemo(OutputOptions output, Path home) {
  private static final String SOURCE = "kafka";
  private static final String TOPIC = "orders";
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** Runs the demo. {@code port} is the first node's gRPC port, or 0 for any free port. */
  int run(DemoProcess kafka, int port) throws IOException, InterruptedException {
    DemoBroker broker = new DemoBroker(home);
    print("starting a Kafka broker (the first run downloads it)");
    String bootstrap = broker.start(kafka);
    try (DemoProcess first = DemoProcess.prepare();
        DemoProcess second = DemoProcess.prepare();
        DemoProcess third = DemoProcess.prepare()) {
      List<DemoServer> nodes = new ArrayList<>();
      for (DemoProcess process : List.of(first, second, third)) {
        nodes.add(
            DemoServer.start(
                process,
                nodes.isEmpty() ? port : 0,
                List.of(
                    "--no-embedded",
                    "--kafka",
                    SOURCE + "=" + bootstrap,
                    "--cluster",
                    "demo",
                    "-Dwhence.cluster.node-id=node-" + (nodes.size() + 1),
                    "-Dwhence.kafka.kafka.writable=true")));
      }
      for (DemoServer node : nodes) {
        node.awaitReady();
      }
      runScenario(nodes);
    }
    return ExitCode.SUCCESS;
  }

  private void runScenario(List<DemoServer> nodes) throws IOException, InterruptedException {
    Instant now = Instant.now();
    try (Client client = Client.open(nodes.get(0).address(), TIMEOUT)) {
      nodes
          .get(0)
          .process()
          .awaitReady("the cluster", () -> servingNodes(client).size() == nodes.size());
      long records = DemoTopic.fill(client, SOURCE, TOPIC, now, output);
      print("appended " + records + " records to Kafka topic " + TOPIC + " through node-1");
      for (NodeDescription node : servingNodes(client)) {
        print(
            "  %s at %s indexes %s of %s partitions"
                .formatted(
                    node.getNodeId(),
                    node.getAddress(),
                    node.getReplicaCount(),
                    DemoTraffic.PARTITIONS));
      }
    }
    List<WindowAnswer> resultsBeforeKill =
        queryAndPrintWindow(
            nodes.get(0), now, "Yesterday 15:00-16:00 in " + DemoQueries.ZONE + ", from node-1:");
    nodes.get(0).process().kill();
    List<WindowAnswer> resultsAfterKill =
        queryAndPrintWindow(
            nodes.get(1), now, "Killed node-1 with SIGKILL. The same query, from node-2:");
    if (resultsBeforeKill.isEmpty()
        || resultsBeforeKill.stream().anyMatch(WindowAnswer::hasError)
        || !resultsBeforeKill.equals(resultsAfterKill)) {
      throw new IOException("the nodes did not return the same offsets");
    }
    print("Both nodes returned the same offsets. Stopping the cluster and deleting its data.");
  }

  private static List<NodeDescription> servingNodes(Client client) {
    return client
        .cluster(stub -> stub.listNodes(ListNodesRequest.getDefaultInstance()))
        .getNodesList()
        .stream()
        .filter(node -> node.getState() == NodeState.NODE_STATE_SERVING)
        .toList();
  }

  private List<WindowAnswer> queryAndPrintWindow(DemoServer node, Instant now, String heading) {
    output.line("");
    output.line(heading, TextStyle.BOLD);
    output.line("");
    try (Client client = Client.open(node.address(), TIMEOUT)) {
      DemoQueries queries = new DemoQueries(client, output);
      ResolveWindowResponse response =
          queries.resolveHour(SOURCE, TOPIC, DemoQueries.windowStart(DemoQueries.yesterday(now)));
      queries.print(response);
      return response.getResults(0).getAnswersList().stream()
          .map(result -> result.toBuilder().clearOrigin().clearStalenessMs().build())
          .toList();
    }
  }

  private void print(String line) {
    output.line(line);
    output.out().flush();
  }
}
