package io.whence.server;

import static org.assertj.core.api.Assertions.assertThat;

import grpc.health.v1.HealthGrpc;
import grpc.health.v1.HealthOuterClass.HealthCheckRequest;
import io.grpc.ChannelCredentials;
import io.grpc.TlsChannelCredentials;
import io.whence.testkit.CertificateAuthority;
import io.whence.testkit.Command;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaTopics;
import io.whence.testkit.OidcIssuer;
import io.whence.testkit.SharedBroker;
import io.whence.testkit.Tags;
import io.whence.testkit.TextCalls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the packaged server with mutual TLS, an OIDC issuer and an access policy, against a real
 * broker.
 */
@Tag(Tags.SLOW)
class AccessProcessIT {
  private static final String POLICY =
      TextCalls.tokens("ci")
          + """
      grants:
      - {principals: 'role:sre', permissions: [reset, admin], sources: prod, topics: '*', groups: '*'}
      - principals: ['token:ci', 'spiffe://test/app']
        permissions: commit
        sources: prod
        topics: orders
        groups: billing
      """;
  private static final String COMMIT =
      "group: 'billing' entries {topic: 'orders' next_offset: 5 allow_out_of_range: true}"
          + " entries {topic: 'payroll' next_offset: 0}";

  @TempDir private Path directory;

  @Test
  void accessPolicy_isEnforcedAuditedAndReloaded() throws Exception {
    CertificateAuthority ca = CertificateAuthority.create(directory, "ca");
    CertificateAuthority.Issued app =
        ca.issue("app", "-ext", "san=dns:localhost,ip:127.0.0.1,uri:spiffe://test/app");
    ChannelCredentials tls =
        TlsChannelCredentials.newBuilder()
            .trustManager(ca.file().toFile())
            .keyManager(app.certificate().toFile(), app.key().toFile())
            .build();
    try (KafkaBroker broker = SharedBroker.borrow();
        OidcIssuer issuer = new OidcIssuer()) {
      KafkaTopics.create(broker.admin(), "orders", 1);
      KafkaTopics.create(broker.admin(), "payroll", 1);
      Path policy = Files.writeString(directory.resolve("policy.yaml"), POLICY + issuer.policy());
      try (ServerProcess server =
              ServerProcess.start(
                  directory.resolve("data"),
                  "whence.access.policy=" + policy,
                  "whence.kafka.prod.bootstrap=" + broker.bootstrapServers(),
                  "whence.grpc.tls.certificate=" + app.certificate(),
                  "whence.grpc.tls.key=" + app.key(),
                  "whence.grpc.tls.client-ca=" + ca.file());
          Client client = new Client(server.grpcPort(), tls)) {
        String jwt = issuer.sign(issuer.claims(System.currentTimeMillis() + 600_000));
        TextCalls certificate = new TextCalls(client.channel, "");
        assertEnforced(certificate, new TextCalls(client.channel, jwt));
        assertThat(
                topics(
                    server,
                    jwt,
                    "--tls-ca=" + ca.file(),
                    "--tls-cert=" + app.certificate(),
                    "--tls-key=" + app.key()))
            .contains("payroll");
        assertMembersHideTopics(broker, certificate);
        assertReloads(server, policy, certificate);
        assertAudited(server, jwt);
      }
    }
  }

  private static void assertAudited(ServerProcess server, String jwt) {
    assertThat(server.log().replace("\"", ""))
        .contains(
            "event:denial,principal:spiffe://test/app",
            "event:reset,principal:oidc:alice",
            "before:{orders-0:5},after:{orders-0:0}",
            "before:{orders-0:0,payroll-0:0},after:{}")
        .doesNotContain(jwt, "secret-ci", "call failed", "dropped");
  }

  private static void assertEnforced(TextCalls app, TextCalls sre) {
    assertThat(app.ok("ListTopics", "")).contains("orders").doesNotContain("payroll", "embedded");
    assertThat(app.call("CommitOffset", COMMIT.replace("5 allow_out_of_range: true", "0")))
        .containsSubsequence("OUTCOME_COMMITTED", "payroll", "ACCESS_DENIED");
    sre.ok("CommitOffset", COMMIT);
    assertThat(app.ok("ListGroups", "")).contains("billing").doesNotContain("payroll");
    assertThat(app.call("FetchOffset", "queries {group: 'hr'}")).contains("ACCESS_DENIED");
    assertThat(
            app.call(
                "GetGroupLag",
                "queries {group: 'billing' topics {topic: 'payroll'} topics {topic: 'orders'}}"))
        .containsSubsequence("ACCESS_DENIED", "committed_offset: 5");
    String apply = sre.plan("group: 'billing' target {earliest {}}");
    assertThat(app.call("ApplyReset", apply)).startsWith("PERMISSION_DENIED");
    sre.ok("ApplyReset", apply);
    sre.ok("DeleteGroup", "group: 'billing'");
  }

  private static void assertMembersHideTopics(KafkaBroker broker, TextCalls app) {
    Map<String, Object> settings =
        Map.of("bootstrap.servers", broker.bootstrapServers(), "group.id", "billing");
    try (var consumer =
        new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.subscribe(List.of("orders", "payroll"));
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .until(
              () ->
                  consumer.poll(Duration.ofMillis(50)).isEmpty()
                      && consumer.assignment().size() == 2);
      assertThat(app.ok("ListGroups", "include_members: true"))
          .contains("assignment", "orders")
          .doesNotContain("payroll");
      assertThat(
              app.call("CommitOffset", "group: 'billing' entries {topic: 'orders' next_offset: 0}"))
          .contains("active members")
          .doesNotContain("payroll");
    }
  }

  private static void assertReloads(ServerProcess server, Path policy, TextCalls certificate)
      throws IOException {
    TextCalls ci = new TextCalls(certificate.channel(), "secret-ci");
    TextCalls.Open watch =
        ci.open(
            "WatchTimestamp",
            TextCalls.encode(
                "WatchTimestamp", "queries {topic: 'orders' time {ago {seconds: 1}}}"));
    assertThat(watch.responded.join()).isTrue();
    Files.writeString(policy, "grants: []\ntypo: 1");
    Awaitility.await().until(() -> server.log().contains("policy.yaml: line 2"));
    ci.ok("ListTopics", "");

    // The client is now a trusted proxy. It forwards no certificate, so its calls are anonymous.
    Files.writeString(policy, "trusted-proxies: 'cert:CN=app'\ngrants: []");
    assertThat(watch.result.join()).startsWith("UNAUTHENTICATED");
    assertThat(certificate.call("ListTopics", "")).startsWith("UNAUTHENTICATED");
    assertThat(
            HealthGrpc.newBlockingStub(ci.channel())
                .check(HealthCheckRequest.getDefaultInstance())
                .getStatus())
        .hasToString("SERVING");
    assertThat(server.get("/q/health/ready").statusCode()).isEqualTo(200);
  }

  private String topics(ServerProcess server, String token, String... options) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                "env",
                "WHENCE_SKIP_BUILD=1",
                "./whence",
                "topics",
                "--server=127.0.0.1:" + server.grpcPort(),
                "--token-file=" + Files.writeString(directory.resolve("token"), token + "\n")));
    command.addAll(List.of(options));
    return Command.run(command, Path.of("").toAbsolutePath(), Duration.ofMinutes(1));
  }

  @Test
  void invalidPolicy_failsStartupWithLineNumber() throws IOException {
    Path policy =
        Files.writeString(directory.resolve("policy.yaml"), POLICY.replace("commit", "comit"));
    assertThat(
            ServerProcess.startupFailure(
                directory.resolve("data"), "whence.access.policy=" + policy))
        .contains("whence.access.policy: " + policy + ": line 6: permissions")
        .doesNotContain("InvalidPolicyException");
  }
}
