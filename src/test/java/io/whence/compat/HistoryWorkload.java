package io.whence.compat;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaProducers;
import io.whence.testkit.KafkaTopics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Writes the topic {@code history} of a baseline's {@link HistoryServer}, with enough records for
 * several sealed segments per partition. Not thread-safe.
 *
 * <p>Partition 0 is ordered, partition 1 has up to five seconds of jitter, and in partition 2, 3%
 * of the records are up to two hours late. In Kafka, partitions 3 to 5 have the same timestamps in
 * transactions, of which every fourth is aborted.
 */
final class HistoryWorkload implements AutoCloseable {
  /** The values of {@code EACH} in {@code history-requests.txt}. */
  static final List<String> VIEWS =
      List.of(
          "'source':'embedded'",
          "'source':'live'",
          "'source':'live','isolationLevel':'ISOLATION_LEVEL_READ_COMMITTED'");

  private static final String TOPIC = "history";
  private static final String LOG_SERVICE = "anonymous whence.v1.LogService/";
  private static final long START_MS = Instant.parse("2024-03-01T00:00:00Z").toEpochMilli();
  private static final int PATTERNS = 3;
  private static final int BATCHES = 60;
  private static final int BATCH_RECORDS = 200;

  private final Random random = new Random(1);
  private final Admin admin;
  private final KafkaProducer<String, String> plain;
  private final KafkaProducer<String, String> transactional;
  private long clockMs = START_MS;

  HistoryWorkload(KafkaBroker broker) {
    admin = broker.admin();
    plain = producer(broker, Map.of());
    transactional = producer(broker, Map.of("transactional.id", TOPIC));
  }

  private static KafkaProducer<String, String> producer(
      KafkaBroker broker, Map<String, Object> settings) {
    Map<String, Object> all = new HashMap<>(settings);
    all.put("bootstrap.servers", broker.bootstrapServers());
    all.put("linger.ms", 10_000); // Each flush sends one batch per partition.
    return KafkaProducers.create(all, new StringSerializer(), new StringSerializer());
  }

  void createKafkaTopic() {
    KafkaTopics.create(admin, TOPIC, 2 * PATTERNS);
    transactional.initTransactions();
  }

  /** Writes about one record per second and partition to both sources, for 200 minutes. */
  void fill(HistoryServer server) {
    HttpCalls http = server.http();
    http.ok(
        LOG_SERVICE
            + "CreateTopic {'source':'embedded','topic':'history','partitionCount':3,"
            + "'config':{'retention.ms':'-1','segment.bytes':'65536'}}");
    for (int batch = 0; batch < BATCHES; batch++) {
      long[][] timestamps = nextBatches();
      append(http, timestamps);
      produce(timestamps, batch % 4 == 2);
      // A replica rolls only between fetches, so it must not receive the whole topic in one.
      server.awaitIndexed();
    }
    http.ok(
        LOG_SERVICE
            + "TrimLog {'source':'embedded',"
            + "'entries':[{'topic':'history','partition':2,'beforeOffset':150}]}");
  }

  /** Commits one more batch to each Kafka partition, and waits for the transaction markers. */
  void extendKafkaTopic() {
    produce(nextBatches(), false);
    for (int partition = PATTERNS; partition < 2 * PATTERNS; partition++) {
      TopicPartition key = new TopicPartition(TOPIC, partition);
      await()
          .atMost(Duration.ofMinutes(1))
          .until(
              () ->
                  endOffset(key, IsolationLevel.READ_COMMITTED)
                      == endOffset(key, IsolationLevel.READ_UNCOMMITTED));
    }
  }

  /** Asserts that the release has stored the index files for which this workload exists. */
  static void assertSealed(Path home) throws IOException {
    List<String> files;
    try (Stream<Path> paths = Files.walk(home)) {
      files = paths.map(path -> home.relativize(path).toString()).toList();
    }
    for (int pattern = 0; pattern < PATTERNS; pattern++) {
      for (String expected :
          List.of(
              "data/history-" + pattern + "/\\d+\\.timeline",
              "data-kafka/.*/history-" + pattern + "/\\d+\\.timeline",
              "data-kafka/.*/history-" + (PATTERNS + pattern) + "/\\d+\\.committed")) {
        assertThat(files).as(expected).anyMatch(file -> file.matches(expected));
      }
    }
  }

  private long endOffset(TopicPartition partition, IsolationLevel isolation)
      throws ExecutionException, InterruptedException {
    return admin
        .listOffsets(Map.of(partition, OffsetSpec.latest()), new ListOffsetsOptions(isolation))
        .partitionResult(partition)
        .get()
        .offset();
  }

  /** Returns the timestamps of the next batch of each pattern. */
  private long[][] nextBatches() {
    long[][] timestamps = new long[PATTERNS][BATCH_RECORDS];
    for (int i = 0; i < BATCH_RECORDS; i++) {
      clockMs += random.nextInt(2000);
      timestamps[0][i] = clockMs;
      timestamps[1][i] = clockMs - random.nextInt(5000);
      timestamps[2][i] = clockMs - (random.nextInt(100) < 3 ? random.nextInt(7_200_000) : 0);
    }
    return timestamps;
  }

  private static void append(HttpCalls http, long[][] timestamps) {
    String request =
        "Append {'source':'embedded','entries':[{'topic':'history','partition':%d,'records':[%s]}]}";
    for (int pattern = 0; pattern < PATTERNS; pattern++) {
      String records =
          Arrays.stream(timestamps[pattern])
              .mapToObj(timestamp -> "{'timestampMs':" + timestamp + "}")
              .collect(joining(","));
      http.ok(LOG_SERVICE + request.formatted(pattern, records));
    }
  }

  private void produce(long[][] timestamps, boolean abort) {
    transactional.beginTransaction();
    for (int pattern = 0; pattern < PATTERNS; pattern++) {
      for (long timestamp : timestamps[pattern]) {
        plain.send(new ProducerRecord<>(TOPIC, pattern, timestamp, null, ""));
        transactional.send(new ProducerRecord<>(TOPIC, PATTERNS + pattern, timestamp, null, ""));
      }
    }
    plain.flush();
    transactional.flush();
    if (abort) {
      transactional.abortTransaction();
    } else {
      transactional.commitTransaction();
    }
  }

  @Override
  public void close() {
    try (admin;
        plain) {
      transactional.close();
    }
  }
}
