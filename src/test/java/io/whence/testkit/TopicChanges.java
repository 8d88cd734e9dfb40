package io.whence.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Changes topics for scripts, without going through Whence. The argument is the broker's address,
 * and each input line is {@code create|grow|transact TOPIC}.
 */
public final class TopicChanges {
  private static final long START_MS = Instant.parse("2024-03-09T02:00:30Z").toEpochMilli();

  private TopicChanges() {}

  public static void main(String[] args) throws Exception {
    Map<String, Object> settings = Map.of("bootstrap.servers", args[0]);
    try (Admin admin = Admin.create(settings);
        var plain = producer(settings);
        var transactional =
            producer(
                Map.of(
                    "bootstrap.servers",
                    args[0],
                    "transactional.id",
                    "changes",
                    "transaction.timeout.ms",
                    900_000));
        Scanner input = new Scanner(System.in, UTF_8)) {
      while (input.hasNext()) {
        String command = input.next();
        String topic = input.next();
        switch (command) {
          case "create" -> {
            admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
            plain.send(record(topic, 0, 0)).get();
          }
          case "grow" -> grow(admin, plain, topic);
          case "transact" -> transact(plain, transactional, topic);
          default -> throw new IllegalArgumentException(command);
        }
        System.out.println("result done");
      }
    }
  }

  /** Adds a partition with one record. */
  private static void grow(Admin admin, Producer<byte[], byte[]> plain, String topic)
      throws Exception {
    int count =
        admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions().size();
    admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(count + 1))).all().get();
    plain.send(record(topic, count, 0)).get();
  }

  /** Writes one record a second: plain, aborted, plain, in an open transaction, and plain. */
  private static void transact(
      Producer<byte[], byte[]> plain, Producer<byte[], byte[]> transactional, String topic)
      throws Exception {
    transactional.initTransactions();
    plain.send(record(topic, 0, 0)).get();
    transactional.beginTransaction();
    transactional.send(record(topic, 0, 1)).get();
    transactional.abortTransaction();
    plain.send(record(topic, 0, 2)).get();
    transactional.beginTransaction();
    transactional.send(record(topic, 0, 3)).get();
    plain.send(record(topic, 0, 4)).get();
  }

  private static Producer<byte[], byte[]> producer(Map<String, Object> settings) {
    return KafkaProducers.create(settings, new ByteArraySerializer(), new ByteArraySerializer());
  }

  private static ProducerRecord<byte[], byte[]> record(String topic, int partition, int second) {
    return new ProducerRecord<>(topic, partition, START_MS + second * 1000L, null, new byte[1]);
  }
}
