package io.whence.server;

import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaProducers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Writes out-of-order records with two transactions always open, so that they span any backfill
 * boundary.
 */
final class OverlappingTransactions implements AutoCloseable {
  private static final List<String> CODECS = List.of("none", "lz4", "zstd");

  private final String topic;
  private final int partitions;
  private final Random random;

  /** The first is not transactional. */
  private final List<KafkaProducer<byte[], byte[]>> producers = new ArrayList<>();

  private long timeMs;

  /** The first timestamp is {@code skew} after the current time. */
  OverlappingTransactions(
      KafkaBroker broker, String topic, int partitions, Duration skew, Random random) {
    this.timeMs = System.currentTimeMillis() + skew.toMillis();
    this.topic = topic;
    this.partitions = partitions;
    this.random = random;
    for (String codec : CODECS) {
      Map<String, Object> config =
          new HashMap<>(
              Map.of("bootstrap.servers", broker.bootstrapServers(), "compression.type", codec));
      if (!producers.isEmpty()) {
        config.putAll(Map.of("transactional.id", topic + codec, "transaction.timeout.ms", 900_000));
      }
      KafkaProducer<byte[], byte[]> producer =
          KafkaProducers.create(config, new ByteArraySerializer(), new ByteArraySerializer());
      if (!producers.isEmpty()) {
        producer.initTransactions();
        producer.beginTransaction();
      }
      producers.add(producer);
    }
  }

  /**
   * Returns once the log is idle: a write in the next transaction waits for the previous markers.
   */
  void write(int bursts) {
    for (int i = 0; i < bursts; i++) {
      int writer = random.nextInt(producers.size());
      KafkaProducer<byte[], byte[]> producer = producers.get(writer);
      if (writer > 0 && random.nextBoolean()) {
        if (random.nextInt(3) == 0) {
          producer.abortTransaction();
        } else {
          producer.commitTransaction();
        }
        producer.beginTransaction();
      }
      for (int left = 1 + random.nextInt(50); left > 0; left--) {
        timeMs += random.nextInt(10_000);
        long lateMs = random.nextInt(5) == 0 ? random.nextInt(1 << random.nextInt(22)) : 0;
        byte[] value = new byte[random.nextInt(2_000)];
        random.nextBytes(value);
        producer.send(
            new ProducerRecord<>(topic, random.nextInt(partitions), timeMs - lateMs, null, value));
      }
      producer.flush();
    }
  }

  @Override
  public void close() {
    producers.forEach(KafkaProducer::close);
  }
}
