package io.whence.bench.scale;

import io.whence.bench.Machine;
import io.whence.testkit.Directories;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaTopics;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** A real broker that holds a generated history. Thread safety: single-writer. */
record HistoryBroker(KafkaBroker process, History history) {
  /** Written last, so that an interrupted generation is not reused. */
  private static final String END_FILE = "history-end-ms";

  private static final int TIME_LIMIT_MS = 300_000;

  /** Starts a broker on the directory's history. Without one, it replaces the whole directory. */
  static HistoryBroker start(Row row, Path directory) throws IOException {
    if (!Files.exists(directory.resolve(END_FILE))) {
      generate(row, directory);
    }
    long endMs = Long.parseLong(Files.readString(directory.resolve(END_FILE)));
    Machine.progress("starting the broker");
    return new HistoryBroker(startOn(directory, Machine.SERVER_OPTIONS), History.of(row, endMs));
  }

  private static void generate(Row row, Path directory) throws IOException {
    Machine.progress("creating the topic");
    Directories.delete(directory);
    try (KafkaBroker broker = startOn(directory, KafkaBroker.testOptions())) {
      try (Admin admin = broker.admin()) {
        KafkaTopics.create(admin, History.TOPIC, row.partitions());
      }
      broker.stop();
      Machine.progress("writing the broker's segments");
      long endMs = System.currentTimeMillis();
      new HistoryWriter(History.of(row, endMs)).write(broker.logDir());
      Files.writeString(directory.resolve(END_FILE), String.valueOf(endMs));
    }
  }

  private static KafkaBroker startOn(Path directory, List<String> jvmOptions) {
    return KafkaBroker.startOn(
        directory.resolve("broker"), directory.resolve("metadata"), Map.of(), jvmOptions);
  }

  int port() {
    return URI.create("//" + process.bootstrapServers()).getPort();
  }

  /** Returns each partition's log end offset, once all have a leader. */
  long[] endOffsets() throws Exception {
    Map<TopicPartition, OffsetSpec> request = new HashMap<>();
    history.topicPartitions().forEach(partition -> request.put(partition, OffsetSpec.latest()));
    try (Admin admin = process.admin()) {
      var ends =
          admin.listOffsets(request, new ListOffsetsOptions().timeoutMs(TIME_LIMIT_MS)).all().get();
      return history.topicPartitions().stream()
          .mapToLong(partition -> ends.get(partition).offset())
          .toArray();
    }
  }

  /** Returns the records per second of a default consumer that discards them. */
  double consumerRate(Duration limit) {
    Map<String, Object> settings = Map.of("bootstrap.servers", process.bootstrapServers());
    try (var consumer =
        new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.assign(history.topicPartitions());
      history.topicPartitions().forEach(partition -> consumer.seek(partition, 0));
      long records = consumer.poll(Duration.ofMillis(TIME_LIMIT_MS)).count();
      long start = System.nanoTime();
      while (records < history.totalRecords() && System.nanoTime() - start < limit.toNanos()) {
        records += consumer.poll(limit).count();
      }
      return records * 1e9 / (System.nanoTime() - start);
    }
  }

  void deleteBefore(long offset) throws Exception {
    Map<TopicPartition, RecordsToDelete> request = new HashMap<>();
    history
        .topicPartitions()
        .forEach(partition -> request.put(partition, RecordsToDelete.beforeOffset(offset)));
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            process.bootstrapServers(),
            "request.timeout.ms",
            TIME_LIMIT_MS,
            "default.api.timeout.ms",
            TIME_LIMIT_MS);
    try (Admin admin = Admin.create(settings)) {
      admin.deleteRecords(request).all().get();
    }
  }
}
