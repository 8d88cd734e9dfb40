package io.whence.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.testkit.FreePorts;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaRelease;
import io.whence.testkit.ServiceProfile;
import io.whence.testkit.ServiceRelay;
import io.whence.testkit.SharedBroker;
import io.whence.testkit.Tags;
import io.whence.testkit.TextCalls;
import io.whence.v1.ListTopicsRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.common.utils.internals.AppInfoParser;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Verifies the table of managed Kafka services in docs/kafka-source.md. A standalone server and a
 * Whence cluster node each have one source per {@link ServiceProfile}. Every profile simulates a
 * service in front of the same real broker.
 */
@Tag(Tags.SLOW)
class ManagedServicesIT {
  private static final String STATE_TOPIC = "team.whence-state";

  static final List<ServiceProfile> SERVICES =
      List.of(
          ServiceProfile.MSK,
          ServiceProfile.MSK_SERVERLESS,
          ServiceProfile.CONFLUENT_CLOUD,
          ServiceProfile.REDPANDA,
          ServiceProfile.OLDER_REDPANDA,
          ServiceProfile.EVENT_HUBS,
          ServiceProfile.WARPSTREAM);

  private static final List<AutoCloseable> RESOURCES = new ArrayList<>();

  private static MatrixData data;
  private static ServerProcess server;
  private static Client standalone;
  private static Client node;

  @BeforeAll
  static void start(@TempDir Path home) throws Exception {
    KafkaBroker broker = closeAfterAll(SharedBroker.borrow());
    var release = new KafkaRelease(AppInfoParser.getVersion(), KafkaRelease.Setup.KRAFT);
    data = closeAfterAll(new MatrixData(release, broker.bootstrapServers()));
    data.write();
    List<String> standaloneSettings = new ArrayList<>();
    List<String> nodeSettings =
        new ArrayList<>(
            List.of(
                "whence.cluster.name=main",
                "whence.cluster.advertise=127.0.0.1:" + FreePorts.next(),
                "whence.cluster.session-timeout=2m",
                "whence.kafka." + nodeSource(ServiceProfile.MSK) + ".refresh=1s",
                "whence.cluster.state-topic=" + STATE_TOPIC));
    for (ServiceProfile service : SERVICES) {
      String address = closeAfterAll(new ServiceRelay(service, broker)).bootstrapServers();
      standaloneSettings.addAll(
          settings(source(service), address, "writable=true", "client.max.request.size=1000000"));
      nodeSettings.addAll(settings(nodeSource(service), address, "start=on-demand"));
    }
    server = launch(home.resolve("standalone"), standaloneSettings);
    ServerProcess nodeServer = launch(home.resolve("node"), nodeSettings);
    standalone = connect(server);
    node = connect(nodeServer);
  }

  @AfterAll
  static void stop() throws Exception {
    while (!RESOURCES.isEmpty()) {
      RESOURCES.remove(RESOURCES.size() - 1).close();
    }
  }

  @ParameterizedTest
  @FieldSource("SERVICES")
  void simulatedManagedKafkaService_supportedFeaturesMatchTheDocumentation(ServiceProfile service)
      throws Exception {
    String source = source(service);
    List<String> observed =
        List.of(
            reads(source),
            index(source),
            commits(standalone, source),
            clusterCommits(nodeSource(service)),
            writes(source),
            recreatedTopic(source));

    assertThat(observed).as("%s", warnings(source)).isEqualTo(ManualTable.row(service.name()));
    assertThat(warnings(source)).doesNotHaveDuplicates();
    assertThat(server.log().lines().filter(line -> line.contains(" WARN ")))
        .extracting(line -> line.substring(line.indexOf(" WARN ")))
        .filteredOn(line -> line.contains(source))
        .doesNotHaveDuplicates();
  }

  @Test
  void lookupInInternalStateTopicWithCustomName_returnsUnknownTopic() {
    TextCalls calls = new TextCalls(node.channel, "");
    String lookup =
        "source: '%s' queries {topic: '%s' position {earliest {}}}"
            .formatted(nodeSource(ServiceProfile.MSK), STATE_TOPIC);

    Awaitility.await()
        .atMost(MatrixData.LIMIT)
        .untilAsserted(
            () ->
                assertThat(calls.call("ResolveTimestamp", lookup))
                    .contains("UNKNOWN_TOPIC", "the state topic of this Whence cluster"));
  }

  private static String reads(String source) {
    MatrixReads reads = new MatrixReads(standalone, source, data);
    reads.positions();
    reads.window();
    reads.offsetTime();
    reads.lag();
    assertThat(calls().ok("Read", "source: '%s' topic: 'orders' offset: 7".formatted(source)))
        .contains("timestamp_ms: " + MatrixData.timeMs(7));
    return "Yes";
  }

  private static String index(String source) {
    if (new MatrixReads(standalone, source, data).isIndexed()) {
      return "Yes";
    }
    assertThat(warnings(source)).filteredOn(warning -> warning.contains("Fetch v12")).hasSize(1);
    return "No";
  }

  private static String commits(Client client, String source) throws Exception {
    MatrixGroups groups = new MatrixGroups(client, source, data);
    String guarantee = groups.commit();
    assertThat(groups.reset()).isEqualTo(guarantee);
    return guarantee;
  }

  private static String clusterCommits(String source) throws Exception {
    String result =
        new TextCalls(node.channel, "")
            .call(
                "CommitOffset",
                "source: '%s' group: '%s' entries {topic: 'orders' next_offset: 1}"
                    .formatted(source, source));
    if (result.startsWith("OK")) {
      return commits(node, source);
    }
    assertThat(result).contains("require transactions", "without --cluster");
    return "No";
  }

  /**
   * Checks the write RPCs. The two appended records together exceed the smallest request size limit
   * of any service.
   */
  private static String writes(String source) {
    String topic = "source: '%s' topic: '%s'".formatted(source, source);
    calls().ok("CreateTopic", topic + " partition_count: 2");
    String entry = " entries {topic: '%s' partition: %d records {value: '%s'}}";
    String value = "x".repeat(600_000);
    calls()
        .ok(
            "Append",
            "source: '%s'".formatted(source)
                + entry.formatted(source, 0, value)
                + entry.formatted(source, 1, value));
    String trimmed =
        calls()
            .call(
                "TrimLog",
                "source: '%s' entries {topic: '%s' before_offset: 1}".formatted(source, source));
    calls().ok("DeleteTopic", topic);
    assertThat(trimmed).containsAnyOf("log_start_offset: 1", "UNSUPPORTED");
    return trimmed.contains("UNSUPPORTED") ? "No trimming" : "Yes";
  }

  /**
   * Derives the table cell from the source's warnings. {@link BrokerMatrixIT} tests actual topic
   * recreation on real Kafka releases.
   */
  private static String recreatedTopic(String source) {
    String warnings = String.join("\n", warnings(source));
    if (warnings.contains("no topic IDs")) {
      return "Undetected";
    }
    return warnings.contains("cannot fetch by topic ID") ? "Delayed" : "Yes";
  }

  private static List<String> warnings(String source) {
    return standalone
        .log
        .listTopics(ListTopicsRequest.newBuilder().setSource(source).build())
        .getSources(0)
        .getWarningsList();
  }

  private static TextCalls calls() {
    return new TextCalls(standalone.channel, "");
  }

  private static String source(ServiceProfile service) {
    return service.name().toLowerCase(Locale.ROOT).replace(" ", "");
  }

  private static String nodeSource(ServiceProfile service) {
    return "node" + source(service);
  }

  private static List<String> settings(String source, String address, String... more) {
    List<String> settings = new ArrayList<>(List.of(more));
    settings.addAll(List.of("bootstrap=" + address, "request-timeout=30s", "lanes=1"));
    return settings.stream().map(setting -> "whence.kafka." + source + "." + setting).toList();
  }

  private static ServerProcess launch(Path directory, List<String> settings) {
    settings.add("whence.embedded.enabled=false");
    return closeAfterAll(
        ServerProcess.launch(List.of("-Xmx256m"), directory, settings.toArray(String[]::new)));
  }

  private static Client connect(ServerProcess process) {
    Awaitility.await()
        .atMost(MatrixData.LIMIT)
        .untilAsserted(() -> assertThat(process.log()).contains(" ready: "));
    return closeAfterAll(process.client());
  }

  private static <T extends AutoCloseable> T closeAfterAll(T resource) {
    RESOURCES.add(resource);
    return resource;
  }
}
