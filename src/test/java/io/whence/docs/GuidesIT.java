package io.whence.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whence.decode.FakeRegistry;
import io.whence.testkit.CertificateAuthority;
import io.whence.testkit.GoProgram;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaProducers;
import io.whence.testkit.KafkaTopics;
import io.whence.testkit.OidcIssuer;
import io.whence.testkit.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands in docs/guides against the distribution and real brokers, and compares their
 * exit codes and output with the guides. Needs Bash, tar, curl, jq, OpenSSL, Go and protoc.
 */
@Tag(Tags.EXTERNAL_TOOLS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class GuidesIT {
  private static final Path GUIDES = Path.of("docs/guides");
  private static final List<Long> BILLING = List.of(100L, 100L, 35L);

  @TempDir private static Path home;
  @AutoClose private static KafkaBroker prod;
  @AutoClose private static KafkaBroker west;
  @AutoClose private static OidcIssuer issuer;
  @AutoClose private static FakeRegistry registry;
  @TempDir private Path directory;

  @BeforeAll
  static void startBrokersAndInstall() throws Exception {
    prod = KafkaBroker.start(Map.of());
    west = KafkaBroker.start(Map.of());
    issuer = new OidcIssuer();
    registry = new FakeRegistry();
    ExampleData.createOrders(prod, 0);
    ExampleData.createOrders(west, 30);
    run(home, steps("deploy.md").subList(0, 1));
  }

  @BeforeEach
  void resetBilling() throws Exception {
    ExampleData.commit(prod, "billing", BILLING);
  }

  @Test
  void everyGuideInDocs_hasATest() {
    assertThat(GUIDES.toFile().list())
        .containsExactlyInAnyOrder(
            "a-group-is-stuck.md",
            "call-the-api.md",
            "deploy.md",
            "inspect-a-broker-disk.md",
            "monitor-time-lag.md",
            "move-a-group.md",
            "reconcile-two-topics.md",
            "replay-a-window.md",
            "replay-dead-letters.md",
            "rewind-to-an-event-time.md",
            "rewind-a-group.md",
            // Needs real issuers, so PolicyParserTest checks only its policies.
            "sign-in.md");
  }

  @Test
  void apiGuide_commitsResolvedOffsetsAndGeneratesStubs() throws Exception {
    Path bin = Files.createDirectories(home.resolve("opt/tools/bin"));
    for (GoProgram program :
        List.of(GoProgram.GRPCURL, GoProgram.PROTOC_GEN_GO, GoProgram.PROTOC_GEN_GO_GRPC)) {
      Files.createSymbolicLink(bin.resolve(program.path().getFileName()), program.path());
    }
    List<GuideStep> steps = new ArrayList<>(steps("call-the-api.md"));
    steps.add(0, new GuideStep("", "cp -R ~/opt/whence*/proto .", ""));
    String invalid = "grpcurl -plaintext localhost:9000 whence.v1.GroupOffsetsService/CommitOffset";
    steps.add(new GuideStep("exit 67", invalid, "\"reason\": \"INVALID_ARGUMENT\"…"));
    steps.addAll(steps("../http-api.md"));

    run(directory, steps);

    assertThat(ExampleData.committed(prod, "billing")).containsExactly(60L, 60L, 40L);
    assertThat(directory.resolve("whencev1/resolver_service_grpc.pb.go"))
        .content()
        .contains("package whencev1", "func NewResolverServiceClient");
  }

  @Test
  void replayTimeWindowGuide_commitsStartOffsetsOfWindowForNewGroup() throws Exception {
    run(directory, steps("replay-a-window.md"));
    assertThat(ExampleData.committed(prod, "replay")).containsExactly(60L, 60L, 40L);
  }

  @Test
  void sparkAndFlinkRecipes_stopAtAnOpenTransactionAndAcceptDotsAndHyphens() throws Exception {
    String topic = "order-events.v1";
    String script =
        steps("replay-a-window.md").stream()
            .map(GuideStep::script)
            .filter(step -> step.contains("window.json"))
            .collect(Collectors.joining())
            .replace("orders", topic);
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            prod.bootstrapServers(),
            "transactional.id",
            topic,
            "transaction.timeout.ms",
            600_000);
    try (Admin admin = prod.admin();
        var producer =
            KafkaProducers.create(settings, new StringSerializer(), new StringSerializer())) {
      KafkaTopics.create(admin, topic, 1);
      var record =
          new ProducerRecord<>(
              topic, 0, Instant.parse("2024-03-09T02:01:00Z").toEpochMilli(), "", "");
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(record).get();
      producer.commitTransaction();
      producer.beginTransaction();
      producer.send(record).get();

      run(
          directory,
          List.of(new GuideStep("exit 1", script, "…an open transaction may hold back…")));
      assertThat(directory.resolve("window.json")).doesNotExist();

      producer.commitTransaction();
      run(
          directory,
          List.of(
              new GuideStep("eventually", script, "partition:0,offset:0\npartition:0,offset:3")));
    }
  }

  @Test
  void deadLetterReplayGuide_commandsProduceTheDocumentedOutput() throws Exception {
    ExampleData.createDeadLetters(prod);
    ExampleData.createAvroDeadLetter(prod, registry);
    run(directory, steps("replay-dead-letters.md"));
  }

  @Test
  void reconcileGuide_replaysTheMissingWindow() throws Exception {
    ExampleData.createInvoices(prod, minute -> true);
    ExampleData.createInvoices(west, minute -> minute / 10 != 1);
    run(directory, steps("reconcile-two-topics.md"));
  }

  @Test
  void rewindGroupGuide_restoresOriginalOffsetsAndLeavesActiveGroupUnchanged() throws Exception {
    ExampleData.commit(prod, "shipping", List.of(7L, 8L, 9L));
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers", prod.bootstrapServers(),
            "group.id", "shipping",
            "enable.auto.commit", "false");
    try (var member =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      member.subscribe(List.of(ExampleData.ORDERS));
      await()
          .pollInSameThread()
          .atMost(Duration.ofMinutes(1))
          .until(() -> !member.poll(Duration.ofMillis(100)).isEmpty());
      writeJsonOffsets();
      run(directory, steps("rewind-a-group.md"));
    }

    for (String converted : List.of("window.csv", "checkpoint.csv", "connect.csv")) {
      assertThat(directory.resolve(converted))
          .hasContent("order-events.v1,0,6\norder-events.v1,1,7");
    }
    assertThat(ExampleData.committed(prod, "billing")).isEqualTo(BILLING);
    assertThat(ExampleData.committed(prod, "shipping")).containsExactly(7L, 8L, 9L);
  }

  private void writeJsonOffsets() throws IOException {
    String spark = "{\"order-events.v1\":{\"0\":6,\"1\":7}}";
    String connect =
        """
        {"partition":{"kafka_partition":%d,"kafka_topic":"order-events.v1"},"offset":{"kafka_offset":%d}}""";
    Files.writeString(directory.resolve("window.json"), "{\"startingOffsets\":" + spark + "}");
    Files.writeString(
        Files.createDirectories(directory.resolve("checkpoint/offsets")).resolve("7"),
        "v1\n{\"batchWatermarkMs\":0}\n" + spark);
    Files.writeString(
        directory.resolve("connect.json"),
        "{\"offsets\":[" + connect.formatted(0, 6) + "," + connect.formatted(1, 7) + "]}");
  }

  @Test
  void stuckGroupGuide_showsTheRecordAndOnlyPlansTheSkip() throws Exception {
    ExampleData.commit(prod, "shipping", List.of(7L, 8L, 9L));
    run(directory, steps("a-group-is-stuck.md"));
    assertThat(ExampleData.committed(prod, "shipping")).containsExactly(7L, 8L, 9L);
  }

  @Test
  void lagMonitoringGuide_printsTheDocumentedLag() throws IOException {
    run(directory, steps("monitor-time-lag.md"));
  }

  @Test
  void eventTimeGuide_rewindsGroupOnLogAppendTimeTopic() throws Exception {
    try (SalesExample sales = new SalesExample(prod)) {
      run(directory, steps("rewind-to-an-event-time.md"));
      assertThat(ExampleData.committed(prod, sales.group())).containsExactly(30L);
    }
  }

  @Test
  void moveGroupGuide_translatesOffsetsToDestinationCluster() throws Exception {
    ExampleData.commit(prod, "audit", List.of(10L));

    run(directory, steps("move-a-group.md"));
    assertThat(ExampleData.committed(west, "billing")).containsExactly(70L, 70L, 5L);
  }

  @Test
  void deployGuide_servesConsoleAndLetsSignedInUserResetGroup() throws Exception {
    CertificateAuthority authority = CertificateAuthority.create(directory, "guide");
    Files.copy(authority.file(), directory.resolve("ca.pem"));
    CertificateAuthority.Issued issued = authority.issue("server");
    Files.copy(issued.certificate(), directory.resolve("server.pem"));
    Files.copy(issued.key(), directory.resolve("server.key"));
    Files.writeString(directory.resolve("client.properties"), "security.protocol=PLAINTEXT\n");
    Map<String, Object> claims = issuer.claims(System.currentTimeMillis() + 3_600_000);
    claims.put("groups", List.of("oncall"));
    Files.writeString(directory.resolve("person.token"), issuer.sign(claims));
    List<GuideStep> steps = new ArrayList<>(steps("deploy.md"));
    String signIn = "curl -fsS --cacert ca.pem https://localhost:8443/console/sign-in";
    steps.add(new GuideStep("eventually", signIn, "…whence-console…"));
    String reset = "whence reset billing --to-earliest --apply --tls-ca ca.pem";
    steps.add(new GuideStep("", reset + " --token-file person.token", ""));

    run(directory, steps.subList(1, steps.size()));

    assertThat(ExampleData.committed(prod, "billing")).containsExactly(0L, 0L, 0L);
    assertThat(directory.resolve("audit.jsonl")).content().contains("oidc:alice");
  }

  @Test
  void lookupExample_givesTheDocumentedOffsets() throws Exception {
    String page = Files.readString(Path.of("docs/lookup-semantics.md"));
    String timestamps = find("\\| Timestamp .*", page).get(0).group();
    ExampleData.createEvents(
        prod, find("\\| (\\d\\d:\\d\\d)", timestamps).stream().map(time -> time.group(1)).toList());
    List<GuideStep> steps = new ArrayList<>();
    steps.add(new GuideStep("", "whence serve --no-embedded --kafka prod=kafka:9092", ""));
    for (MatchResult row : find("\\| `(--.*?)` \\| (\\d+) \\|", page)) {
      String command = "whence resolve --topic events " + row.group(1);
      steps.add(new GuideStep("", command, "0 found " + row.group(2) + " …"));
    }
    run(directory, steps);
  }

  @Test
  @Order(Integer.MAX_VALUE) // Stops the shared broker.
  void inspectDiskGuide_readsLogDirectoryOfStoppedBroker() throws IOException {
    prod.stop();
    run(directory, steps("inspect-a-broker-disk.md"));
  }

  private static List<MatchResult> find(String pattern, String text) {
    List<MatchResult> matches = Pattern.compile(pattern).matcher(text).results().toList();
    assertThat(matches).as(pattern).isNotEmpty();
    return matches;
  }

  private static List<GuideStep> steps(String guide) throws IOException {
    List<GuideStep> steps = GuideStep.parse(Files.readString(GUIDES.resolve(guide)));
    assertThat(steps).as("%s shows output", guide).anyMatch(step -> !step.excerpt().isBlank());
    return steps;
  }

  private static void run(Path directory, List<GuideStep> steps) throws IOException {
    Map<String, String> replacements =
        Map.of(
            "kafka:9092",
            prod.bootstrapServers(),
            "kafka-west:9092",
            west.bootstrapServers(),
            "https://login.example.com/realms/main",
            issuer.url(),
            "http://registry:8081",
            registry.url(),
            "/mnt/kafka-logs",
            "'" + prod.logDir() + "'",
            " target/",
            " '" + Path.of("target").toAbsolutePath() + "'/");
    try (GuideShell shell = new GuideShell(home, directory, replacements)) {
      for (GuideStep step : steps) {
        shell.run(step);
      }
    }
  }
}
