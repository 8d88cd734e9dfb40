package io.whence.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.OutputStream;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * A broker for scripts. Record {@code i} of each partition of the topic "orders" has the timestamp
 * 2024-03-09T02:00Z plus {@code i} seconds, and the group "billing" has consumed half of them.
 */
public final class SampleBroker {
  private static final long START_MS = Instant.parse("2024-03-09T02:00:00Z").toEpochMilli();

  private SampleBroker() {}

  /**
   * Prints the broker's address and the class path of Kafka's tools, then runs until standard input
   * ends.
   *
   * @param args the partition count and the number of 1,000-byte records per partition
   */
  public static void main(String[] args) throws Exception {
    int partitions = Integer.parseInt(args[0]);
    int records = Integer.parseInt(args[1]);
    try (KafkaBroker broker =
            KafkaBroker.start(
                Map.of("log.retention.ms", "-1"),
                List.of("-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        Admin admin = broker.admin()) {
      admin.createTopics(List.of(new NewTopic("orders", partitions, (short) 1))).all().get();
      Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
      for (int partition = 0; partition < partitions; partition++) {
        produce(broker, partition, records);
        offsets.put(new TopicPartition("orders", partition), new OffsetAndMetadata(records / 2));
      }
      admin.alterConsumerGroupOffsets("billing", offsets).all().get();
      System.out.println(broker.bootstrapServers() + " " + KafkaLibraries.classPath());
      System.in.transferTo(OutputStream.nullOutputStream());
    }
  }

  private static void produce(KafkaBroker broker, int partition, int records) {
    byte[] value = ("{\"status\":\"paid\",\"note\":\"" + "x".repeat(973) + "\"}").getBytes(UTF_8);
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            broker.bootstrapServers(),
            "batch.size",
            128 << 10,
            "linger.ms",
            50,
            "max.in.flight.requests.per.connection",
            1);
    try (var producer =
        KafkaProducers.create(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
      for (int i = 0; i < records; i++) {
        producer.send(new ProducerRecord<>("orders", partition, START_MS + i * 1000L, null, value));
      }
    }
  }
}
