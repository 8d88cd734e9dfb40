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
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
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
  FROM_FILE("from-file", 2, "--from-file HOME/letters.jsonl");

  private static final int RECORDS = 120;
  private static final int LARGE_RECORD = 71;
  private static final String SIZE_LIMIT = "max.message.bytes";

  private final String destination;
  private final int partitions;
  private final String selection;

  InterruptedReplay(String destination, int partitions, String selection) {
    this.destination = destination;
    this.partitions = partitions;
    this.selection = selection;
  }

  /** Creates the destinations, and writes the topic {@code letters} and {@code letters.jsonl}. */
  static void prepare(KafkaBroker broker, Path home) throws IOException {
    Random random = new Random(1);
    List<String> lines = new ArrayList<>();
    try (Admin admin = broker.admin();
        var producer = RecordsWorkload.producer(broker)) {
      KafkaTopics.create(admin, "letters", 2);
      for (InterruptedReplay replay : values()) {
        NewTopic topic = new NewTopic(replay.destination, replay.partitions, (short) 1);
        KafkaTopics.create(admin, topic.configs(Map.of(SIZE_LIMIT, "2000")));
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
            "{\"partition\":%d,\"timestamp\":%d,\"value\":\"%s\"}".formatted(i % 2, time, value));
      }
    }
    Files.write(home.resolve("letters.jsonl"), lines);
  }

  /** Runs the replay up to the large record, and then lets the destination accept that record. */
  void interrupt(RecordsServer server, KafkaBroker broker)
      throws ExecutionException, InterruptedException {
    try (Admin admin = broker.admin()) {
      server.replay(options(), 1);
      assertThat(copies(broker)).as(destination).isNotEmpty().hasSizeLessThan(RECORDS);
      var raise =
          new AlterConfigOp(new ConfigEntry(SIZE_LIMIT, "100000"), AlterConfigOp.OpType.SET);
      var topic = new ConfigResource(ConfigResource.Type.TOPIC, destination);
      admin.incrementalAlterConfigs(Map.of(topic, List.of(raise))).all().get();
    }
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

  /** With compression, only the broker checks the size of a record. */
  private String options() {
    return "%s --to-topic %s --resume HOME/%<s-resume.json --compression gzip"
        .formatted(selection, destination);
  }

  /** Keeps only the order that a replay guarantees: that of the copies from one partition. */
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
                .thenComparing(copy -> origin(copy).replaceFirst("\\d+$", "")))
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
