package io.whence.docs;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaCoordinators;
import io.whence.testkit.KafkaTopics;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;

/** The topics and group offsets that the guides show. */
final class ExampleData {
  static final String ORDERS = "orders";
  private static final List<Integer> ORDERS_PER_PARTITION = List.of(120, 120, 40);

  private ExampleData() {}

  /** Writes one order a minute from 01:00, omitting the first {@code skipped} of each partition. */
  static void createOrders(KafkaBroker broker, int skipped) throws Exception {
    List<ProducerRecord<String, String>> records = new ArrayList<>();
    for (int partition = 0; partition < ORDERS_PER_PARTITION.size(); partition++) {
      for (int order = skipped; order < ORDERS_PER_PARTITION.get(partition); order++) {
        boolean late = partition == 1 && order == 67;
        long timestamp = epochMs("01:00") + Duration.ofMinutes(late ? 63 : order).toMillis();
        records.add(new ProducerRecord<>(ORDERS, partition, timestamp, null, "order-" + order));
      }
    }
    create(broker, ORDERS_PER_PARTITION.size(), records);
  }

  /** Writes the topic {@code events}, with one record for each time of day. */
  static void createEvents(KafkaBroker broker, List<String> times) throws Exception {
    create(
        broker,
        1,
        times.stream().map(t -> new ProducerRecord<>("events", 0, epochMs(t), t, t)).toList());
  }

  /** Writes three records to {@code payments-dlq}, and creates {@code payments}. */
  static void createDeadLetters(KafkaBroker broker) throws Exception {
    List<ProducerRecord<String, String>> records = new ArrayList<>();
    for (String payment : List.of("10 USD", "20 EURO", "30 USD")) {
      String key = "account-" + records.size();
      var record = new ProducerRecord<>("payments-dlq", 0, epochMs("01:00"), key, payment);
      record
          .headers()
          .add("error", (payment.endsWith("USD") ? "timeout" : "currency").getBytes(UTF_8));
      records.add(record);
    }
    create(broker, 1, records);
    try (Admin admin = broker.admin()) {
      KafkaTopics.create(admin, "payments", 2);
    }
  }

  /** Writes an invoice for each of the selected minutes from 01:00 to 01:29. */
  static void createInvoices(KafkaBroker broker, IntPredicate minutes) throws Exception {
    create(
        broker,
        1,
        IntStream.range(0, 30)
            .filter(minutes)
            .mapToObj(
                m ->
                    new ProducerRecord<>(
                        "invoices", 0, epochMs("01:00") + m * 60_000L, "i" + m, "invoice"))
            .toList());
  }

  static void commit(KafkaBroker broker, String group, List<Long> offsets) throws Exception {
    Map<TopicPartition, OffsetAndMetadata> commits = new HashMap<>();
    for (int i = 0; i < offsets.size(); i++) {
      commits.put(new TopicPartition(ORDERS, i), new OffsetAndMetadata(offsets.get(i)));
    }
    try (Admin admin = broker.admin()) {
      admin.alterConsumerGroupOffsets(group, commits).all().get();
    }
  }

  /** Returns the group's offsets in partition order, as Kafka reports them. */
  static List<Long> committed(KafkaBroker broker, String group) throws Exception {
    try (Admin admin = broker.admin()) {
      var stable = new ListConsumerGroupOffsetsOptions().requireStable(true);
      var offsets =
          admin.listConsumerGroupOffsets(group, stable).partitionsToOffsetAndMetadata().get();
      return offsets.keySet().stream()
          .sorted(Comparator.comparingInt(TopicPartition::partition))
          .map(partition -> offsets.get(partition).offset())
          .toList();
    }
  }

  private static long epochMs(String timeOfDay) {
    return Instant.parse("2024-03-09T" + timeOfDay + ":00Z").toEpochMilli();
  }

  private static void create(
      KafkaBroker broker, int partitions, List<ProducerRecord<String, String>> records)
      throws Exception {
    try (Admin admin = broker.admin()) {
      KafkaTopics.create(admin, records.get(0).topic(), partitions);
      KafkaCoordinators.await(admin);
    }
    Map<String, Object> settings = Map.of("bootstrap.servers", broker.bootstrapServers());
    try (var producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      for (Future<?> sent : records.stream().map(producer::send).toList()) {
        sent.get();
      }
    }
  }
}
