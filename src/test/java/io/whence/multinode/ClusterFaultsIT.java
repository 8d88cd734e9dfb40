package io.whence.multinode;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.testkit.Seeds;
import io.whence.testkit.Tags;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

@Tag(Tags.SLOW)
@TestMethodOrder(MethodOrderer.MethodName.class)
class ClusterFaultsIT {
  private static LinkedCluster cluster;

  @BeforeAll
  static void start() throws IOException {
    cluster = new LinkedCluster();
  }

  @AfterAll
  static void stop() throws IOException {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void topicChangeThroughOneNode_isVisibleOnAllNodes() {
    String earliest = "queries {topic: 'own' position {earliest {}}}";
    for (Node node : cluster.nodes.all().subList(0, 2)) {
      node.calls().ok("CreateTopic", "topic: 'own'");
      assertOnAllNodes("ResolveTimestamp", earliest, "offset: 0 bounds { }");
      cluster
          .nodes
          .get(2)
          .calls()
          .ok("Append", "entries {topic: 'own' records {} records {value: 'b'}}");
      assertOnAllNodes("Read", "topic: 'own' offset: 1", "value: \"b\"");
      node.calls().ok("TrimLog", "entries {topic: 'own' before_offset: 1}");
      assertOnAllNodes("ResolveTimestamp", earliest, "log_start_offset: 1");
      node.calls().ok("DeleteTopic", "topic: 'own'");
      assertOnAllNodes("ResolveTimestamp", earliest, "UNKNOWN_TOPIC");
    }
  }

  @Test
  void clusterStateTopic_cannotBeDeleted() throws Exception {
    cluster.nodes.get(0).calls().ok("CreateTopic", "topic: 'plain'");
    cluster
        .nodes
        .get(0)
        .calls()
        .ok("CommitOffset", "group: 'g' request_id: 'r' entries {topic: 'plain' next_offset: 0}");
    assertThat(cluster.admin.listTopics().names().get())
        .filteredOn(name -> name.contains("whence"))
        .isNotEmpty()
        .allSatisfy(
            name ->
                assertOnAllNodes(
                    "DeleteTopic", "topic: '" + name + "'", "reserved for internal topics"));
  }

  @Test
  void randomNodeOrNetworkOrBrokerFailures_lookupsStayCorrectAndNoWriteIsLost() throws Exception {
    new FaultRun(cluster, Seeds.random()).run(Duration.ofMinutes(1));
  }

  private static void assertOnAllNodes(String rpc, String request, String expected) {
    for (Node node : cluster.nodes.all()) {
      assertThat(node.calls().call(rpc, request)).as("%s", node).contains(expected);
    }
  }
}
