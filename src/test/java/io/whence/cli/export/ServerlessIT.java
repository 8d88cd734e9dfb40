package io.whence.cli.export;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whence.cli.serverless.ClientFile;
import io.whence.cli.serverless.LocalChannel;
import io.whence.server.LoginPlugin;
import io.whence.testkit.Command;
import io.whence.testkit.FreePorts;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaCoordinators;
import io.whence.testkit.KafkaProducers;
import io.whence.testkit.KafkaSecurity;
import io.whence.testkit.KafkaTopics;
import io.whence.testkit.Seeds;
import io.whence.testkit.Tags;
import io.whence.v1.ApplyResetRequest;
import io.whence.v1.GroupOffsetsServiceGrpc;
import io.whence.v1.PlanResetRequest;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs commands with --bootstrap-server against a broker that requires SASL and TLS. */
@Tag(Tags.SLOW)
class ServerlessIT {
  private static final long START = 1_709_949_600_000L;
  private static final int PARTITIONS = 10;
  private static final long SEED = Seeds.seed();
  private static final List<Sent> SENT = new ArrayList<>();

  @TempDir private static Path directory;
  private static KafkaSecurity security;
  private static KafkaBroker broker;
  private static Admin admin;

  private record Sent(long timestampMs, String value, boolean committed) {}

  @BeforeAll
  static void start() {
    security = KafkaSecurity.create(directory);
    Map<String, String> settings = new HashMap<>(security.brokerSettings());
    settings.putAll(Map.of("log.retention.ms", "-1", "allow.everyone.if.no.acl.found", "true"));
    broker = KafkaBroker.start(settings);
    admin = Admin.create(security.clientSettings(broker, "admin"));
    KafkaTopics.create(admin, "orders", PARTITIONS);
    Random random = new Random(SEED);
    try (var producer = producer(Map.of("transactional.id", "t"))) {
      producer.initTransactions();
      for (boolean committed : List.of(true, false, true, false)) {
        producer.beginTransaction();
        for (int i = 0; i < 500; i++) {
          int number = SENT.size();
          Sent sent =
              new Sent(
                  START + (i % 7 == 1 ? random.nextInt(number) : number), "v" + number, committed);
          SENT.add(sent);
          producer.send(
              new ProducerRecord<>(
                  "orders",
                  i % PARTITIONS,
                  sent.timestampMs(),
                  null,
                  sent.value().getBytes(UTF_8)));
        }
        producer.flush();
        if (committed) {
          producer.commitTransaction();
        } else {
          producer.abortTransaction();
        }
      }
    }
  }

  @AfterAll
  static void stop() {
    admin.close();
    broker.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void export_includesOutOfOrderRecordsOfAllPartitions(boolean committed) {
    Random random = new Random(SEED);
    long from = START + random.nextInt(400);
    long to = from + 1 + random.nextInt(1200);
    CliRun run =
        run(
            "export --format raw --topic orders --from "
                + from
                + " --to "
                + to
                + (committed ? " --read-committed" : ""));
    assertThat(run.lines())
        .containsExactlyInAnyOrderElementsOf(
            SENT.stream()
                .filter(
                    sent ->
                        sent.timestampMs() >= from
                            && sent.timestampMs() < to
                            && (sent.committed() || !committed))
                .map(Sent::value)
                .toList());
  }

  @Test
  void export_outOfOrderRecordFarFromTimeWindow_isIncludedByDefault() {
    fill("late");
    try (var producer = producer(Map.of())) {
      // The first late record is within ordinary clock skew, and the second is not. Each is too
      // large to arrive with another fetch.
      for (long timeMs : List.of(START + 4_000, START, START + 60_000, START)) {
        producer.send(new ProducerRecord<>("late", 0, timeMs, null, new byte[100_000]));
      }
    }
    String export = "export --topic late --from " + START + " --to " + (START + 2);
    assertThat(run(export).offsets()).containsExactly(0L, 1L, 81L, 83L);
    CliRun bounded = run(export + " --allow-bounded");
    assertThat(bounded.offsets()).containsExactly(0L, 1L, 81L);
    assertThat(bounded.err()).contains("not searched for late records", "--max-lateness");
  }

  @Test
  void openTransaction_failsReadCommittedExportOnlyIfItsRecordsAreInTheWindow() {
    fill("open");
    try (var producer = producer(Map.of("transactional.id", "open"))) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("open", 0, START + 2, null, new byte[0]));
      producer.flush();
      String export = "export open --read-committed --from " + START + " --to ";

      assertThat(run(export + (START + 2)).offsets()).containsExactly(0L, 1L);
      CliRun heldBack = run(export + (START + 3));
      assertThat(heldBack.offsets(true)).containsExactly(0L, 1L, 2L);
      assertThat(heldBack.err()).contains("open partition 0");

      String window = export.replace("export", "window");
      assertThat(run(window + (START + 2)).out()).contains("1 of").doesNotContain("transaction");
      assertThat(run(window + (START + 3)).out()).contains("an open transaction may hold back");
    }
  }

  @Test
  void export_transactionMarkerFarBeforeTimeWindow_readsTheWholePartition() {
    KafkaTopics.create(admin, "marked", 1);
    try (var producer = producer(Map.of("transactional.id", "marked"))) {
      producer.initTransactions();
      for (int count : List.of(1, 40)) {
        producer.beginTransaction();
        for (int i = 0; i < count; i++) {
          producer.send(new ProducerRecord<>("marked", 0, START + i, null, new byte[50_000]));
        }
        producer.commitTransaction();
      }
    }
    CliRun run = run("export marked --from " + (START + 30) + " --to " + (START + 32));

    assertThat(run.offsets()).containsExactly(32L, 33L);
    assertThat(run.err()).contains("reading all of marked partition 0");
  }

  @Test
  void unknownClientSetting_warnsEvenIfTheCommandSucceeds() throws IOException {
    String options = options("admin");
    Files.writeString(directory.resolve("admin"), "client.rak=a", StandardOpenOption.APPEND);
    CliRun run = CliRun.of("topics" + options);

    assertThat(run.lines()).isNotEmpty();
    assertThat(run.err()).containsOnlyOnce("unknown client settings: client.rak");
  }

  @Test
  void moreThan100ResetPlansCreated_firstPlanCanStillBeApplied() {
    KafkaCoordinators.await(admin);
    Path config = directory.resolve("plans");
    security.writeClientFile(config, broker, "admin");
    PlanResetRequest.Builder request = PlanResetRequest.newBuilder().setGroup("many");
    request.addTopicsBuilder().setTopic("planned").addPartitions(0);
    request.getTargetBuilder().setOffset(0);
    KafkaTopics.create(admin, "planned", 1);
    try (LocalChannel channel =
        LocalChannel.toCluster(
            "kafka",
            broker.bootstrapServers(),
            new ClientFile(config).settings(),
            Duration.ofMinutes(1),
            warning -> {})) {
      var groups = GroupOffsetsServiceGrpc.newBlockingStub(channel);
      List<String> ids =
          Stream.generate(() -> groups.planReset(request.build()).getPlanId()).limit(101).toList();

      assertThat(
              groups
                  .applyReset(ApplyResetRequest.newBuilder().setPlanId(ids.get(0)).build())
                  .getGroup())
          .isEqualTo("many");
    }
  }

  @Test
  void missingPartitionOrTopic_failsTheExport() {
    run(exportAllCommand("orders:0,99")).assertFailed(1, "incomplete", "UNKNOWN_PARTITION");
    run(exportAllCommand("missing")).assertFailed(2, "does not exist");
  }

  @Test
  void export_preservesBytesAndAppliesFilters() {
    KafkaTopics.create(admin, "bytes", 1);
    try (var producer = producer(Map.of())) {
      var text =
          new ProducerRecord<>("bytes", 0, START, new byte[] {'k'}, "é\n\"😀".getBytes(UTF_8));
      text.headers().add("h", new byte[] {-1}).add("h", null);
      producer.send(text);
      producer.send(new ProducerRecord<>("bytes", 0, START, new byte[0], (byte[]) null));
    }
    assertThat(run(exportAllCommand("bytes")).out())
        .isEqualTo(
            """
        {"topic":"bytes","partition":0,"offset":0,"timestamp":1709949600000,\
        "time":"2024-03-09T02:00:00.000Z","key":"k","value":"é\\n\\"😀",\
        "headers":[{"key":"h","value":{"base64":"/w=="}},{"key":"h","value":null}]}
        {"topic":"bytes","partition":0,"offset":1,"timestamp":1709949600000,\
        "time":"2024-03-09T02:00:00.000Z","key":"","value":null,"headers":[]}
        """);
    for (String filter : List.of(" --key k", " --contains 😀", " --limit 1")) {
      assertThat(run(exportAllCommand("bytes") + filter).offsets()).containsExactly(0L);
    }
  }

  @Test
  void recordsDeletedDuringExport_exportFailsAndNextExportPrintsWarning() {
    var trim = Map.of(new TopicPartition("trimmed", 0), RecordsToDelete.beforeOffset(79));
    exportDuring(
            "trimmed",
            () -> admin.deleteRecords(trim).all().toCompletionStage().toCompletableFuture().join())
        .assertFailed(2, "incomplete", "OFFSET_OUT_OF_RANGE");
    assertThat(run(exportAllCommand("trimmed")).err()).contains("DeleteRecords may have deleted");
  }

  @Test
  void topicRecreatedDuringExport_failsWithStaleTopicError() {
    exportDuring(
            "recreated",
            () -> {
              admin
                  .deleteTopics(List.of("recreated"))
                  .all()
                  .toCompletionStage()
                  .toCompletableFuture()
                  .join();
              fill("recreated");
            })
        .assertFailed(2, "incomplete", "STALE_TOPIC");
  }

  @Test
  void resolveReadResetAndLagCommands_workWithoutAServer() {
    assertThat(run("resolve orders:0 --format kafka --at-or-after " + (START + 10)).lines())
        .containsExactly("orders:0:1");
    assertThat(run("resolve orders:0 --format kafka --time earliest-local").lines())
        .containsExactly("orders:0:0");
    assertThat(run("read --topic orders --partition 0 --offset 1 --max 1").lines())
        .anyMatch(line -> line.contains("v10"));
    KafkaCoordinators.await(admin);
    assertThat(run("reset g --topic orders:0 --apply --to-time " + (START + 10)).lines())
        .isNotEmpty();
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(
            () -> assertThat(run("lag g --format json").out()).contains("\"recordLag\": \"199\""));
    assertThat(run("reset --all-groups --topic orders:0 --to-earliest --format csv").lines())
        .hasSize(2);
    run("reset --all-groups --topic orders:1 --to-earliest --apply")
        .assertFailed(4, "no group has committed offsets");
    run("watch --topic orders --at now").assertFailed(2, "needs a server");
  }

  @Test
  void failedLoginOrRefusedConnection_isReportedWithItsCause() {
    CliRun.of("topics" + options("unknown"))
        .assertFailed(3, "Authentication failed", "Check the credentials");
    CliRun.of("topics --bootstrap-server 127.0.0.1:" + FreePorts.next())
        .assertFailed(3, "Connection refused");
  }

  @Test
  void launcherScript_loadsLoginPluginsAndExitsSilentlyOnAClosedPipe() throws IOException {
    String options = options("plugin");
    Files.writeString(
        directory.resolve("plugin"),
        "sasl.client.callback.handler.class=" + LoginPlugin.class.getName(),
        StandardOpenOption.APPEND);
    Path jar = LoginPlugin.writeJar(directory.resolve("plugin.jar"));
    Path work = Files.createDirectory(directory.resolve("work"));
    String script =
        "CLASSPATH=%s TMPDIR=%s WHENCE_SKIP_BUILD=1 %s %s | head -c 9; echo $PIPESTATUS"
            .formatted(jar, work, Path.of("whence").toAbsolutePath(), "export orders" + options);

    assertThat(Command.run(List.of("bash", "-c", script), work, Duration.ofMinutes(2)))
        .isEqualTo("{\"topic\":141\n");
    assertThat(work).isEmptyDirectory();
  }

  /**
   * Exports a topic that is larger than the fetch buffer, and runs an action when the first byte is
   * printed.
   */
  private static CliRun exportDuring(String topic, Runnable action) {
    fill(topic);
    AtomicBoolean started = new AtomicBoolean();
    return CliRun.of(
        exportAllCommand(topic) + " --format raw" + options("admin"),
        new OutputStream() {
          @Override
          public void write(int ignored) {
            if (!started.getAndSet(true)) {
              action.run();
            }
          }
        });
  }

  private static void fill(String topic) {
    KafkaTopics.create(admin, topic, 1);
    try (var producer = producer(Map.of())) {
      for (int i = 0; i < 80; i++) {
        producer.send(new ProducerRecord<>(topic, 0, START + i, null, new byte[50_000]));
      }
    }
  }

  private static String exportAllCommand(String topic) {
    return "export --topic " + topic + " --from " + START + " --to now";
  }

  private static CliRun run(String command) {
    return CliRun.of(command + options("admin"));
  }

  private static String options(String user) {
    security.writeClientFile(directory.resolve(user), broker, user);
    return " --bootstrap-server "
        + broker.bootstrapServers()
        + " --command-config "
        + directory.resolve(user);
  }

  private static KafkaProducer<byte[], byte[]> producer(Map<String, Object> extra) {
    Map<String, Object> settings = new HashMap<>(security.clientSettings(broker, "admin"));
    settings.putAll(extra);
    return KafkaProducers.create(settings, new ByteArraySerializer(), new ByteArraySerializer());
  }
}
