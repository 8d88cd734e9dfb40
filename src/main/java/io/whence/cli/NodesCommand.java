package io.whence.cli;

import io.whence.cli.csv.CsvTable;
import io.whence.cli.options.Client;
import io.whence.cli.options.ServerOptions;
import io.whence.cli.output.Cells;
import io.whence.cli.output.ExitCode;
import io.whence.cli.output.Format;
import io.whence.cli.output.Formats;
import io.whence.cli.output.HelpLayout;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.TextStyle;
import io.whence.cli.output.TextTable;
import io.whence.v1.ListNodesRequest;
import io.whence.v1.ListNodesResponse;
import io.whence.v1.NodeDescription;
import io.whence.v1.NodeState;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * Lists the Whence nodes that serve each source, such as a Kafka cluster. A replica is "warming"
 * while it is still catching up with Kafka or fetching older offsets. Its staleness is the time
 * since it was last known to be up to date with the partition leader.
 */
@Command(
    name = "nodes",
    description = "List cluster nodes with their replica count, lag and warm-up status.",
    mixinStandardHelpOptions = true,
    footerHeading = HelpLayout.EXAMPLE,
    footer = "  whence nodes --server whence-0:9000")
@Formats(Format.csv)
final class NodesCommand implements Callable<Integer> {
  @Mixin private ServerOptions server = new ServerOptions();
  @Mixin private OutputOptions output = new OutputOptions();

  @Override
  public Integer call() {
    ListNodesRequest request = ListNodesRequest.newBuilder().setSource(server.source()).build();
    try (Client client = server.connect()) {
      ListNodesResponse response = client.cluster(cluster -> cluster.listNodes(request));
      if (output.json()) {
        output.printJson(response);
      } else if (output.format() == Format.csv) {
        printCsv(response.getNodesList());
      } else {
        printTable(response.getNodesList());
      }
      return ExitCode.SUCCESS;
    }
  }

  private void printCsv(List<NodeDescription> nodes) {
    CsvTable csv =
        CsvTable.start(
            output,
            "source,cluster,node,address,zone,local,state,replicas,warming,lag,staleness_ms,problem");
    for (NodeDescription node : nodes) {
      csv.row(
          node.getSource(),
          node.getCluster(),
          node.getNodeId(),
          node.getAddress(),
          node.getZone(),
          node.getLocal(),
          CsvTable.name(node.getState(), "NODE_STATE_"),
          CsvTable.optional(node.hasReplicaCount(), node.getReplicaCount()),
          CsvTable.optional(node.hasWarmingReplicaCount(), node.getWarmingReplicaCount()),
          CsvTable.optional(node.hasLagOffsetCount(), node.getLagOffsetCount()),
          CsvTable.optional(node.hasMaxStalenessMs(), node.getMaxStalenessMs()),
          node.getProblem());
    }
  }

  private void printTable(List<NodeDescription> nodes) {
    TextTable table =
        new TextTable(
            TextTable.left("source"),
            TextTable.left("node"),
            TextTable.left("address"),
            TextTable.left("zone"),
            TextTable.left("state"),
            TextTable.right("replicas"),
            TextTable.right("warming"),
            TextTable.right("lag"),
            TextTable.right("staleness"));
    for (NodeDescription node : nodes) {
      TextStyle stateStyle =
          node.getState() == NodeState.NODE_STATE_SERVING ? TextStyle.GREEN : TextStyle.YELLOW;
      table.add(
          node.getSource(),
          name(node),
          node.getAddress(),
          node.getZone(),
          new TextTable.Cell(Cells.enumLabel(node.getState(), "NODE_STATE_"), stateStyle),
          Cells.number(node.hasReplicaCount(), node.getReplicaCount()),
          Cells.number(node.hasWarmingReplicaCount(), node.getWarmingReplicaCount()),
          Cells.number(node.hasLagOffsetCount(), node.getLagOffsetCount()),
          Cells.duration(node.hasMaxStalenessMs(), node.getMaxStalenessMs()));
    }
    output.table(table);
    nodes.stream()
        .filter(node -> !node.getProblem().isEmpty())
        .forEach(
            node -> output.note(node.getSource() + " on " + name(node) + ": " + node.getProblem()));
  }

  private static String name(NodeDescription node) {
    return node.getNodeId().isEmpty() ? "this server" : node.getNodeId();
  }
}
