package io.whence.server;

import io.whence.testkit.KafkaProducers;
import io.whence.testkit.KafkaRelease;
import io.whence.testkit.KafkaRelease.Setup;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;

/**
 * The test data for {@link BrokerMatrixIT}. Each partition has 200 records with timestamps one
 * second apart, except that offset 120 has the largest timestamp and offset 150 is out of order. If
 * the broker supports transactions, an aborted record and its marker follow.
 */
final class MatrixData implements AutoCloseable {
  static final String TOPIC = "orders";
  static final int PARTITIONS = 2;
  static final int RECORDS = 200;
  static final Duration LIMIT = Duration.ofMinutes(2);

  final KafkaRelease release;
  private final String bootstrap;
  private final Admin admin;

  MatrixData(KafkaRelease release, String bootstrap) {
    this.release = release;
    this.bootstrap = bootstrap;
    admin = Admin.create(Map.of("bootstrap.servers", bootstrap));
  }

  static long timeMs(int second) {
    return 1_700_000_000_000L + second * 1_000L;
  }

  long endOffset() {
    return release.setup() == Setup.NO_TRANSACTIONS ? RECORDS : RECORDS + 2;
  }

  void write() throws Exception {
    boolean tiered = release.setup() == Setup.TIERED;
    create(
        TOPIC,
        tiered
            ? Map.of(
                "remote.storage.enable",
                "true",
                "segment.bytes",
                "32768",
                "local.retention.bytes",
                "40000")
            : Map.of());
    try (var producer = producer(Map.of("enable.idempotence", false))) {
      for (int offset = 0; offset < RECORDS; offset++) {
        send(producer, TOPIC, offset == 120 ? 500 : offset == 150 ? 55 : offset);
      }
    }
    if (endOffset() > RECORDS) {
      try (var producer = producer(Map.of("transactional.id", "aborting"))) {
        producer.initTransactions();
        producer.beginTransaction();
        send(producer, TOPIC, 900);
        producer.flush();
        producer.abortTransaction();
      }
    }
    awaitOffsets(OffsetSpec.latest(), endOffset());
    if (tiered) {
      awaitOffsets(OffsetSpec.earliestLocal(), 100);
    }
    commit("billing", 40);
    commit("", 190);
  }

  private void create(String topic, Map<String, String> config) {
    NewTopic newTopic = new NewTopic(topic, PARTITIONS, (short) 1).configs(config);
    // Fails while the broker is still fenced, or an older topic is being deleted.
    Awaitility.await()
        .atMost(LIMIT)
        .ignoreExceptions()
        .untilAsserted(() -> admin.createTopics(List.of(newTopic)).all().get());
  }

  /**
   * Creates or recreates a topic, with one record per partition whose timestamp is {@code
   * timeMs(second)}.
   */
  void recreate(String topic, int second) throws Exception {
    if (admin.listTopics().names().get().contains(topic)) {
      admin.deleteTopics(List.of(topic)).all().get();
    }
    create(topic, Map.of());
    try (var producer = producer(Map.of("enable.idempotence", false))) {
      send(producer, topic, second);
    }
  }

  private KafkaProducer<String, String> producer(Map<String, Object> extra) {
    Map<String, Object> settings = new HashMap<>(extra);
    settings.put("bootstrap.servers", bootstrap);
    return KafkaProducers.create(settings, new StringSerializer(), new StringSerializer());
  }

  private static void send(KafkaProducer<String, String> producer, String topic, int second) {
    for (int partition = 0; partition < PARTITIONS; partition++) {
      producer.send(new ProducerRecord<>(topic, partition, timeMs(second), "k", "v".repeat(1_000)));
    }
  }

  private static <T> Map<TopicPartition, T> forAllPartitions(T value) {
    return IntStream.range(0, PARTITIONS)
        .boxed()
        .collect(Collectors.toMap(number -> new TopicPartition(TOPIC, number), number -> value));
  }

  private void awaitOffsets(OffsetSpec spec, long minOffset) {
    Awaitility.await()
        .atMost(LIMIT)
        .until(
            () ->
                admin.listOffsets(forAllPartitions(spec)).all().get().values().stream()
                    .allMatch(info -> info.offset() >= minOffset));
  }

  void commit(String group, long offset) throws Exception {
    admin
        .alterConsumerGroupOffsets(group, forAllPartitions(new OffsetAndMetadata(offset)))
        .all()
        .get();
  }

  /** Reads a group's offsets with Kafka's own client, once no transaction is pending. */
  List<Long> committed(String group) throws Exception {
    var stable = new ListConsumerGroupOffsetsOptions().requireStable(true);
    return admin
        .listConsumerGroupOffsets(group, stable)
        .partitionsToOffsetAndMetadata()
        .get()
        .values()
        .stream()
        .map(OffsetAndMetadata::offset)
        .toList();
  }

  /** Runs checks while the group has one member, whose client ID is "reader". */
  void withMember(String group, Runnable checks) {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            bootstrap,
            "group.id",
            group,
            "client.id",
            "reader",
            "enable.auto.commit",
            false);
    try (var consumer =
        new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.subscribe(List.of(TOPIC));
      Awaitility.await()
          .pollInSameThread()
          .atMost(LIMIT)
          .until(
              () -> {
                consumer.poll(Duration.ofMillis(100));
                return !consumer.assignment().isEmpty();
              });
      checks.run();
    }
  }

  @Override
  public void close() {
    admin.close(Duration.ofSeconds(5));
  }
}
