package io.whence.multinode;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaCoordinators;
import io.whence.testkit.Release;
import io.whence.testkit.Seeds;
import io.whence.testkit.SharedBroker;
import io.whence.testkit.Tags;
import io.whence.testkit.TextCalls;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Upgrades a two-node cluster from the previous release, one node at a time. Each partition has one
 * replica, so every whole-topic request needs both nodes.
 */
@Tag(Tags.SLOW)
class RollingUpgradeIT {
  /** Placement depends on the random topic ID, and each node must get at least one partition. */
  private static final int PARTITIONS = 24;

  private static final int FORWARDED_GROUPS = 8;
  private static final String COMMIT =
      "group: '%s' request_id: 'r%d' entries {topic: 'events' next_offset: %<d}";

  private final Random random = Seeds.random();
  private int groups;

  @Test
  void nodesOnDifferentVersions_forwardLookupsAndShareOffsetCommitsAndResetPlans()
      throws Exception {
    Path previous = Release.previousJar();
    try (KafkaBroker broker = SharedBroker.borrow();
        Admin admin = broker.admin();
        Nodes nodes =
            new Nodes(
                List.of(),
                "whence.cluster.replication-factor=1",
                "whence.cluster.reassign-delay=1h",
                "whence.groups.plan-ttl=1h",
                "whence.groups.request-window=1h")) {
      KafkaCoordinators.await(admin);
      Node first = nodes.addRelease(previous, broker.bootstrapServers());
      Node second = nodes.addRelease(previous, broker.bootstrapServers());
      nodes.awaitServing();
      WriteLoad writes = new WriteLoad(nodes, PARTITIONS);
      write(writes);
      StoredState beforeUpgrade = new StoredState(first);

      first.upgrade();
      nodes.awaitServing();

      beforeUpgrade.assertUsableOn(first);
      new StoredState(first).assertUsableOn(second);
      new StoredState(second).assertUsableOn(first);
      assertCommitsAreForwarded(nodes, admin);
      assertTopicChangesReach(second, first);
      assertTopicChangesReach(first, second);
      assertLookupsAreRouted(nodes, writes, broker, admin);
      StoredState duringUpgrade = new StoredState(second);

      second.upgrade();
      nodes.awaitServing();

      duringUpgrade.assertUsableOn(second);
      assertLookupsAreRouted(nodes, writes, broker, admin);
    }
  }

  private void write(WriteLoad writes) {
    for (int i = 0; i < 10; i++) {
      writes.append(random);
    }
    writes.commit(random);
    writes.append(random);
  }

  private void assertLookupsAreRouted(
      Nodes nodes, WriteLoad writes, KafkaBroker broker, Admin admin) throws Exception {
    write(writes);
    List<ReadLoad> loads = new ArrayList<>();
    for (Node node : nodes.all()) {
      // After a failed ping, a node queries the brokers instead of its peer until the next ping
      // succeeds.
      Nodes.await(node + " routes lookups").untilAsserted(() -> assertServedByIndexes(node));
      ReadLoad reads = new ReadLoad(writes);
      Nodes.await(node + " serves every kind of lookup through its peer")
          .until(
              () -> {
                reads.round(node, random);
                reads.watch(node, WriteLoad.START_MS);
                return reads.cleanRounds(node) >= 10 && reads.hasRoutedEveryKind();
              });
      loads.add(reads);
    }
    List<long[]> logs = writes.verify(broker.bootstrapServers(), admin);
    loads.forEach(reads -> reads.verifyResults(logs));
    String histogram =
        "topic: 'events' from {epoch_ms: %d} to {epoch_ms: %d} bucket_ms: 500"
            .formatted(WriteLoad.START_MS - 1000, writes.clockMs() + 1000);
    Nodes.await("both nodes return the same histogram")
        .untilAsserted(
            () ->
                assertThat(counts(nodes.get(0).calls().ok("GetHistogram", histogram)))
                    .isNotEmpty()
                    .isEqualTo(counts(nodes.get(1).calls().ok("GetHistogram", histogram))));
  }

  /**
   * Asserts that the nodes' indexes serve the lookups. {@code local_only} prevents the node from
   * querying the brokers when a peer request fails.
   */
  private static void assertServedByIndexes(Node node) {
    TextCalls calls = node.calls();
    calls.ok("ResolveTimestamp", "local_only: true queries {topic: 'events' position {latest {}}}");
    for (int partition = 0; partition < PARTITIONS; partition++) {
      calls.ok(
          "ResolveOffset",
          "local_only: true queries {topic: 'events' partition: %d offsets: 1}"
              .formatted(partition));
    }
    String plan = "group: 'planned' topics {topic: 'events'} target {at_or_after {epoch_ms: %d}}";
    assertThat(calls.ok("PlanReset", plan.formatted(WriteLoad.START_MS))).contains("ready: true");
  }

  private static List<String> counts(String response) {
    return Pattern.compile("(totals|counts|start_cut): \\w+")
        .matcher(response)
        .results()
        .map(count -> count.group())
        .toList();
  }

  private static void assertTopicChangesReach(Node reader, Node writer) {
    String latest = "queries {topic: 'temporary' position {latest {}}}";
    writer.calls().ok("CreateTopic", "topic: 'temporary' partition_count: 4");
    reader.calls().ok("ResolveTimestamp", latest);
    writer.calls().ok("DeleteTopic", "topic: 'temporary'");
    assertThat(reader.calls().call("ResolveTimestamp", latest)).contains("UNKNOWN_TOPIC");
  }

  /**
   * Asserts that each commit is forwarded to the node that owns its group. If forwarding fails or
   * is slow, the receiving node commits locally, which fences the owner and increments the producer
   * epoch. Each attempt therefore uses new groups, enough for both nodes to own some.
   */
  private void assertCommitsAreForwarded(Nodes nodes, Admin admin) {
    Nodes.await("no node fences the other")
        .untilAsserted(
            () -> {
              List<String> names =
                  IntStream.range(0, FORWARDED_GROUPS).mapToObj(i -> newGroup()).toList();
              for (String group : names) {
                for (int offset = 1; offset <= 3; offset++) {
                  nodes.get(offset).calls().ok("CommitOffset", COMMIT.formatted(group, offset));
                }
              }
              List<String> ids = names.stream().map(group -> "whence-kafka-" + group).toList();
              assertThat(admin.describeTransactions(ids).all().get().values())
                  .allMatch(transaction -> transaction.producerEpoch() == 0);
            });
  }

  private String newGroup() {
    return "group-" + groups++;
  }

  /** A commit result, an applied plan and a pending plan, all created through one node. */
  private final class StoredState {
    private final String group = newGroup();
    private final String appliedPlan;
    private final String pendingPlan;

    StoredState(Node node) {
      TextCalls calls = node.calls();
      calls.ok("CommitOffset", COMMIT.formatted(group, 5));
      appliedPlan = calls.plan("group: '" + group + "' target {offset: 3}");
      calls.ok("ApplyReset", appliedPlan);
      calls.ok("CommitOffset", COMMIT.formatted(group, 7));
      pendingPlan = calls.plan("group: '" + group + "' target {offset: 2}");
    }

    void assertUsableOn(Node node) {
      TextCalls calls = node.calls();
      assertThat(calls.ok("CommitOffset", COMMIT.formatted(group, 5))).contains("replayed: true");
      assertThat(calls.ok("ApplyReset", appliedPlan)).contains("offset_before: 5 offset_after: 3");
      assertThat(calls.ok("ApplyReset", pendingPlan)).contains("offset_before: 7 offset_after: 2");
    }
  }
}
