package io.whence.source.kafka;

import io.whence.model.TopicPartition;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaProducers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.function.ObjLongConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Plain and transactional producers that write committed and aborted records with random codecs and
 * out-of-order timestamps. Not thread-safe.
 */
final class KafkaTraffic implements AutoCloseable {
  private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");
  private static final long BASE_MS = 1_700_000_000_000L;
  private static final int MAX_BURST = 60;
  private static final int MAX_VALUE_BYTES = 200;

  private final Random random;
  private final Map<String, Integer> topics;
  private final ObjLongConsumer<TopicPartition> onAcknowledged;
  private final KafkaProducer<byte[], byte[]> plain;
  private final List<KafkaProducer<byte[], byte[]>> transactional = new ArrayList<>();
  private long nowMs = BASE_MS;

  KafkaTraffic(KafkaBroker broker, Map<String, Integer> topics, Random random) {
    this(broker.bootstrapServers(), topics, random, (partition, offset) -> {});
  }

  /**
   * Creates producers that report acknowledgements.
   *
   * @param topics each topic's partition count, which may grow
   * @param onAcknowledged receives the partition and offset, on any thread
   */
  KafkaTraffic(
      String bootstrapServers,
      Map<String, Integer> topics,
      Random random,
      ObjLongConsumer<TopicPartition> onAcknowledged) {
    this.random = random;
    this.topics = topics;
    this.onAcknowledged = onAcknowledged;
    this.plain = producer(bootstrapServers, Map.of());
    for (int i = 0; i < 2; i++) {
      KafkaProducer<byte[], byte[]> producer =
          producer(
              bootstrapServers,
              Map.of(ProducerConfig.TRANSACTIONAL_ID_CONFIG, "t-" + UUID.randomUUID()));
      producer.initTransactions();
      transactional.add(producer);
    }
  }

  private KafkaProducer<byte[], byte[]> producer(
      String bootstrapServers, Map<String, Object> overrides) {
    Map<String, Object> config = new HashMap<>(overrides);
    config.put(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrapServers);
    config.put(ProducerConfig.COMPRESSION_TYPE_CONFIG, CODECS.get(random.nextInt(CODECS.size())));
    config.put(ProducerConfig.LINGER_MS_CONFIG, 2);
    return KafkaProducers.create(config, new ByteArraySerializer(), new ByteArraySerializer());
  }

  /** Writes with every producer and completes the transactions. */
  void burst() {
    send(plain);
    for (KafkaProducer<byte[], byte[]> producer : transactional) {
      producer.beginTransaction();
      send(producer);
      producer.flush();
      if (random.nextInt(3) == 0) {
        producer.abortTransaction();
      } else {
        producer.commitTransaction();
      }
    }
    plain.flush();
  }

  /** Begins a transaction and leaves it open; {@link #burst} must not be called before it ends. */
  Runnable open() {
    KafkaProducer<byte[], byte[]> producer = transactional.get(0);
    producer.beginTransaction();
    send(producer);
    producer.flush();
    return producer::commitTransaction;
  }

  private void send(KafkaProducer<byte[], byte[]> producer) {
    int count = 1 + random.nextInt(MAX_BURST);
    List<String> names = topics.keySet().stream().sorted().toList();
    for (int i = 0; i < count; i++) {
      String topic = names.get(random.nextInt(names.size()));
      int partition = random.nextInt(topics.get(topic));
      nowMs += random.nextInt(20);
      long ms = random.nextInt(4) == 0 ? nowMs - random.nextInt(5_000) : nowMs;
      byte[] value = new byte[random.nextInt(MAX_VALUE_BYTES)];
      random.nextBytes(value);
      producer.send(
          new ProducerRecord<>(topic, partition, ms, new byte[] {(byte) i}, value),
          (written, failure) -> {
            if (failure == null) {
              onAcknowledged.accept(new TopicPartition(topic, partition), written.offset());
            }
          });
    }
  }

  @Override
  public void close() {
    plain.close();
    transactional.forEach(KafkaProducer::close);
  }
}
