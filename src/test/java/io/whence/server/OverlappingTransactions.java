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
public final class OverlappingTransactions implements AutoCloseable {
  private static final List<String> CODECS = List.of("none", "lz4", "zstd");
  private static final int KEYS = 40;

  private final String topic;
  private int partitions;
  private final Random random;

  /** The producers. All except the first are transactional. */
  private final List<KafkaProducer<byte[], byte[]>> producers = new ArrayList<>();

  private long timeMs;

  /** Creates the producers. Record timestamps start at the current time plus {@code skew}. */
  public OverlappingTransactions(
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
   * Writes bursts of records. No transaction markers are pending afterwards, because a write in a
   * new transaction waits for the markers of the previous one.
   */
  public void write(int bursts) {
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
      for (int remaining = 1 + random.nextInt(50); remaining > 0; remaining--) {
        timeMs += random.nextInt(10_000);
        long lateMs = random.nextInt(5) == 0 ? random.nextInt(1 << random.nextInt(22)) : 0;
        byte[] value = new byte[random.nextInt(2_000)];
        random.nextBytes(value);
        byte[] key = {(byte) random.nextInt(KEYS)};
        producer.send(
            new ProducerRecord<>(topic, random.nextInt(partitions), timeMs - lateMs, key, value));
      }
      producer.flush();
    }
  }

  /** Spreads later records over this many partitions. */
  public void usePartitions(int count) {
    partitions = count;
  }

  /** Advances the time, and writes one record to each partition outside any transaction. */
  public void writeToAll(Duration gap, byte key) {
    timeMs += gap.toMillis();
    for (int partition = 0; partition < partitions; partition++) {
      producers
          .get(0)
          .send(new ProducerRecord<>(topic, partition, timeMs, new byte[] {key}, new byte[1]));
    }
    producers.get(0).flush();
  }

  /** Commits the open transactions. Their markers may be written after this returns. */
  public void commit() {
    for (KafkaProducer<byte[], byte[]> producer : producers.subList(1, producers.size())) {
      producer.commitTransaction();
      producer.beginTransaction();
    }
  }

  @Override
  public void close() {
    // Closing a producer in an empty transaction takes its whole request timeout.
    producers.subList(1, producers.size()).forEach(KafkaProducer::abortTransaction);
    producers.forEach(KafkaProducer::close);
  }
}
