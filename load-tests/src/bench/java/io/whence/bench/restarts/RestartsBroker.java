package io.whence.bench.restarts;

import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaTopics;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Runs a real broker with one topic in which record {@code i} of partition {@code p} has the
 * timestamp {@code start + p + i * step}. Prints the bootstrap address, and runs until standard
 * input is closed. Thread safety: immutable.
 */
public final class RestartsBroker {
  private static final List<String> BROKER_OPTIONS =
      List.of("-Xms128m", "-Xmx512m", "-XX:+UseSerialGC");
  private static final int LIMIT_SECONDS = 60;
  private static final int DELIVERY_MS = 600_000;

  private final String topic;
  private final int partitions;
  private final int records;
  private final long startMs;
  private final long stepMs;

  private RestartsBroker(String topic, int partitions, int records, long startMs, long stepMs) {
    this.topic = topic;
    this.partitions = partitions;
    this.records = records;
    this.startMs = startMs;
    this.stepMs = stepMs;
  }

  /**
   * Starts the broker.
   *
   * @param args the topic name, the partition count, the records per partition, the start timestamp
   *     and the step in milliseconds
   */
  public static void main(String[] args) throws Exception {
    RestartsBroker setup =
        new RestartsBroker(
            args[0],
            Integer.parseInt(args[1]),
            Integer.parseInt(args[2]),
            Long.parseLong(args[3]),
            Long.parseLong(args[4]));
    try (KafkaBroker broker = KafkaBroker.start(Map.of(), BROKER_OPTIONS)) {
      setup.fill(broker);
      System.out.println("bootstrap=" + broker.bootstrapServers());
      awaitEof(System.in);
    }
  }

  private void fill(KafkaBroker broker) throws Exception {
    try (Admin admin = broker.admin()) {
      KafkaTopics.create(admin, topic, partitions);
    }
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            broker.bootstrapServers(),
            "linger.ms",
            5,
            "delivery.timeout.ms",
            DELIVERY_MS);
    try (var producer =
        new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
      List<Future<RecordMetadata>> sent = new ArrayList<>();
      for (int partition = 0; partition < partitions; partition++) {
        for (int i = 0; i < records; i++) {
          long timestamp = startMs + partition + i * stepMs;
          sent.add(
              producer.send(new ProducerRecord<>(topic, partition, timestamp, null, new byte[16])));
        }
      }
      producer.flush();
      for (int i = 0; i < sent.size(); i++) {
        requireOffset(i % records, sent.get(i).get());
      }
    }
  }

  /**
   * Verifies a record's offset. On a busy machine the producer may drop records, which would shift
   * all later offsets.
   */
  private static void requireOffset(long expectedOffset, RecordMetadata written) {
    if (written.offset() != expectedOffset) {
      throw new IllegalStateException(written + " instead of offset " + expectedOffset);
    }
  }

  private static void awaitEof(InputStream input) throws IOException {
    while (input.read() >= 0) {
      // The input is ignored; this loop only waits for EOF.
    }
  }
}
