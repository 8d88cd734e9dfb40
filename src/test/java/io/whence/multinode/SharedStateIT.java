package io.whence.multinode;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaCoordinators;
import io.whence.testkit.KafkaTopics;
import io.whence.testkit.SharedBroker;
import io.whence.testkit.Tags;
import io.whence.testkit.TextCalls;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that two packaged nodes with an access policy share reset plans and request IDs, and
 * forward commits.
 */
@Tag(Tags.SLOW)
class SharedStateIT {
  private static final String POLICY =
      TextCalls.tokens("sre", "other")
          + """
      grants:
      - {principals: ["token:sre"], permissions: [commit, reset], sources: ["*"], topics: ["*"], groups: ["*"]}
      - {principals: ["token:other"], permissions: [reset], sources: ["*"], topics: ["*"], groups: [other]}
      """;
  private static final String COMMIT =
      "group: 'g' request_id: 'r%d' entries {topic: 'orders' next_offset: %<d allow_out_of_range: true}";

  @Test
  void nodeKilled_itsResetPlansAndRequestIdsRemainUsableOnOtherNode(@TempDir Path home)
      throws Exception {
    Path policy = Files.writeString(home.resolve("policy.yaml"), POLICY);
    try (KafkaBroker broker = SharedBroker.borrow();
        Admin admin = broker.admin();
        Nodes nodes =
            new Nodes(
                List.of(),
                "whence.access.policy=" + policy,
                "whence.cluster.session-timeout=30s")) {
      KafkaCoordinators.await(admin);
      KafkaTopics.create(admin, "orders", 1);
      TextCalls first = clientFor("sre", nodes.add(broker.bootstrapServers()));
      TextCalls second = clientFor("sre", nodes.add(broker.bootstrapServers()));
      Nodes.await("both are ready")
          .until(() -> nodes.all().stream().allMatch(node -> node.output().contains(" ready: ")));
      for (TextCalls node : List.of(first, second)) {
        Nodes.await("both serve")
            .until(
                () -> node.call("ListNodes", "source: 'kafka'").matches("(.*STATE_SERVING){2}.*"));
      }
      awaitForwarding(admin, first, second);
      for (int i = 1; i <= 3; i++) {
        (i == 2 ? second : first).ok("CommitOffset", COMMIT.formatted(i));
      }
      assertThat(producerEpoch(admin, "whence-kafka-g")).isZero();
      String apply = first.plan("group: 'g' target {earliest {}}");

      nodes.get(0).process().kill();

      assertThat(second.ok("CommitOffset", COMMIT.formatted(1))).contains("replayed: true");
      assertThat(clientFor("other", nodes.get(1)).call("ApplyReset", apply))
          .startsWith("PERMISSION_DENIED");
      String applied = second.ok("ApplyReset", apply);
      assertThat(applied).contains("offset_before: 3");
      second.ok("CommitOffset", COMMIT.formatted(4));
      assertThat(second.ok("ApplyReset", apply)).isEqualTo(applied);
      assertThat(clientFor("other", nodes.get(1)).call("ApplyReset", apply))
          .startsWith("PERMISSION_DENIED");
      assertThat(second.ok("ListTopics", "")).doesNotContain("__whence");
    }
  }

  /**
   * Waits until commits through both nodes use one producer. A node does not forward commits while
   * its last ping of the group's owner has failed.
   */
  private static void awaitForwarding(Admin admin, TextCalls first, TextCalls second) {
    String commit =
        "group: 'f' request_id: 'f%d' entries {topic: 'orders' next_offset: %<d allow_out_of_range: true}";
    AtomicInteger offset = new AtomicInteger();
    Nodes.await("commits are forwarded")
        .until(
            () -> {
              first.ok("CommitOffset", commit.formatted(offset.incrementAndGet()));
              int epoch = producerEpoch(admin, "whence-kafka-f");
              second.ok("CommitOffset", commit.formatted(offset.incrementAndGet()));
              first.ok("CommitOffset", commit.formatted(offset.incrementAndGet()));
              return producerEpoch(admin, "whence-kafka-f") == epoch;
            });
  }

  /** With transaction version 1, only fencing increments the epoch. */
  private static int producerEpoch(Admin admin, String id) throws Exception {
    return admin.describeTransactions(List.of(id)).description(id).get().producerEpoch();
  }

  private static TextCalls clientFor(String principal, Node node) {
    return new TextCalls(node.calls().channel(), "secret-" + principal);
  }
}
