package io.whence.cli.export;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.primitives.Longs;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.whence.decode.FakeRegistry;
import io.whence.server.ServerProcess;
import io.whence.testkit.Seeds;
import io.whence.testkit.Tags;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;
import org.apache.avro.io.EncoderFactory;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares exports and replays by event time with a brute-force filter of the produced records. */
@Tag(Tags.SLOW)
class EventTimeExportIT {
  private static final long START = 1_709_949_600_000L;
  private static final long HOUR = 3_600_000;
  private static final long STEP_MS = 60_000;
  private static final int RECORDS = 1200;
  private static final int SCHEMA_ID = 77;
  private static final long NONE = -1;
  private static final List<Sent> SENT = new ArrayList<>();

  @TempDir private static Path directory;
  private static RecordsCluster cluster;
  private static FakeRegistry registry;
  private static long fromMs;
  private static long toMs;

  private record Sent(String key, long recordMs, long eventMs, boolean committed) {
    boolean isInWindow() {
      return eventMs >= fromMs && eventMs < toMs;
    }
  }

  /**
   * Produces JSON and Avro records whose event times are from six hours before to two hours after
   * their record timestamps.
   */
  @BeforeAll
  static void start() throws IOException {
    Random random = Seeds.random();
    fromMs = START + 5 * HOUR + random.nextLong(3 * HOUR);
    toMs = fromMs + HOUR + random.nextLong(HOUR);
    registry = new FakeRegistry();
    registry.registerAvro(
        SCHEMA_ID,
        """
        {"type":"record","name":"Change","fields":[
          {"name":"at","type":{"type":"long","logicalType":"timestamp-millis"}}]}""");
    cluster = new RecordsCluster();
    cluster.create("changes", 3, Map.of());
    try (var producer = cluster.producer(Map.of("transactional.id", "t"))) {
      producer.initTransactions();
      for (boolean committed : List.of(true, true, false, true)) {
        producer.beginTransaction();
        for (int i = 0; i < RECORDS / 4; i++) {
          long recordMs = START + SENT.size() * STEP_MS;
          long eventMs = i % 50 == 0 ? NONE : recordMs + random.nextLong(-6 * HOUR, 2 * HOUR);
          // Place one record exactly on each end of the window.
          eventMs = i == 1 ? fromMs : i == 2 ? toMs : eventMs;
          Sent sent = new Sent("k" + SENT.size(), recordMs, eventMs, committed);
          SENT.add(sent);
          producer.send(record(sent, i % 3, i == 3 || random.nextBoolean()));
        }
        producer.flush();
        if (committed) {
          producer.commitTransaction();
        } else {
          producer.abortTransaction();
        }
      }
    }
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> cluster.read("changes").size() == RECORDS / 4 * 3);
  }

  private static ProducerRecord<byte[], byte[]> record(Sent sent, int partition, boolean avro)
      throws IOException {
    ByteArrayOutputStream value = new ByteArrayOutputStream();
    if (sent.eventMs() == NONE) {
      value.writeBytes("{}".getBytes(UTF_8));
    } else if (avro) {
      value.writeBytes(new byte[] {0, 0, 0, 0, SCHEMA_ID});
      EncoderFactory.get().directBinaryEncoder(value, null).writeLong(sent.eventMs());
    } else {
      value.writeBytes(
          ("{\"at\":\"" + Instant.ofEpochMilli(sent.eventMs()) + "\"}").getBytes(UTF_8));
    }
    var record =
        new ProducerRecord<>(
            "changes", partition, sent.recordMs(), sent.key().getBytes(UTF_8), value.toByteArray());
    if (sent.eventMs() != NONE) {
      record.headers().add("at", Longs.toByteArray(sent.eventMs()));
    }
    return record;
  }

  @AfterAll
  static void stop() {
    cluster.close();
    registry.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"header:at", "value:/at"})
  void exportByEventTime_printsAllRecordsInWindowWithEventAndRecordTimestamps(String field) {
    String decoding = field.startsWith("value") ? " --schema-registry " + registry.url() : "";
    CliRun run = serverless("export changes --event-time " + field + decoding + window());

    assertThat(keysAndTimes(run)).containsExactlyInAnyOrderElementsOf(expected(Sent::isInWindow));
    assertThat(run.err())
        .contains("reading all", "by event time " + field, "read uncommitted")
        .contains("left out " + RECORDS / 50 + " records without a usable event time", "missing")
        .doesNotContain("bounded result");
  }

  @Test
  void exportWithMaxLateness_scansOnlyThatFarBeforeAndAfterWindowAndPrintsAWarning() {
    CliRun run = serverless("export changes --event-time header:at --max-lateness 1h" + window());

    assertThat(keysAndTimes(run))
        .containsExactlyInAnyOrderElementsOf(
            expected(
                sent ->
                    sent.isInWindow()
                        && sent.recordMs() >= fromMs - HOUR
                        && sent.recordMs() < toMs + HOUR));
    assertThat(run.err()).contains("bounded result");
  }

  @Test
  void mergedCsvExport_isOrderedByEventTimeAndHasEventTimeColumns() {
    List<String> rows =
        serverless("export changes --event-time header:at --merge --format csv" + window()).lines();

    assertThat(rows.get(0)).endsWith(",headers,event_timestamp,event_time,event_time_error");
    assertThat(
            rows.stream()
                .skip(1)
                .map(row -> Long.parseLong(row.replaceFirst(".*,(\\d+),[^,]+,$", "$1"))))
        .containsExactlyElementsOf(
            SENT.stream().filter(Sent::isInWindow).map(Sent::eventMs).sorted().toList());
  }

  @Test
  void replayByEventTime_copiesCommittedRecordsInWindowWithOriginalTimestamps() {
    cluster.create("replayed", 3, Map.of());

    CliRun run =
        serverless("replay changes --event-time header:at --to-topic replayed --apply" + window());

    assertThat(run.err()).contains("without a usable event time");
    assertThat(copies("replayed"))
        .containsExactlyInAnyOrderElementsOf(
            expected(sent -> sent.committed() && sent.isInWindow()));
  }

  @Test
  void resumedReplayWithMaxLateness_stillWarnsThatSomeOffsetsWereNotScanned() {
    cluster.create("resumed", 3, Map.of());
    String replay =
        "replay changes --event-time header:at --max-lateness 1h --to-topic resumed --apply --resume "
            + directory.resolve("bounded.json")
            + window();
    assertThat(serverless(replay).err()).contains("bounded result");

    CliRun resumed = serverless(replay);

    assertThat(resumed.out()).contains("in earlier runs");
    assertThat(resumed.err()).contains("bounded result");
  }

  @Test
  void exportWithoutAWindow_includesRecordsWithoutEventTimeAndCanBeReplayed() throws IOException {
    CliRun run = serverless("export changes --event-time header:at");
    Path file = Files.writeString(directory.resolve("all.jsonl"), run.out());

    assertThat(run.lines()).hasSize(RECORDS);
    assertThat(
            run.lines().stream()
                .filter(line -> line.contains("\"eventTime\":null,\"eventTimeError\"")))
        .hasSize(RECORDS / 50);
    assertThat(serverless("replay --to-topic changes --from-file " + file).out())
        .contains("would copy " + RECORDS + " records");
  }

  @Test
  void wrongEventTimeFieldOrFailingRegistry_exportReportsTheCause() {
    CliRun badPointer = serverless("export changes --event-time value:at" + window());
    badPointer.assertFailed(2, "--event-time", "JSON Pointer");
    assertThat(badPointer.err()).doesNotContain("reading all");
    serverless("export changes --event-time header:at,unit=us" + window())
        .assertFailed(4, "have event times from 1970-01-20");
    serverless("export changes --event-time header:other" + window())
        .assertFailed(4, "left out " + RECORDS + " records");
    registry.failure = 503;
    try {
      CliRun run =
          serverless(
              "export changes:0 --from-offset 1 --event-time value:/at --schema-registry "
                  + registry.url());
      assertThat(run.err()).contains("REGISTRY_UNAVAILABLE");
    } finally {
      registry.failure = 0;
    }
  }

  @Test
  void describeWithNonexistentEventTimeField_listsTheAvailableFields() {
    cluster.create("fields", 2, Map.of());
    byte[] json = "{\"source\":{\"ts/ms\":1,\"ok\":true}}".getBytes(UTF_8);
    byte[] avro = {0, 0, 0, 0, SCHEMA_ID, 2};
    var withHeader = new ProducerRecord<byte[], byte[]>("fields", 0, null, json);
    withHeader.headers().add("sent", null);
    cluster.send(List.of(withHeader, new ProducerRecord<>("fields", 1, null, avro)));

    assertThat(serverless("describe fields:0 --event-time value:/wrong").out())
        .contains("fields include value:/source/ts~1ms\n");
    assertThat(serverless("describe fields:0 --event-time header:wrong").out())
        .contains("fields include header:sent\n");
    String describeAvro = "describe fields:1 --event-time value:/wrong";
    assertThat(serverless(describeAvro + " --schema-registry " + registry.url()).out())
        .contains("fields include value:/at\n");
    assertThat(serverless(describeAvro).out())
        .contains("configure the Schema Registry")
        .doesNotContain("fields include");
  }

  @Test
  void exportFromTopicIndexedByEventTime_usesTheIndexInsteadOfAFullScan() {
    cluster.create("served", 3, Map.of());
    try (ServerProcess server =
        ServerProcess.start(
            directory.resolve("data"),
            "whence.kafka.k.bootstrap=" + cluster.address(),
            "whence.kafka.k.topics=changes",
            "whence.kafka.k.event-time=header:at",
            "whence.kafka.k.schema-registry.url=" + registry.url())) {
      String options = window() + " --source k --server 127.0.0.1:" + server.grpcPort();
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> CliRun.of("window changes" + options).exitCode() == 0);

      for (String field : List.of("", " --event-time header:at", " --event-time value:/at")) {
        CliRun run = CliRun.of("export changes" + field + options);
        assertThat(keysAndTimes(run))
            .containsExactlyInAnyOrderElementsOf(expected(Sent::isInWindow));
        assertThat(run.err().contains("reading all")).isEqualTo(field.contains("value"));
      }
      CliRun.of("export changes --event-time value:/at --max-lateness 1h" + options)
          .assertFailed(2, "needs record timestamps");
      CliRun.of(
              "replay changes --apply --to-topic served --to-bootstrap-server "
                  + cluster.address()
                  + options)
          .lines();
      assertThat(copies("served"))
          .containsExactlyInAnyOrderElementsOf(
              expected(sent -> sent.committed() && sent.isInWindow()));
      assertThat(CliRun.of("read changes:0" + options.replace(window(), "")).out())
          .contains("record time", "event time: header:at");
    }
  }

  /** Describes each exported record by its key and both times. */
  private static List<String> keysAndTimes(CliRun run) {
    List<String> records = new ArrayList<>();
    for (String line : run.lines()) {
      JsonObject json = JsonParser.parseString(line).getAsJsonObject();
      long eventMs = json.get("eventTimestamp").getAsLong();
      assertThat(Instant.parse(json.get("eventTime").getAsString()).toEpochMilli())
          .isEqualTo(eventMs);
      records.add(json.get("key").getAsString() + " " + json.get("timestamp") + " " + eventMs);
    }
    return records;
  }

  private static List<String> copies(String topic) {
    return cluster.read(topic).stream()
        .map(
            copy ->
                "%s %s %s"
                    .formatted(
                        new String(copy.key(), UTF_8),
                        copy.timestamp(),
                        Longs.fromByteArray(copy.headers().lastHeader("at").value())))
        .toList();
  }

  private static List<String> expected(Predicate<Sent> filter) {
    return SENT.stream()
        .filter(filter)
        .map(sent -> sent.key() + " " + sent.recordMs() + " " + sent.eventMs())
        .toList();
  }

  private static String window() {
    return " --from " + fromMs + " --to " + toMs;
  }

  private static CliRun serverless(String command) {
    return CliRun.of(command + " --bootstrap-server " + cluster.address());
  }
}
