package io.whence.compat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.hash.Hashing;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaTopics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * The replays that a release left unfinished, each with its resume file. The destination rejects
 * one large record, so a replay stops at the same point in every recording.
 */
enum InterruptedReplay {
  WINDOW("window", 2, "letters --from 2024-03-01T00:00:00Z --to 2024-03-01T00:02:00Z"),
  BY_KEY("by-key", 5, "letters --partition-by key --header kind=letter"),
  FROM_FILE("from-file", 2, "--from-file HOME/letters.jsonl"),
  MERGED("merged", 3, "letters --partition-by key --drop-header kind"),
  MERGED_FILE("merged-file", 3, "--from-file HOME/letters.jsonl --partition-by key");

  private static final int RECORDS = 120;
  private static final int LARGE_RECORD = 71;

  private final String destination;
  private final int partitions;
  private final String selection;

  InterruptedReplay(String destination, int partitions, String selection) {
    this.destination = destination;
    this.partitions = partitions;
    this.selection = selection;
  }

  static List<InterruptedReplay> of(Baseline baseline) {
    return Stream.of(values())
        .filter(replay -> !replay.needsVersion2() || !baseline.predatesVersion1())
        .toList();
  }

  /** Returns whether the result depends on the partitioner and merge flag of the resume file. */
  private boolean needsVersion2() {
    return this == MERGED || this == MERGED_FILE;
  }

  /** Creates the destinations, and writes the topic {@code letters} and {@code letters.jsonl}. */
  static void prepare(KafkaBroker broker, Path home) throws IOException {
    Random random = new Random(1);
    List<String> lines = new ArrayList<>();
    try (Admin admin = broker.admin();
        var producer = RecordsWorkload.producer(broker)) {
      KafkaTopics.create(admin, "letters", 2);
      for (InterruptedReplay replay : values()) {
        KafkaTopics.create(admin, replay.destination, replay.partitions);
      }
      for (int i = 0; i < RECORDS; i++) {
        byte[] noise = new byte[i == LARGE_RECORD ? 5000 : 30];
        random.nextBytes(noise);
        String value = Base64.getEncoder().encodeToString(noise);
        byte[] key = i % 9 == 0 ? null : ("k" + i % 20).getBytes(UTF_8);
        long time = RecordsWorkload.START_MS + (i % 7 == 6 ? i - 5 : i) * 1000L;
        var record = new ProducerRecord<>("letters", i % 2, time, key, value.getBytes(UTF_8));
        record.headers().add("kind", "letter".getBytes(UTF_8));
        producer.send(record);
        lines.add(
            "{\"partition\":%d,\"timestamp\":%d,\"key\":\"k%d\",\"value\":\"%s\"}"
                .formatted(i % 2, time, i % 15, value));
      }
    }
    Files.write(home.resolve("letters.jsonl"), lines);
  }

  /**
   * Runs the replay up to the large record. A replay checks sizes before it saves its resume file,
   * so the destination's limit is lowered only then.
   */
  void interrupt(RecordsServer server, KafkaBroker broker, Path home)
      throws ExecutionException, InterruptedException {
    String firstRun = options() + " --rate 15" + (needsVersion2() ? " --partitioner crc32" : "");
    try (Admin admin = broker.admin()) {
      var replay = CompletableFuture.runAsync(() -> server.replay(firstRun, 1));
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> replay.isDone() || Files.exists(home.resolve(destination + "-resume.json")));
      limitSize(admin, 2_000);
      replay.get();
      assertThat(copies(broker)).as(destination).isNotEmpty().hasSizeLessThan(RECORDS);
      limitSize(admin, 100_000);
    }
  }

  private void limitSize(Admin admin, int bytes) throws ExecutionException, InterruptedException {
    var limit = new ConfigEntry("max.message.bytes", String.valueOf(bytes));
    var change = new AlterConfigOp(limit, AlterConfigOp.OpType.SET);
    var topic = new ConfigResource(ConfigResource.Type.TOPIC, destination);
    admin.incrementalAlterConfigs(Map.of(topic, List.of(change))).all().get();
  }

  /** Finishes the replay, asserts that it left no gap, and returns the destination's records. */
  List<String> resume(RecordsServer server, KafkaBroker broker) {
    server.replay(options(), 0);
    List<String> copies = copies(broker);
    assertThat(copies.stream().distinct()).as("records in " + destination).hasSize(RECORDS);
    return copies;
  }

  /** Returns the name of the baseline file that lists the result of {@link #resume}. */
  String copiesFile() {
    return "replay-" + destination + "-copies.txt";
  }

  private String options() {
    return "%s --to-topic %s --resume HOME/%<s-resume.json --compression gzip"
        .formatted(selection, destination);
  }

  /**
   * Keeps only the order that a replay guarantees: without a merge, that of the copies from one
   * partition.
   */
  private List<String> copies(KafkaBroker broker) {
    List<TopicPartition> all =
        IntStream.range(0, partitions).mapToObj(i -> new TopicPartition(destination, i)).toList();
    Map<String, Object> config =
        Map.of("bootstrap.servers", broker.bootstrapServers(), "fetch.max.wait.ms", 10);
    List<ConsumerRecord<String, String>> copies = new ArrayList<>();
    try (var consumer =
        new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(all);
      consumer.seekToBeginning(all);
      long count = consumer.endOffsets(all).values().stream().mapToLong(end -> end).sum();
      await()
          .pollInSameThread()
          .pollDelay(Duration.ZERO)
          .atMost(Duration.ofMinutes(1))
          .until(
              () -> {
                consumer.poll(Duration.ofMillis(100)).forEach(copies::add);
                return copies.size() >= count;
              });
    }
    return copies.stream()
        .sorted(
            Comparator.<ConsumerRecord<String, String>>comparingInt(ConsumerRecord::partition)
                .thenComparing(
                    copy -> needsVersion2() ? "" : origin(copy).replaceFirst("\\d+$", "")))
        .map(InterruptedReplay::describe)
        .toList();
  }

  private static String describe(ConsumerRecord<String, String> copy) {
    return "partition=%d origin=%s timestamp=%d key=%s value-crc=%s"
        .formatted(
            copy.partition(),
            origin(copy),
            copy.timestamp(),
            copy.key(),
            Hashing.crc32c().hashString(copy.value(), UTF_8));
  }

  private static String origin(ConsumerRecord<String, String> copy) {
    return new String(copy.headers().lastHeader("whence.origin").value(), UTF_8);
  }
}
