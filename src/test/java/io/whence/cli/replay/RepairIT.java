package io.whence.cli.replay;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Bytes;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.TextFormat;
import io.whence.cli.export.CliRun;
import io.whence.cli.export.RecordsCluster;
import io.whence.decode.FakeRegistry;
import io.whence.decode.RegistryFixtures;
import io.whence.decode.RegistryFixtures.Sample;
import io.whence.server.ServerProcess;
import io.whence.testkit.Command;
import io.whence.testkit.PythonKafka;
import io.whence.testkit.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests replays of decoded exports against a real broker, with and without a server. */
@Tag(Tags.EXTERNAL_TOOLS)
class RepairIT {
  private static final List<Sample> SAMPLES = RegistryFixtures.ALL.records();
  private static final String EVENTS =
      """
      name: 'events.proto' syntax: 'proto3'
      message_type {name: 'Paid' field {name: 'currency' number: 1 type: TYPE_STRING label: LABEL_OPTIONAL}}
      message_type {name: 'Refunded' field {name: 'currency' number: 2 type: TYPE_STRING label: LABEL_OPTIONAL}}
      """;

  @TempDir private static Path directory;
  private static RecordsCluster cluster;
  private static FakeRegistry registry;
  private static ServerProcess server;
  private static int topicCount;

  @BeforeAll
  static void start() throws IOException {
    registry = new FakeRegistry();
    registerSchemas();
    cluster = new RecordsCluster();
    fill();
    server =
        ServerProcess.start(
            directory.resolve("data"),
            "whence.kafka.k.bootstrap=" + cluster.address(),
            "whence.kafka.k.schema-registry.url=" + registry.url(),
            "whence.kafka.k.writable=true",
            "whence.kafka.k.start=never");
  }

  private static void registerSchemas() throws IOException {
    registry.registerAvro(
        101,
        """
        {"type":"record","name":"Payment","fields":[{"name":"currency","type":"string"},
        {"name":"amount","type":{"type":"bytes","logicalType":"decimal","precision":9,"scale":2}},
        {"name":"note","type":["null","string",{"type":"map","values":"string"}]}]}""");
    byte[] events = TextFormat.parse(EVENTS, FileDescriptorProto.class).toByteArray();
    registry.register(
        "/schemas/ids/102",
        FakeRegistry.schema("PROTOBUF", Base64.getEncoder().encodeToString(events)));
    registry.register(
        "/schemas/ids/103",
        FakeRegistry.schema(
            "JSON", "{\"type\":\"object\",\"properties\":{\"currency\":{\"maxLength\":3}}}"));
  }

  private static void fill() {
    cluster.create("mixed", 1, Map.of());
    cluster.create("dead", 1, Map.of());
    List<ProducerRecord<byte[], byte[]>> records = new ArrayList<>();
    for (Sample sample : SAMPLES) {
      var record =
          new ProducerRecord<>(
              "mixed", sample.key() ? sample.bytes() : null, sample.key() ? null : sample.bytes());
      sample.recordHeaders().forEach(header -> record.headers().add(header.key(), header.value()));
      records.add(record);
    }
    // A JSON key with spaces, and a value whose schema is unknown.
    records.add(
        new ProducerRecord<>(
            "mixed", framed("0000000067", "{\"id\": 1}"), framed("00000003e7", "?")));
    records.add(
        deadLetter(
            "avro", Bytes.concat(framed("000000006508", "EURO"), framed("0407cf0202", "x"))));
    records.add(deadLetter("protobuf:102:Refunded", framed("000000006602021204", "EURO")));
    records.add(deadLetter("json", framed("0000000067", "{\"currency\": \"EURO\"}")));
    cluster.send(records);
  }

  @AfterAll
  static void stop() {
    server.close();
    cluster.close();
    registry.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void uneditedExport_isReplayedAsEqualRecords(boolean serverless) throws IOException {
    String connection = serverless ? direct() : served();
    String topic = newTopic();
    String export = CliRun.of("export mixed --decode" + connection).out();

    CliRun replay = CliRun.of(replay(export, topic) + connection);

    assertThat(replay.exitCode()).as(replay.err()).isZero();
    assertThat(documents(CliRun.of("export " + topic + " --decode" + connection).out()))
        .isEqualTo(documents(export));
    List<ConsumerRecord<byte[], byte[]>> originals = cluster.read("mixed");
    List<ConsumerRecord<byte[], byte[]>> copies = cluster.read(topic);
    assertThat(copies).hasSize(SAMPLES.size() + 1);
    for (int i = 0; i < copies.size(); i++) {
      assertThat(copies.get(i).key()).isEqualTo(originals.get(i).key());
      assertThat(copies.get(i).headers().remove("whence.origin"))
          .isEqualTo(originals.get(i).headers());
    }
    assertThat(copies.get(SAMPLES.size()).value()).isEqualTo(originals.get(SAMPLES.size()).value());
  }

  @Test
  void whereOnADecodedDecimal_comparesByValue() {
    String export = "export dead --decode --where /amount=19.990";
    assertThat(CliRun.of(export + served()).lines()).hasSize(1);
  }

  @Test
  void recordsRepairedThroughTheLauncherAndAServer_areReadByConfluentsDeserializers()
      throws IOException {
    String topic = newTopic();
    String fixed = CliRun.of("export dead --tag-unions" + served()).out().replace("EURO", "EUR");
    String script =
        "WHENCE_SKIP_BUILD=1 "
            + Path.of("whence").toAbsolutePath()
            + " "
            + replay(fixed, topic)
            + served();

    assertThat(Command.run(List.of("bash", "-c", script), directory, Duration.ofMinutes(2)))
        .contains("Encoded 3 values", "copied 3 records");

    assertThat(
            PythonKafka.run(
                    "deserialize.py", List.of(cluster.address(), registry.url(), topic, "3"))
                .lines())
        .containsSubsequence(
            "{\"currency\":\"EUR\",\"amount\":\"19.99\",\"note\":\"x\"}",
            "{\"currency\":\"EUR\"}",
            "{\"currency\":\"EUR\"}");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void fileWithABadLastRecord_isRejectedBeforeAnythingIsWritten(boolean serverless)
      throws IOException {
    String connection = serverless ? direct() : served();
    String topic = newTopic();
    String export = CliRun.of("export dead --decode" + connection).out();

    CliRun.of(replay(export, topic) + connection)
        .assertFailed(2, "line 3: .value.currency: must be at most 3");
    CliRun.of(replay(export.replace(":103", ":104"), topic) + connection)
        .assertFailed(2, "line 3: cannot use schema 104");
    CliRun.of(replay(export.replace(":102", ":101"), topic) + connection)
        .assertFailed(2, "line 2: the schema ID of the value differs");
    // Older releases do not export the prefix.
    CliRun.of(replay(export.replaceAll(",\"valuePrefix\":\"[^\"]*\"", ""), topic) + connection)
        .assertFailed(2, "line 2: .value: the type is ambiguous, as the value fits Paid, Refunded");

    assertThat(cluster.read(topic)).isEmpty();
  }

  @Test
  void laterKeyWithAnotherSchemaId_isReportedBeforeTheFirstWrite() {
    cluster.create("table", 1, Map.of("cleanup.policy", "compact"));
    cluster.create("table-dlq", 1, Map.of());
    cluster.send(
        List.of(
            new ProducerRecord<>("table", framed("000000006f02", "k"), new byte[1]),
            new ProducerRecord<>("table-dlq", new byte[1]),
            new ProducerRecord<>("table-dlq", framed("000000007102", "k"), new byte[1])));

    // The first write fails, so only an earlier pass can have seen the second record.
    CliRun.of("replay table-dlq --to-topic table --partition-by key --apply" + served())
        .assertFailed(2, "schema ID 111", "schema ID 113", "has no key");
  }

  @Test
  void keysWithAnotherSchemaId_areReportedAndCanBeRepaired() throws IOException {
    registry.registerAvro(111, "\"string\"");
    registry.registerAvro(113, "\"string\"");
    cluster.create("keyed", 6, Map.of());
    cluster.create("keyed-dlq", 1, Map.of());
    List<ProducerRecord<byte[], byte[]>> records = new ArrayList<>();
    for (int i = 10; i < 40; i++) {
      records.add(new ProducerRecord<>("keyed", framed("000000006f06", "k" + i), new byte[1]));
      records.add(new ProducerRecord<>("keyed-dlq", framed("000000007106", "k" + i), null));
    }
    cluster.send(records);
    String byKey = " --partition-by key" + served();
    String export = CliRun.of("export keyed-dlq --decode" + served()).out();

    CliRun.of("replay keyed-dlq --to-topic keyed" + byKey)
        .assertFailed(0, "schema ID 111", "schema ID 113");
    CliRun.of(
            replay("{\"key\":\"k10\",\"value\":null}", "keyed")
                .replace(" --apply --partition-by number", byKey))
        .assertFailed(0, "the key has no schema ID");
    CliRun repaired =
        CliRun.of(
            replay(export.replace("Id\":113", "Id\":111"), "keyed")
                .replace(" --partition-by number", byKey));

    assertThat(repaired.err()).doesNotContain("schema ID");
    var copies = cluster.read("keyed");
    assertThat(copies).hasSize(60);
    assertThat(
            copies.stream()
                .map(copy -> copy.partition() + new String(copy.key(), UTF_8))
                .distinct())
        .hasSize(30);
    CliRun.of(
            replay("{\"key\":{\"base64\":\"azEw\"},\"value\":null}", "keyed")
                .replace(" --partition-by number", byKey))
        .assertFailed(0, "starts with no schema ID");
  }

  @Test
  void serverlessReplayWithoutARegistry_namesTheOption() throws IOException {
    String export = CliRun.of("export dead --decode" + direct()).out();
    CliRun.of(replay(export, newTopic()) + " --bootstrap-server " + cluster.address())
        .assertFailed(2, "line 1", "add --schema-registry URL");
  }

  /** Returns the fields from the key up to the headers. */
  private static String documents(String export) {
    return export
        .lines()
        .map(line -> line.substring(line.indexOf("\"key\""), line.lastIndexOf("\"headers\"")))
        .collect(Collectors.joining("\n"));
  }

  private static String replay(String export, String topic) throws IOException {
    Path file = Files.writeString(directory.resolve(topic + ".jsonl"), export);
    return "replay --apply --partition-by number --from-file " + file + " --to-topic " + topic;
  }

  private static String newTopic() {
    String topic = "copy-" + topicCount++;
    cluster.create(topic, 1, Map.of());
    return topic;
  }

  private static ProducerRecord<byte[], byte[]> deadLetter(String format, byte[] value) {
    ProducerRecord<byte[], byte[]> record = new ProducerRecord<>("dead", value);
    record.headers().add("format", format.getBytes(UTF_8));
    return record;
  }

  private static byte[] framed(String hex, String text) {
    return Bytes.concat(HexFormat.of().parseHex(hex), text.getBytes(UTF_8));
  }

  private static String served() {
    return " --server 127.0.0.1:" + server.grpcPort() + " --source k";
  }

  private static String direct() {
    return " --bootstrap-server " + cluster.address() + " --schema-registry " + registry.url();
  }
}
