package io.whence.docs;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.whence.decode.FakeRegistry;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaCoordinators;
import io.whence.testkit.KafkaTopics;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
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
import org.apache.kafka.common.serialization.ByteArraySerializer;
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

  /** Writes the JSON topics {@code payments} and {@code payments-dlq}. */
  static void createDeadLetters(KafkaBroker broker) throws Exception {
    List<ProducerRecord<String, String>> records = new ArrayList<>();
    for (String currency : List.of("USD", "EURO", "USD")) {
      String payment =
          "{\"amount\": %d, \"currency\": \"%s\"}".formatted(10 * (records.size() + 1), currency);
      var record =
          new ProducerRecord<>(
              "payments-dlq", 0, epochMs("01:00"), "account-" + records.size(), payment);
      record
          .headers()
          .add("error", (currency.equals("USD") ? "timeout" : "currency").getBytes(UTF_8));
      records.add(record);
    }
    create(broker, 1, records);
    create(
        broker,
        2,
        IntStream.range(0, 20)
            .mapToObj(i -> new ProducerRecord<>("payments", "account-" + i, "{}"))
            .toList());
  }

  /** Writes an Avro record to {@code refunds-dlq}, and creates {@code refunds}. */
  static void createAvroDeadLetter(KafkaBroker broker, FakeRegistry registry) throws Exception {
    registry.registerAvro(
        41,
        """
        {"type":"record","name":"Refund","fields":[
        {"name":"amount","type":{"type":"bytes","logicalType":"decimal","precision":9,"scale":2}},
        {"name":"currency","type":"string"}]}""");
    var record =
        new ProducerRecord<>(
            "refunds-dlq",
            "account-7".getBytes(UTF_8),
            HexFormat.of().parseHex("0000000029" + "0407cf" + "084555524f"));
    record.headers().add("error", "currency".getBytes(UTF_8));
    try (Admin admin = broker.admin()) {
      KafkaTopics.create(admin, "refunds-dlq", 1);
      KafkaTopics.create(admin, "refunds", 2);
    }
    Map<String, Object> settings = Map.of("bootstrap.servers", broker.bootstrapServers());
    try (var producer =
        new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
      producer.send(record).get();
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
