package io.whence.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whence.service.lookup.TimestampLookupFixture;
import io.whence.testkit.CertificateAuthority;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaTopics;
import io.whence.testkit.SharedBroker;
import io.whence.testkit.Tags;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag(Tags.SLOW)
class WarmUpProcessIT {
  private static final String RESOLVE_CALLS =
      "whence_calls_seconds_count\\{[^}]*rpc=\"ResolveTimestamp\"[^}]*}";

  @TempDir private Path home;

  private static void awaitWarmUp(ServerProcess server) {
    await().atMost(Duration.ofMinutes(1)).until(() -> server.log().contains(" warm-up "));
    assertThat(server.log()).containsPattern("warm-up finished: rounds=[1-9]");
  }

  @Test
  void smallServer_isReadyWithoutAWarmUp() {
    try (ServerProcess server =
        ServerProcess.start(home.resolve("data"), "whence.preload.warm-up=8s")) {
      assertThat(server.log()).doesNotContain("warming up");
    }
  }

  @Test
  void smallKafkaTopicsBehindMutualTls_areWarmedUpWithoutATrace() throws Exception {
    CertificateAuthority ca = CertificateAuthority.create(home, "ca");
    CertificateAuthority.Issued issued = ca.issue("server", "-ext", "san=dns:whence.example");
    Path audit = home.resolve("audit.jsonl");
    try (KafkaBroker broker = KafkaBroker.start(Map.of());
        Admin admin = broker.admin()) {
      List<String> topics = List.of("a", "b", "c", "d", "e");
      topics.forEach(topic -> KafkaTopics.create(admin, topic, 20));
      try (ServerProcess server =
          ServerProcess.start(
              home.resolve("data"),
              "whence.preload.warm-up=8s",
              "whence.access.audit-file=" + audit,
              "whence.kafka.prod.bootstrap=" + broker.bootstrapServers(),
              "whence.grpc.tls.certificate=" + issued.certificate(),
              "whence.grpc.tls.key=" + issued.key(),
              "whence.grpc.tls.client-ca=" + ca.file())) {
        awaitWarmUp(server);

        assertThat(server.get("/q/metrics").body())
            .contains("whence_commit")
            .doesNotContainPattern("(?m)^(grpc_|whence_(calls_seconds|lookups|commit))[^ ]* [1-9]");
        assertThat(audit).isEmptyFile();
        assertThat(admin.listTopics(new ListTopicsOptions().listInternal(true)).names().get())
            .as("a group or a transactional ID would have created an internal topic")
            .containsExactlyInAnyOrderElementsOf(topics);
      }
    }
  }

  @Test
  void readOnlyServerWithoutAnIndex_warmsUpOnlyLookups() {
    try (KafkaBroker broker = SharedBroker.borrow();
        Admin admin = broker.admin()) {
      KafkaTopics.create(admin, "orders", 1);
      try (ServerProcess server =
          ServerProcess.start(
              home.resolve("data"),
              "whence.preload.warm-up=1m",
              "whence.access.read-only=true",
              "whence.kafka.prod.start=never",
              "whence.kafka.prod.bootstrap=" + broker.bootstrapServers())) {
        assertThat(server.log()).containsPattern("warm-up finished: rounds=20 .* commits=false");
      }
    }
  }

  @Test
  void startupWarmUp_queriesALargeTopicWithoutAffectingMetrics() throws InterruptedException {
    Path data = home.resolve("data");
    try (ServerProcess server = ServerProcess.start(data);
        Client client = new Client(server.grpcPort())) {
      client.topic("orders", 100, 1_700_000_000_000L);
    }

    try (ServerProcess server = ServerProcess.start(data, "whence.preload.warm-up=8s");
        Client client = new Client(server.grpcPort())) {
      awaitWarmUp(server);
      client.resolver.resolveTimestamp(
          TimestampLookupFixture.request(TimestampLookupFixture.query("orders", 0)));
      assertThat(server.metric("whence_lookups_total")).as("only the client's lookup").isEqualTo(1);
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() -> assertThat(server.metric(RESOLVE_CALLS)).isEqualTo(1));
    }
  }
}
