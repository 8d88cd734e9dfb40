package io.whence.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.cli.Invocation;
import io.whence.model.TopicId;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the {@code nodes} and {@code describe} commands against three in-process nodes. */
class ClusterStatusTest {
  private TestNodes nodes;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    nodes = new TestNodes(directory, Duration.ofSeconds(30));
    nodes.append(0, LongStream.range(0, 7));
  }

  @AfterEach
  void stop() throws Exception {
    nodes.close();
  }

  /**
   * Runs a command and returns its output, with repeated spaces collapsed and addresses replaced by
   * HOST.
   */
  private static String cli(TestNodes.TestNode node, String command) {
    StringWriter out = new StringWriter();
    int exitCode =
        Invocation.run(node.a.self().address(), out, out, (command + " --source a").split(" "));
    assertThat(exitCode).as("%s", out).isZero();
    return out.toString().replaceAll(" +", " ").replaceAll("127.0.0.1:\\d+", "HOST");
  }

  @Test
  void nodesCommand_printsStatusOfEachNodeAsTableCsvAndJson() {
    nodes.node(2).kill();
    assertThat(cli(nodes.node(0), "nodes"))
        .contains(
            "n0 HOST serving 4 0 0",
            "n1 HOST serving 4 0 4",
            "n2 HOST unreachable",
            "a on n2: cannot reach node 'n2'");
    assertThat(cli(nodes.node(1), "nodes --format csv").lines())
        .hasSize(4)
        .startsWith(
            "source,cluster,node,address,zone,local,state,replicas,warming,lag,staleness_ms,problem",
            "a,a,n0,HOST,,false,serving,4,0,0,,",
            "a,a,n1,HOST,,true,serving,4,0,4,,");
    assertThat(cli(nodes.node(0), "nodes --format json")).contains("\"lagOffsetCount\": \"4\"");
    assertThat(cli(nodes.standalone, "nodes")).contains("a this server serving 6");
  }

  @Test
  void describeTopicHostedOnPeers_listsEveryReplicaWithItsState() {
    assertThat(cli(nodes.node(0), "describe t"))
        .contains("0 n1 following 1", "0 n2 following 2", "1 n0 following 0")
        .doesNotContain("0 n0");
    nodes.node(2).kill();
    assertThat(cli(nodes.node(0), "describe t")).contains("0 n1 following 1", "0 n2 unavailable");
    assertThat(
            nodes
                .node(0)
                .calls
                .call("DescribeTopic", "source: 'a' topic: 't' partitions: [1, 0, 9, 0]"))
        .containsSubsequence(
            "partition: 1", "record_count: 7", "UNKNOWN_PARTITION", "record_count: 7");
  }

  @Test
  void describeTopic_reportsReplicaWithDifferentTopicIdAsUnavailable() {
    nodes.node(1).a.otherTopicId = TopicId.placeholder("other");
    assertThat(cli(nodes.node(0), "describe t")).contains("0 n1 unavailable", "recreated");
  }
}
