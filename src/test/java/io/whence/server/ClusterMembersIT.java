package io.whence.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whence.cli.Invocation;
import io.whence.testkit.FreePorts;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaProducers;
import io.whence.testkit.KafkaTopics;
import io.whence.testkit.SharedBroker;
import io.whence.testkit.Tags;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the reported state of two packaged nodes across a kill and a restart. */
@Tag(Tags.SLOW)
class ClusterMembersIT {
  private static final int PARTITIONS = 20;
  private static final int GROUPS = 10;

  @TempDir private Path directory;
  private final KafkaBroker broker = SharedBroker.borrow();
  private final List<ServerProcess> servers = new ArrayList<>();

  @BeforeEach
  void createTopicAndGroups() throws Exception {
    try (Admin admin = broker.admin();
        var producer =
            KafkaProducers.create(
                Map.of("bootstrap.servers", broker.bootstrapServers()),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
      KafkaTopics.create(admin, "orders", PARTITIONS);
      for (int i = 0; i < PARTITIONS; i++) {
        producer.send(new ProducerRecord<>("orders", i, null, new byte[1])).get();
      }
      for (int i = 0; i < GROUPS; i++) {
        admin
            .alterConsumerGroupOffsets(
                "g" + i, Map.of(new TopicPartition("orders", i), new OffsetAndMetadata(0)))
            .all()
            .get();
      }
    }
  }

  @AfterEach
  void stop() {
    servers.forEach(ServerProcess::close);
    broker.close();
  }

  private ServerProcess start(String id) {
    ServerProcess server =
        ServerProcess.start(
            directory.resolve(id),
            "whence.grpc.port=" + FreePorts.next(),
            "whence.embedded.enabled=false",
            "whence.kafka.prod.bootstrap=" + broker.bootstrapServers(),
            "whence.kafka.prod.lag-interval=1s",
            "whence.cluster.name=test",
            "whence.cluster.node-id=" + id,
            "whence.cluster.zone=zone-" + id,
            "whence.cluster.replication-factor=1",
            "whence.cluster.session-timeout=45s", // The killed member must still be in the group
            // when it restarts.
            "whence.cluster.reassign-delay=10m");
    servers.add(server);
    return server;
  }

  private static String cli(ServerProcess server, String command) {
    StringWriter out = new StringWriter();
    int exitCode = Invocation.run("127.0.0.1:" + server.grpcPort(), out, out, command.split(" "));
    assertThat(exitCode).as("%s", out).isZero();
    return out.toString();
  }

  private static void eventually(ThrowingRunnable assertion) {
    await()
        .pollInterval(Duration.ofSeconds(1))
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(assertion);
  }

  private static void awaitShared(ServerProcess a, ServerProcess b) {
    eventually(
        () -> {
          assertThat(cli(a, "nodes")).containsSubsequence("zone-a", "serving", "zone-b", "serving");
          assertThat(a.metric("whence_kafka_partitions") + b.metric("whence_kafka_partitions"))
              .isEqualTo(PARTITIONS);
          assertThat(cli(b, "describe orders --timestamps").lines())
              .filteredOn(line -> line.matches(" *\\d+ +[ab] +following +0 .*"))
              .hasSize(PARTITIONS);
          assertThat(a.metric("whence_group_lag_offsets") + b.metric("whence_group_lag_offsets"))
              .isEqualTo(GROUPS);
        });
  }

  @Test
  void killedNode_isShownAsUnreachable_andRejoinsWithItsData() {
    ServerProcess a = start("a");
    ServerProcess b = start("b");
    awaitShared(a, b);

    b.kill();
    assertThat(cli(a, "nodes")).containsSubsequence("zone-b", "unreachable", "prod on b: ");
    assertThat(cli(a, "describe orders")).contains("not indexed");

    ServerProcess restarted = start("b");
    awaitShared(a, restarted);
    assertThat(a.log()).doesNotContain("b absent");
    assertThat(restarted.log()).doesNotContain("already used");
    assertThat(restarted.metric("whence_kafka_records_total")).isZero();
    assertThat(a.metric("whence_kafka_records_total")).isEqualTo(PARTITIONS);
  }
}
