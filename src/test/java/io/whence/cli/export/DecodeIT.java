package io.whence.cli.export;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.primitives.Longs;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.whence.decode.FakeRegistry;
import io.whence.decode.RegistryFixtures;
import io.whence.decode.RegistryFixtures.Sample;
import io.whence.server.ServerProcess;
import io.whence.testkit.Command;
import io.whence.testkit.FreePorts;
import io.whence.testkit.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests decoding, filters and output formats against a real broker, with and without a server. */
@Tag(Tags.SLOW)
class DecodeIT {
  private static final List<Sample> SAMPLES = RegistryFixtures.ALL.records();
  private static final long TIME = 1_709_949_600_000L;
  private static final String UNION =
      """
      [{"type":"record","name":"Frozen","fields":[{"name":"id","type":"int"}]},
       {"type":"record","name":"Closed","fields":[{"name":"id","type":"int"}]}]
      """;
  private static final String UNTIMED = "1 record.* (no|without)[a-z ]* time";
  private static final String CUSTOMER = " --schema src/test/resources/registry/customer.proto";

  @TempDir private static Path directory;
  private static RecordsCluster cluster;
  private static FakeRegistry registry;
  private static ServerProcess server;
  private static Path clientFile;

  @BeforeAll
  static void start() throws IOException {
    registry = new FakeRegistry();
    registry.authorization = "Bearer s3cret";
    clientFile =
        Files.writeString(
            directory.resolve("client.properties"),
            "bearer.auth.token=s3cret\nschema.registry.url=" + registry.url());
    cluster = new RecordsCluster();
    fill();
    server =
        ServerProcess.start(
            directory.resolve("data"),
            "whence.kafka.k.bootstrap=" + cluster.address(),
            "whence.kafka.k.request-timeout=30s",
            "whence.kafka.k.client-properties=" + clientFile,
            "whence.kafka.k.start=never",
            "whence.kafka.events.bootstrap=" + cluster.address(),
            "whence.kafka.events.request-timeout=30s",
            "whence.kafka.events.client-properties=" + clientFile,
            "whence.kafka.events.topics=unregistered",
            "whence.kafka.events.commit-as=k",
            "whence.kafka.events.event-time=value:/t,unit=s",
            "whence.kafka.bare.bootstrap=" + cluster.address(),
            "whence.kafka.bare.request-timeout=30s",
            "whence.kafka.bare.start=never",
            "whence.kafka.wrong.bootstrap=" + cluster.address(),
            "whence.kafka.wrong.request-timeout=30s",
            "whence.kafka.wrong.start=never",
            "whence.kafka.wrong.schema-registry.url="
                + registry.url().replace("//", "//a:s3cret@"));
  }

  private static void fill() {
    List<ProducerRecord<byte[], byte[]>> records = new ArrayList<>();
    for (String topic :
        List.of(
            "mixed",
            "accounts",
            "broken",
            "large",
            "growing",
            "plain",
            "linked",
            "glue",
            "timed",
            "unregistered")) {
      cluster.create(topic, 1, Map.of());
    }
    for (Sample sample : SAMPLES) {
      var record =
          sample.key()
              ? record("mixed", sample.bytes(), null)
              : record("mixed", null, sample.bytes());
      sample.recordHeaders().forEach(header -> record.headers().add(header.key(), header.value()));
      record.headers().add("sample", sample.name().getBytes(UTF_8));
      records.add(record);
    }
    records.add(record("accounts", Longs.toByteArray(42), "=1+1,\"x\"".getBytes(UTF_8)));
    records.add(record("accounts", Longs.toByteArray(20_000_000), new byte[] {1, 2}));
    records.add(record("broken", null, new byte[] {0, 0, 0, 3, 0, 9}));
    IntStream.range(0, 5).forEach(i -> records.add(record("large", null, new byte[600_000])));
    records.add(record("plain", null, HexFormat.of().parseHex("0a03416e6e")));
    records.add(record("plain", null, HexFormat.of().parseHex("0a03426f62")));
    records.add(record("linked", null, HexFormat.of().parseHex("00000000010054")));
    records.add(record("linked", null, HexFormat.of().parseHex("00000000010254")));
    records.add(
        record("glue", null, HexFormat.of().parseHex("0300b7b4a7f09c964e4aa687fb5de9ef0c6354")));
    records.add(record("unregistered", null, HexFormat.of().parseHex("000000030154")));
    records.add(record("timed", null, new byte[] {8, 42}));
    registry.registerInContext(".dc1", "linked-value", 1, FakeRegistry.schema("AVRO", UNION));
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
  void exportAndReadWithDecode_printDecodedJsonDocuments(boolean serverless) {
    String connection = serverless ? direct() : served("k");
    CliRun export = CliRun.of("export mixed --decode" + connection);

    assertThat(export.err()).hasLineCount(1).startsWith("whence: exported ");
    assertThat(export.lines()).hasSameSizeAs(SAMPLES);
    for (int i = 0; i < SAMPLES.size(); i++) {
      Sample sample = SAMPLES.get(i);
      JsonObject line = JsonParser.parseString(export.lines().get(i)).getAsJsonObject();
      String field = sample.key() ? "key" : "value";
      assertThat(line.get(field)).isEqualTo(JsonParser.parseString(sample.expected()));
      assertThat(line.keySet())
          .contains(field + (sample.headers().isEmpty() ? "SchemaId" : "SchemaGuid"));
    }
    assertThat(CliRun.of("read mixed:0 --max 100 --decode --format jsonl" + connection).lines())
        .isEqualTo(export.lines());
    assertThat(CliRun.of("read mixed:0 --decode" + connection).out()).contains("{\"id\":7,");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void schemaInAnotherContext_isFoundAndItsUnionBranchesAreSearchable(boolean serverless) {
    String connection = " --format raw" + (serverless ? direct() : served("k"));

    assertThat(CliRun.of("export linked --decode" + connection).lines())
        .containsExactly("{\"id\":42}", "{\"id\":42}");
    assertThat(CliRun.of("export linked --tag-unions --contains Closed" + connection).lines())
        .containsExactly("{\"Closed\":{\"id\":42}}");
    assertThat(CliRun.of("read linked:0 --tag-unions --max 1" + connection).lines())
        .containsExactly("{\"Frozen\":{\"id\":42}}");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void schemaFile_decodesValuesWithoutASchemaIdOrARegistry(boolean serverless) {
    String connection = serverless ? " --bootstrap-server " + cluster.address() : served("bare");
    String options = CUSTOMER + " --format raw" + connection;

    assertThat(CliRun.of("export plain --contains Bob" + options).lines())
        .containsExactly("{\"name\":\"Bob\"}");
    assertThat(CliRun.of("read plain:0 --message shop.Customer" + options).lines())
        .containsExactly("{\"name\":\"Ann\"}", "{\"name\":\"Bob\"}");
    CliRun.of("export plain --message Order" + options).assertFailed(2, "has shop.Customer");
    CliRun.of("export plain --message Order" + connection).assertFailed(2, "requires --schema");
  }

  @Test
  void eventTimeOfARequest_isReadWithTheSchemaFile() throws IOException {
    Path schema =
        Files.writeString(directory.resolve("time.proto"), "message T { optional int64 t = 1; }");

    assertThat(run("export timed --event-time value:/t,unit=s --schema " + schema).out())
        .contains("\"eventTimestamp\":42000");
  }

  @Test
  void payloadsThatJsonWouldChange_matchEveryFilterAndKeepTheirBytes() {
    writeLossyRecords();
    String export = "export lossy --decode";
    List<String> all = run(export).lines();

    assertThat(all.subList(1, 5))
        .allMatch(line -> line.contains("valueError") && line.contains("\"value\":{\"base64\""));
    for (String filter : List.of(" --where /id=42", " --contains \"id\":42")) {
      CliRun filtered = run(export + filter);
      assertThat(filtered.lines()).isEqualTo(all.subList(0, 4));
    }
    assertThat(run(export + " --key {\"id\":42,\"extra\":null}").offsets()).containsExactly(1L);
    // The byte that encodes 42 is an asterisk, which the JSON does not have.
    assertThat(run(export + " --contains *").offsets()).containsExactly(1L, 2L, 3L);
  }

  /** Writes ID 42 alone, with an unset Value, with NaN and with Latin-1, and then a lossy ID 7. */
  private static void writeLossyRecords() {
    String schema =
        """
        syntax = "proto2";
        import "google/protobuf/struct.proto";
        message M {
          optional int32 id = 1; optional google.protobuf.Value extra = 2; optional string name = 3;
        }""";
    registry.register("/schemas/ids/1000", FakeRegistry.schema("PROTOBUF", schema));
    cluster.create("lossy", 1, Map.of());
    cluster.send(
        Stream.of("082a", "082a1200", "082a120911000000000000f87f", "082a1a01e9", "08071200")
            .map(payload -> HexFormat.of().parseHex("00000003e800" + payload))
            .map(bytes -> record("lossy", bytes, bytes))
            .toList());
  }

  @Test
  void schemaRegisteredAfterItsRecordWasIndexed_resultsWarnAboutTheRecord() {
    String window =
        " unregistered --from 1970-01-01T00:00:01Z --to now --allow-unusual-time"
            + served("events");
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(
            () -> assertThat(CliRun.of("window" + window).toString()).containsPattern(UNTIMED));

    registry.registerAvro(
        769, "{\"type\":\"record\",\"name\":\"R\",\"fields\":[{\"name\":\"t\",\"type\":\"int\"}]}");

    assertThat(CliRun.of("window" + window).toString()).containsPattern(UNTIMED);
    assertThat(CliRun.of("export" + window).err()).containsPattern(UNTIMED);
  }

  @Test
  void nothingDecoded_oneLineGivesTheCauseAndTheRemedy() {
    run("export plain --decode").assertFailed(0, "2 binary values without a schema ID", "--schema");
    run("read plain:0 --decode").assertFailed(0, "2 binary values without a schema ID");
    run("export glue --decode").assertFailed(0, "AWS Glue's framing, which is not supported");
  }

  @Test
  void schemaFileThroughLauncherScript_isParsedWithTheCliClassPath() throws IOException {
    Path avro = Files.writeString(directory.resolve("union.avsc"), UNION);
    String script =
        "export WHENCE_SKIP_BUILD=1; cd %s; ./whence read plain:0 --format raw%s%s; ./whence read plain:0 --schema=%s%3$s"
            .formatted(Path.of("").toAbsolutePath(), CUSTOMER, served("bare"), avro);
    assertThat(Command.run(List.of("bash", "-c", script), directory, Duration.ofMinutes(2)))
        .contains("{\"name\":\"Ann\"}", "could not decode 2 records");
  }

  @Test
  void exportFilters_matchDecodedKeysDecodedValuesAndHeaders() {
    assertThat(run("export mixed --decode --key {\"id\":42,\"region\":\"eu\"}").offsets())
        .containsExactly(offset("avro-key"));
    assertThat(run("export mixed --decode --key order-42").offsets())
        .containsExactly(offset("avro-string-key"));
    assertThat(run("export mixed --decode --contains \"status\":\"PAID\"").offsets())
        .containsExactly(offset("avro-containers"), offset("protobuf"));
    assertThat(run("export mixed --decode --contains PAID --last 1").offsets())
        .containsExactly(offset("protobuf"));
    assertThat(run("export mixed --header sample=json").offsets()).containsExactly(offset("json"));
    assertThat(run("export mixed --header __key_schema_id --header sample").offsets())
        .containsExactly(offset("avro-string-key"));
  }

  @Test
  void textFilterOnBinaryData_suggestsKeyFormatOrDecodeOption() {
    run("export accounts --key 42")
        .assertFailed(4, "binary; use --key-format long, such as --key 42");
    assertThat(run("export accounts --key 42 --key-format long").offsets()).containsExactly(0L);
    assertThat(run("export accounts --key 000000000000002A --key-format hex").offsets())
        .containsExactly(0L);
    run("export mixed --contains PAID").assertFailed(4, "add --decode");
    run("export mixed --decode --key 42")
        .assertFailed(4, "such as --key '{\"region\":\"eu\",\"id\":42}'");
  }

  @Test
  void exportOfBinaryData_isEncodedAccordingToBase64AndKeyFormatOptions() {
    assertThat(run("export accounts").out()).contains("\"value\":\"\\u0001\\u0002\"");
    CliRun typed = run("export accounts --decode --key-format long");
    assertThat(typed.out())
        .contains("\"key\":{\"long\":\"20000000\"},\"value\":{\"base64\":\"AQI=\"}");
    assertThat(typed.err()).hasLineCount(2).contains("1 binary value without a schema ID");
    assertThat(run("export accounts --base64 --format raw").lines())
        .containsExactly("PTErMSwieCI=", "AQI=");
    assertThat(run("export accounts --format csv --key-format long").lines())
        .containsExactly(
            "topic,partition,offset,timestamp,time,key,key_encoding,value,value_encoding,headers",
            "accounts,0,0,1709949600000,2024-03-09T02:00:00.000Z,42,long,\"'=1+1,\"\"x\"\"\",text,[]",
            "accounts,0,1,1709949600000,2024-03-09T02:00:00.000Z,20000000,long,AQI=,base64,[]");
    run("export accounts --format raw --key-format long")
        .assertFailed(0, "--key-format has no effect");
  }

  @Test
  void exportOfUndecodableRecord_printsItsBytesAndWarns() {
    CliRun export = run("export broken --decode");
    assertThat(export.out())
        .contains(
            "\"value\":{\"base64\":\"AAAAAwAJ\"},\"valueSchemaId\":768,\"valueError\":\"cannot decode");
    export.assertFailed(0, "could not decode 1 record", "broken partition 0 offset 0");
    run("export broken --decode --contains x").assertFailed(4, "matches may be missing: 1 record");
  }

  @Test
  void decodeWithMissingOrFailingRegistry_failsTheCommand() {
    String closed = "http://127.0.0.1:" + FreePorts.next();
    CliRun.of("export mixed --decode --schema-registry " + closed + direct())
        .assertFailed(5, "REGISTRY_UNAVAILABLE", closed);
    CliRun denied = CliRun.of("read mixed:0 --decode" + served("wrong"));
    denied.assertFailed(5, "REGISTRY_UNAVAILABLE", "HTTP 401");
    assertThat(denied + server.log()).doesNotContain("s3cret", "unknown Kafka client settings");
    CliRun.of("create t" + served("embedded")).assertFailed(0, "");
    CliRun.of("read t:0 --decode" + served("embedded"))
        .assertFailed(2, "whence.embedded.schema-registry.url");
  }

  @Test
  void describeWithEventTimeField_decodesRecordsUsingTheGivenSchemaRegistry() throws IOException {
    Path tokenOnly = Files.writeString(directory.resolve("token"), "bearer.auth.token=s3cret");
    String describe = "describe mixed --event-time value:/placed_at --format json";
    String serverless =
        " --bootstrap-server " + cluster.address() + " --command-config " + tokenOnly;
    String registryOption = " --schema-registry " + registry.url();

    JsonObject sample = eventTimeSample(describe + serverless + registryOption);

    assertThat(sample.get("sampledCount").getAsInt()).isEqualTo(SAMPLES.size());
    // The Protobuf fixture's placed_at is 123 ms after its record timestamp.
    assertThat(sample.get("minDifferenceMs").getAsLong()).isEqualTo(-123);
    assertThat(eventTimeSample(describe + direct())).isEqualTo(sample);
    assertThat(eventTimeSample(describe + served("k"))).isEqualTo(sample);
    assertThat(eventTimeSample(describe + serverless).toString())
        .contains("configure the Schema Registry")
        .doesNotContain("minDifferenceMs");
    run("describe mixed --event-time value:/placed_at" + registryOption)
        .assertFailed(2, "a server uses the registry in its configuration");
    CliRun.of("describe mixed" + serverless + registryOption)
        .assertFailed(2, "requires --event-time");
  }

  /** Runs describe, and returns the event time sample of the first partition. */
  private static JsonObject eventTimeSample(String command) {
    return JsonParser.parseString(String.join("\n", CliRun.of(command).lines()))
        .getAsJsonObject()
        .getAsJsonObject("eventTimeSample")
        .getAsJsonArray("partitions")
        .get(0)
        .getAsJsonObject();
  }

  @Test
  void readExceedingResponseSizeLimit_printsAllRecordsInJsonlFormatAndWarnsInTableFormat() {
    assertThat(run("read large:0 --max 4 --format jsonl --base64").offsets())
        .containsExactly(0L, 1L, 2L, 3L);
    run("read large:0").assertFailed(0, "continue with --offset 1");
    run("read large:0 --offset 9").assertFailed(2, "of large-0");
  }

  @Test
  void partitionAddedSinceLastMetadataRefresh_isExported() throws Exception {
    cluster.send(List.of(record("growing", null, null)));
    assertThat(run("export growing").lines()).hasSize(1);
    cluster.admin.createPartitions(Map.of("growing", NewPartitions.increaseTo(2))).all().get();
    cluster.send(List.of(new ProducerRecord<>("growing", 1, TIME, new byte[0], new byte[0])));

    assertThat(run("export growing --from earliest --to now").lines()).hasSize(2);
  }

  @Test
  void exportWithRelativeTimes_printsTheResolvedWindow() {
    run("export accounts --from 2024-03-09T02:00Z --to +1h")
        .assertFailed(0, "window: ", "--for 1h");
    run("export accounts --from 2024-03-09T01:00Z --for 1h").assertFailed(4, "window: ");
  }

  @Test
  void exportWithDecodeThroughLauncherScript_matchesInProcessOutput() {
    String script =
        "WHENCE_SKIP_BUILD=1 %s export mixed --decode --format raw%s"
            .formatted(Path.of("whence").toAbsolutePath(), direct());
    CliRun inProcess = run("export mixed --decode --format raw");
    assertThat(Command.run(List.of("bash", "-c", script), directory, Duration.ofMinutes(2)))
        .isEqualTo(inProcess.out() + inProcess.err());
  }

  private static ProducerRecord<byte[], byte[]> record(String topic, byte[] key, byte[] value) {
    return new ProducerRecord<>(topic, 0, TIME, key, value);
  }

  private static long offset(String sample) {
    return SAMPLES.indexOf(RegistryFixtures.named(sample));
  }

  private static CliRun run(String command) {
    return CliRun.of(command + served("k"));
  }

  private static String served(String source) {
    return " --server 127.0.0.1:" + server.grpcPort() + " --source " + source;
  }

  private static String direct() {
    return " --bootstrap-server " + cluster.address() + " --command-config " + clientFile;
  }
}
