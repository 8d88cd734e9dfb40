package io.whence.cli.replay;

import static io.whence.cli.replay.ReplayProcess.copied;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whence.cli.export.CliRun;
import io.whence.cli.export.RecordsCluster;
import io.whence.server.ServerProcess;
import io.whence.testkit.Seeds;
import io.whence.testkit.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Replays to a real broker, and compares the origin and destination topics by reading them with
 * Kafka's consumer.
 */
@Tag(Tags.SLOW)
class ReplayIT {
  private static final long START = 1_709_949_600_000L;
  private static final int PARTITIONS = 3;

  @TempDir private static Path directory;
  private static RecordsCluster cluster;
  private static List<ConsumerRecord<byte[], byte[]>> orders;

  /** Writes committed and aborted transactions with late records, nulls and binary data. */
  @BeforeAll
  static void start() {
    Random random = Seeds.random();
    cluster = RecordsCluster.withAcls();
    cluster.create("orders", PARTITIONS, Map.of());
    try (var producer = cluster.producer(Map.of("transactional.id", "t"))) {
      producer.initTransactions();
      for (int batch = 0; batch < 4; batch++) {
        producer.beginTransaction();
        for (int i = 0; i < 1500; i++) {
          long time = START + batch * 1500 + i - (i % 7 == 0 ? random.nextInt(3000) : 0);
          List<Header> headers =
              List.of(
                  new RecordHeader("h", bytes(random, 3)), new RecordHeader("h", new byte[] {'0'}));
          producer.send(
              new ProducerRecord<>(
                  "orders", i % PARTITIONS, time, bytes(random, 6), bytes(random, 900), headers));
        }
        producer.flush();
        if (batch == 1) {
          producer.abortTransaction();
        } else {
          producer.commitTransaction();
        }
      }
    }
    orders =
        await()
            .atMost(Duration.ofMinutes(1))
            .until(() -> cluster.read("orders"), records -> records.size() == 4500);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void replayOfTimeWindow_isDryRunByDefaultAndCopiesRecordsWithApplyOption() {
    cluster.create("window", PARTITIONS, Map.of("max.message.bytes", "20000"));
    long from = START + 700;
    long to = START + 4000;
    List<String> expected =
        originals(orders.stream().filter(r -> r.timestamp() >= from && r.timestamp() < to));
    String replay = "replay orders --from " + from + " --to " + to + " --to-topic window";

    assertThat(run(replay).lines().get(0))
        .startsWith("would copy " + expected.size() + " records to window");
    assertThat(cluster.read("window")).isEmpty();
    assertThat(run(replay + " --apply --to-bootstrap-server " + cluster.address()).lines().get(0))
        .startsWith("copied " + expected.size() + " records");
    assertThat(copies("window")).isEqualTo(expected);
  }

  @Test
  void abortedRecords_areSelectedOnlyWithTheReadUncommittedOption() throws IOException {
    assertThat(run("replay orders --to-topic orders").out()).contains("4500 records");
    assertThat(run("replay orders --to-topic orders --isolation-level read_uncommitted").out())
        .contains("6000 records");
    Path client =
        Files.writeString(directory.resolve("client"), "isolation.level=read_uncommitted");
    CliRun withFile = run("replay orders --to-topic orders --command-config " + client);
    withFile.assertFailed(0, "ignoring isolation.level");
    assertThat(withFile.out()).contains("4500 records");
  }

  @Test
  void destinationWithDifferentPartitionCount_requiresPartitionByKey() {
    cluster.create("wider", 5, Map.of());
    String replay = "replay orders --to-topic wider --apply --compression zstd";
    run(replay).assertFailed(2, "orders has 3 partitions and wider has 5", "--partition-by key");
    long before = System.currentTimeMillis();

    run(replay + " --partition-by key --timestamps now").lines();

    assertThat(cluster.read("wider"))
        .hasSameSizeAs(orders)
        .allMatch(copy -> copy.timestamp() >= before)
        .filteredOn(copy -> copy.key() != null)
        .allMatch(copy -> copy.partition() == Utils.toPositive(Utils.murmur2(copy.key())) % 5);
  }

  @Test
  void replay_destinationLacksASourcePartition_isRejectedBeforeAnyWrite() {
    cluster.create("fewer", 2, Map.of());
    run("replay orders --to-topic fewer --partition-by number --apply")
        .assertFailed(2, "fewer has no partition 2");
    assertThat(cluster.read("fewer")).isEmpty();
  }

  @Test
  void resumeAfterSourceOrDestinationTopicIsRecreated_isRejected() throws Exception {
    for (String topic : List.of("origin", "target")) {
      cluster.create(topic, 1, Map.of());
    }
    cluster.send(List.of(new ProducerRecord<>("origin", new byte[1])));
    Path state = directory.resolve("recreated.json");
    String replay = "replay origin --to-topic target --apply --resume " + state;
    run(replay).lines();
    Files.writeString(state, Files.readString(state).replace("[]", remainingRangesJson("origin")));

    cluster.recreate("origin");
    cluster.send(List.of(new ProducerRecord<>("origin", new byte[1])));
    run(replay).assertFailed(2, "only a new replay can continue", "STALE_TOPIC");
    cluster.recreate("target");
    run(replay).assertFailed(2, "before target was recreated");
  }

  /** Returns a resume file's list of ranges, for offset 0 of a topic. */
  private static String remainingRangesJson(String topic) throws Exception {
    var id =
        cluster.admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).topicId();
    return "[{\"topic\":\"%s\",\"topicId\":\"%s\",\"partition\":0,\"next\":0,\"end\":1}]"
        .formatted(topic, id);
  }

  @Test
  void recordAboveMaxMessageBytes_failsTheReplayAndReportsPartialWrites() throws Exception {
    cluster.create("limited", 2, Map.of("max.message.bytes", "1000"));
    Path file = directory.resolve("sizes.jsonl");
    String replay = "replay --apply --to-topic limited --from-file " + file;
    String line = "{\"partition\":%s,\"value\":\"%s\"}\n";
    // The batch header, the record's framing and the origin header take 91 bytes.
    Files.writeString(file, line.formatted(0, "x") + line.formatted(1, "x".repeat(910)));
    run(replay).assertFailed(2, "line 2", "max.message.bytes=1000");
    assertThat(cluster.read("limited")).isEmpty();
    Files.writeString(file, line.formatted(1, "x".repeat(909)));
    run(replay).lines();

    byte[] noise = new byte[5000];
    new Random(1).nextBytes(noise);
    String large = line.formatted(1, Base64.getEncoder().encodeToString(noise));
    Files.writeString(file, line.formatted(0, "x") + large);
    run(replay + " --compression gzip").assertFailed(2, "line 2", "max.message.bytes=1000");
    // If the settings cannot be read, only the broker checks the size.
    cluster.deny("limited", AclOperation.DESCRIBE_CONFIGS);
    run(replay + " --compression gzip").assertFailed(1, "also wrote 1 record");
  }

  @Test
  void replayIntoTheSameTopic_copiesEachRecordOnceAndStops() {
    cluster.create("loop", PARTITIONS, Map.of());
    run("replay orders --to-topic loop --apply").lines();
    assertThat(run("replay loop --to-topic loop --apply").out()).contains("copied 4500 records");
    assertThat(cluster.read("loop")).hasSize(9000);
  }

  @Test
  void dryRunWithIncompatibleDestinationTopicConfig_printsWarningOrError() {
    assertPreview(Map.of("retention.ms", "3600000"), 0, "retention.ms=3600000");
    assertPreview(
        Map.of("message.timestamp.type", "LogAppendTime"), 0, "overwrites the original timestamps");
    assertPreview(Map.of("message.timestamp.before.max.ms", "1000"), 2, "--timestamps now");
    assertPreview(Map.of("cleanup.policy", "compact"), 2, "has no key");
    assertPreview(Map.of("max.message.bytes", "500"), 2, "max.message.bytes=500");
    run("replay orders --to-topic missing").assertFailed(2, "--to-topic missing", "UNKNOWN_TOPIC");
  }

  private static void assertPreview(Map<String, String> config, int exitCode, String message) {
    String topic = config.keySet().iterator().next();
    cluster.create(topic, PARTITIONS, config);
    run("replay orders --to-topic " + topic).assertFailed(exitCode, message);
  }

  @Test
  void openTransactionInSourceTopic_failsTheReplayBeforeAnyWrite() {
    cluster.create("open", 1, Map.of());
    try (var producer = cluster.producer(Map.of("transactional.id", "open"))) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("open", new byte[1]));
      producer.flush();
      run("replay open --to-topic open --apply").assertFailed(1, "an open transaction");
      producer.abortTransaction();
    }
  }

  @Test
  void replayFromFile_validatesTheWholeFileBeforeAnyWrite() throws IOException {
    cluster.create("edited", PARTITIONS, Map.of());
    cluster.create("narrow", 1, Map.of());
    String exported = run("export orders --read-committed").out();
    Path file =
        Files.writeString(
            directory.resolve("dead.jsonl"), exported + "{\"partition\":3,\"value\":null}\n");
    String replay = "replay --apply --from-file " + file + " --to-topic ";

    run(replay + "edited").assertFailed(2, "dead.jsonl, line 4501", "partition 3");
    run(replay + "narrow").assertFailed(2, "orders has 3 partitions and narrow has 1");
    run(replay + "edited --key k").assertFailed(2, "--key cannot be combined with --from-file");
    assertThat(cluster.read("edited")).isEmpty();
    Files.writeString(file, exported);
    run(replay + "edited").lines();
    assertThat(copies("edited")).isEqualTo(originals(orders.stream()));
  }

  @Test
  void replay_brokerRejectsAppend_stopsAndLaterResumesWithoutGap() throws Exception {
    cluster.create("growing", 1, Map.of());
    cluster.create("small", 1, Map.of("max.message.bytes", "2000"));
    Random random = new Random(1);
    cluster.send(
        IntStream.range(0, 100)
            .mapToObj(i -> new byte[i == 60 ? 5000 : 100])
            .peek(random::nextBytes)
            .map(value -> new ProducerRecord<byte[], byte[]>("growing", value))
            .toList());
    Path state = directory.resolve("small.json");
    String replay = "replay growing --to-topic small --apply --compression gzip --resume " + state;
    List<String> expected = originals(cluster.read("growing").stream());

    run(replay).assertFailed(1, "60 records acknowledged", "--resume " + state);
    assertThat(copies("small")).isEqualTo(expected.subList(0, 60));
    assertThat(Files.readString(state)).contains("\"lastLeaderEpoch\": 0");
    for (String change : List.of(" --limit 5", " --where /a=1", " --drop-header h")) {
      run(replay + change).assertFailed(2, "other options");
    }
    cluster.send(List.of(new ProducerRecord<>("growing", new byte[1])));
    var raise =
        new AlterConfigOp(new ConfigEntry("max.message.bytes", "9000"), AlterConfigOp.OpType.SET);
    cluster
        .admin
        .incrementalAlterConfigs(
            Map.of(new ConfigResource(ConfigResource.Type.TOPIC, "small"), List.of(raise)))
        .all()
        .get();
    await().atMost(Duration.ofMinutes(1)).until(() -> run(replay).exitCode() == 0);
    assertThat(copies("small")).isEqualTo(expected);
    assertThat(run(replay).out()).contains("copied 0 records", "after 100 in earlier runs");
  }

  @Test
  void appendRejectedInOnePartition_leavesNoGapInAnyPartition() throws IOException {
    Random random = Seeds.random();
    cluster.create("uneven", PARTITIONS, Map.of("max.message.bytes", "2000"));
    cluster.create("runs", 1, Map.of());
    List<ProducerRecord<byte[], byte[]>> records = new ArrayList<>();
    List<List<String>> expected =
        Stream.<List<String>>generate(ArrayList::new).limit(PARTITIONS).toList();
    int rejected = 100 + random.nextInt(100);
    // Consecutive records in the same partition make one request combine the batches of several
    // AppendQueue groups.
    for (int i = 0, partition = 0; i < 300; i++) {
      partition = random.nextInt(8) == 0 ? random.nextInt(PARTITIONS) : partition;
      byte[] noise = new byte[i == rejected ? 5000 : 200];
      random.nextBytes(noise);
      String value = Base64.getEncoder().encodeToString(noise);
      records.add(new ProducerRecord<>("runs", keyOfPartition(partition), value.getBytes(UTF_8)));
      expected.get(partition).add(value);
    }
    cluster.send(records);
    Path state = directory.resolve("uneven.json");

    run("replay runs --apply --to-topic uneven --compression gzip --partition-by key --resume "
            + state)
        .assertFailed(1, "max.message.bytes");

    List<ConsumerRecord<byte[], byte[]>> copies = cluster.read("uneven");
    for (int partition = 0; partition < PARTITIONS; partition++) {
      int number = partition;
      List<String> values =
          copies.stream()
              .filter(copy -> copy.partition() == number)
              .map(copy -> new String(copy.value(), UTF_8))
              .toList();
      assertThat(values).isEqualTo(expected.get(partition).subList(0, values.size()));
    }
    assertThat(copied(state)).isBetween(1L, (long) rejected);
    assertThat(
            copies.stream()
                .map(copy -> new String(copy.headers().lastHeader("whence.origin").value(), UTF_8)))
        .containsAll(
            LongStream.range(0, copied(state)).mapToObj(offset -> "runs:0:" + offset).toList());
  }

  private static byte[] keyOfPartition(int partition) {
    return IntStream.range(0, 100)
        .mapToObj(i -> new byte[] {(byte) i})
        .filter(key -> Utils.toPositive(Utils.murmur2(key)) % PARTITIONS == partition)
        .findFirst()
        .orElseThrow();
  }

  @Test
  void replayKilledAndResumedRepeatedly_copiesEveryRecordAtLeastOnceInOrder() throws Exception {
    cluster.create("killed", PARTITIONS, Map.of());
    Path state = directory.resolve("killed.json");
    String replay = "replay orders --to-topic killed --apply --resume " + state;
    for (int kills = 0; kills < 3; kills++) {
      ReplayProcess.killAfterProgress(replay, state, cluster, "killed");
    }

    run(replay).lines();

    assertThat(copies("killed").stream().distinct().toList()).isEqualTo(originals(orders.stream()));
  }

  @Test
  void replayViaServer_copiesBetweenKafkaAndEmbeddedTopicsAndWritesAuditLog() {
    cluster.create("served", PARTITIONS, Map.of());
    try (ServerProcess server =
        ServerProcess.start(
            directory.resolve("data"),
            "whence.kafka.k.bootstrap=" + cluster.address(),
            "whence.kafka.k.topics=orders|served",
            "whence.kafka.k.start=never")) {
      String connection = " --server 127.0.0.1:" + server.grpcPort() + " --source ";
      CliRun.of("create local --partitions 3" + connection + "embedded").lines();

      CliRun.of("replay orders --to-topic served" + connection + "k")
          .assertFailed(2, "READ_ONLY_SOURCE");
      CliRun.of("replay orders --to-topic local --to-source embedded --apply" + connection + "k")
          .lines();
      CliRun.of(
              "replay local --last 10 --to-topic served --apply --to-bootstrap-server "
                  + cluster.address()
                  + connection
                  + "embedded")
          .lines();

      assertThat(cluster.read("served"))
          .hasSize(30)
          .allSatisfy(copy -> assertThat(copy.headers().headers("whence.origin")).hasSize(2));
      await()
          .untilAsserted(() -> assertThat(server.log()).containsPattern("replay.*embedded.*local"));
    }
  }

  /** Describes the expected copy of each record, including its origin header. */
  private static List<String> originals(Stream<ConsumerRecord<byte[], byte[]>> records) {
    return records
        .map(
            r ->
                describe(r)
                    + header(
                        "whence.origin",
                        (r.topic() + ":" + r.partition() + ":" + r.offset()).getBytes(UTF_8)))
        .toList();
  }

  private static List<String> copies(String topic) {
    return cluster.read(topic).stream().map(ReplayIT::describe).toList();
  }

  private static String describe(ConsumerRecord<byte[], byte[]> record) {
    StringBuilder text = new StringBuilder(record.partition() + " " + record.timestamp());
    text.append(Arrays.toString(record.key())).append(Arrays.hashCode(record.value()));
    record.headers().forEach(header -> text.append(header(header.key(), header.value())));
    return text.toString();
  }

  private static String header(String key, byte[] value) {
    return " " + key + Arrays.toString(value);
  }

  private static byte[] bytes(Random random, int maxLength) {
    byte[] bytes = new byte[random.nextInt(maxLength)];
    random.nextBytes(bytes);
    return random.nextInt(10) == 0 ? null : bytes;
  }

  private static CliRun run(String command) {
    return CliRun.of(command + " --bootstrap-server " + cluster.address());
  }
}
