package io.whence.bench.ondemand;

import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaProducers;
import io.whence.testkit.KafkaTopics;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** The topics of {@link CostBenchmark}. Their values are incompressible. */
final class CostTopics {
  static final String LARGE = "orders";
  static final String COMPACTED = "customers";
  static final long LARGE_BYTES = 400_000_000;
  static final long COMPACTED_BYTES = 1_000_000;
  static final int PARTITIONS = 6;

  private static final int VALUE_BYTES = 1_000;
  private static final int BATCH_RECORDS = 500;
  private static final int RECORDS = (int) (LARGE_BYTES / VALUE_BYTES / PARTITIONS);
  private static final long FIRST_MS = 1_700_000_000_000L;
  private static final long DAY_MS = 86_400_000;

  /** An offset that is 21.6 hours older than the newest record. */
  static final int OLD_OFFSET = RECORDS / 10;

  private CostTopics() {}

  static long timeOf(long offset) {
    return FIRST_MS + offset * DAY_MS / RECORDS;
  }

  /** Writes one day of records in 500 kB batches, and a compacted topic with distinct keys. */
  static void create(KafkaBroker broker) {
    Random random = new Random(1);
    try (Admin admin = broker.admin();
        var producer = producer(broker)) {
      KafkaTopics.create(
          admin,
          new NewTopic(LARGE, PARTITIONS, (short) 1),
          new NewTopic(COMPACTED, 1, (short) 1).configs(Map.of("cleanup.policy", "compact")));
      for (int offset = 0; offset < RECORDS; offset++) {
        for (int partition = 0; partition < PARTITIONS; partition++) {
          producer.send(
              new ProducerRecord<>(LARGE, partition, timeOf(offset), null, value(random)));
        }
        if ((offset + 1) % BATCH_RECORDS == 0) {
          producer.flush();
        }
      }
      for (int key = 0; key < COMPACTED_BYTES / VALUE_BYTES; key++) {
        byte[] bytes = {(byte) (key >> 8), (byte) key};
        producer.send(new ProducerRecord<>(COMPACTED, bytes, value(random)));
      }
    }
  }

  /** Adds topics of 100 partitions with one record each. */
  static void createMany(KafkaBroker broker, int partitions) {
    Random random = new Random(2);
    try (Admin admin = broker.admin();
        var producer = producer(broker)) {
      for (int i = 0; i < partitions / 100; i++) {
        String topic = "many-" + i;
        KafkaTopics.create(admin, topic, 100);
        IntStream.range(0, 100)
            .forEach(
                n -> producer.send(new ProducerRecord<>(topic, n, FIRST_MS, null, value(random))));
        producer.flush();
      }
    }
  }

  private static byte[] value(Random random) {
    byte[] value = new byte[VALUE_BYTES];
    random.nextBytes(value);
    return value;
  }

  private static KafkaProducer<byte[], byte[]> producer(KafkaBroker broker) {
    return KafkaProducers.create(
        Map.of(
            "bootstrap.servers",
            broker.bootstrapServers(),
            "linger.ms",
            10_000,
            "batch.size",
            600_000,
            "buffer.memory",
            128 << 20,
            "compression.type",
            "lz4"),
        new ByteArraySerializer(),
        new ByteArraySerializer());
  }
}
