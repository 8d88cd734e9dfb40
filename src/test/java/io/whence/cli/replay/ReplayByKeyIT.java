package io.whence.cli.replay;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.whence.cli.export.CliRun;
import io.whence.cli.export.RecordsCluster;
import io.whence.testkit.PythonKafka;
import io.whence.testkit.Seeds;
import io.whence.testkit.Tags;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Replays by key into topics that Kafka's Java producer and librdkafka have filled. */
@Tag(Tags.EXTERNAL_TOOLS)
class ReplayByKeyIT {
  private static final long START = 1_709_949_600_000L;
  private static final int KEYS = 30;
  private static final int PARTITIONS = 6;
  private static final int UPDATES = 6000;

  /** More partitions than an export reads at a time. */
  private static final int ORIGIN_PARTITIONS = 10;

  @TempDir private static Path directory;
  private static RecordsCluster cluster;
  private static final Map<String, String> NEWEST = new HashMap<>();

  /** Fills the destinations, and spreads the updates of each key over the origin's partitions. */
  @BeforeAll
  static void start() {
    cluster = new RecordsCluster();
    List<String> librdkafka =
        List.of("default", "fnv=fnv1a_random", "killed", "file", "mixed", "numbered");
    librdkafka.forEach(
        topic -> cluster.create(topic.replaceFirst("=.*", ""), PARTITIONS, Map.of()));
    List<String> arguments = new ArrayList<>(List.of(cluster.address(), String.valueOf(KEYS)));
    arguments.addAll(librdkafka);
    PythonKafka.run("produce_keys.py", arguments);
    cluster.create("java", PARTITIONS, Map.of());
    produceWithJava("java");
    produceWithJava("mixed");

    Random random = Seeds.random();
    cluster.create("updates", ORIGIN_PARTITIONS, Map.of());
    List<ProducerRecord<byte[], byte[]>> updates = new ArrayList<>();
    for (int i = 0; i < UPDATES; i++) {
      String key = "user-" + random.nextInt(KEYS);
      NEWEST.put(key, "v" + i);
      updates.add(
          new ProducerRecord<>(
              "updates", random.nextInt(ORIGIN_PARTITIONS), START + i, bytes(key), bytes("v" + i)));
    }
    cluster.send(updates);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @ParameterizedTest
  @CsvSource({"java, murmur2", "default, crc32", "fnv, fnv1a"})
  void replayByKey_joinsEachKeyAndEndsWithItsNewestValue(String topic, String rule) {
    String replay = "replay updates --partition-by key --to-topic " + topic;

    run(replay + " --apply").lines();

    assertKeysIntact(topic);
    // The copies now hide the producers' records from a sample of only the last records.
    assertThat(run(replay + " --dry-run").out())
        .contains("placed by " + rule + " (", "all 30 keys sampled from " + topic);
  }

  @Test
  void replayKilledAndResumed_keepsItsRuleAndOrderWithoutAGap() throws Exception {
    Path state = directory.resolve("killed.json");
    String replay = "replay updates --partition-by key --to-topic killed --apply --resume " + state;
    for (int kills = 0; kills < 2; kills++) {
      ReplayProcess.killAfterProgress(replay, state, cluster, "killed");
    }

    run(replay + " --partitioner murmur2").assertFailed(2, "places keys by crc32");
    assertThat(run(replay).out()).contains("crc32", "as in the first run");

    assertKeysIntact("killed");
  }

  @Test
  void fileReplayKilledAndResumed_mergesThePartitionsOfTheExport() throws Exception {
    Path file = Files.writeString(directory.resolve("updates.jsonl"), run("export updates").out());
    Path state = directory.resolve("file.json");
    String replay =
        "replay --from-file %s --partition-by key --to-topic file --apply --resume %s"
            .formatted(file, state);

    ReplayProcess.killAfterProgress(replay, state, cluster, "file");
    run(replay).lines();

    assertKeysIntact("file");
  }

  @Test
  void producersWithDifferentRules_requireThePartitionerOption() {
    String replay = "replay updates --partition-by key --to-topic mixed --apply --limit 700";

    run(replay).assertFailed(2, "no known rule fits the 30 keys", "--partitioner");
    assertThat(cluster.read("mixed")).hasSize(2 * KEYS);
    run(replay + " --partitioner crc32").assertFailed(0, "of 30 sampled keys in other partitions");
    assertThat(cluster.read("mixed")).hasSize(2 * KEYS + 700);
  }

  @Test
  void sampleThatFitsSeveralRules_isRejectedBeforeAnyWrite() {
    cluster.create("sparse", 2, Map.of());
    // Both murmur2 and crc32 put this key in the same one of two partitions.
    String key =
        IntStream.range(0, KEYS)
            .mapToObj(i -> ByteString.copyFromUtf8("user-" + i))
            .filter(
                k -> KeyPartitioner.murmur2.partition(k, 2) == KeyPartitioner.crc32.partition(k, 2))
            .findFirst()
            .orElseThrow()
            .toStringUtf8();
    cluster.send(List.of(new ProducerRecord<>("sparse", bytes(key), bytes("initial"))));
    String replay = "replay updates --partition-by key --to-topic sparse --apply";

    run(replay).assertFailed(2, "both fit the 1 key", "--partitioner");
    assertThat(cluster.read("sparse")).hasSize(1);
    assertThat(run(replay + " --key " + key).out()).contains("Other rules that fit");
  }

  @Test
  void keptPartitionNumbers_warnOnlyIfKeysWouldBeMisplaced() {
    cluster.create("from-java", PARTITIONS, Map.of());
    produceWithJava("from-java");

    run("replay from-java --to-topic numbered")
        .assertFailed(0, "in another partition", "--partition-by key");
    assertThat(run("replay numbered --to-topic numbered").err()).isEmpty();
  }

  @Test
  void twoTopicsWithKeptPartitionNumbers_areMerged() {
    List.of("odd", "even", "both").forEach(topic -> cluster.create(topic, 1, Map.of()));
    cluster.send(
        IntStream.range(0, 6)
            .mapToObj(
                i ->
                    new ProducerRecord<>(
                        i % 2 == 0 ? "even" : "odd", 0, START + i, bytes("k"), bytes("v" + i)))
            .toList());

    run("replay odd even --to-topic both --apply").lines();

    assertThat(cluster.read("both")).extracting(ConsumerRecord::timestamp).hasSize(6).isSorted();
  }

  private static void assertKeysIntact(String topic) {
    List<ConsumerRecord<byte[], byte[]>> records = cluster.read(topic);
    assertThat(
            records.stream()
                .collect(
                    groupingBy(r -> text(r.key()), mapping(ConsumerRecord::partition, toSet()))))
        .allSatisfy((key, partitions) -> assertThat(partitions).as(key).hasSize(1));
    Map<String, String> last = new HashMap<>();
    records.forEach(record -> last.put(text(record.key()), text(record.value())));
    assertThat(last).isEqualTo(NEWEST);
    assertThat(records.stream().map(record -> text(record.value())).distinct().count())
        .as("every update, and the initial value")
        .isEqualTo(UPDATES + 1);
  }

  private static void produceWithJava(String topic) {
    cluster.send(
        IntStream.range(0, KEYS)
            .mapToObj(i -> new ProducerRecord<>(topic, bytes("user-" + i), bytes("initial")))
            .toList());
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private static String text(byte[] bytes) {
    return new String(bytes, UTF_8);
  }

  private static CliRun run(String command) {
    return CliRun.of(command + " --bootstrap-server " + cluster.address());
  }
}
