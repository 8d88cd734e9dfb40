package io.whence.bench.follow;

import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaTopics;
import java.nio.ByteBuffer;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * A topic that the benchmark reads repeatedly. Thread safety: immutable.
 *
 * @param codec the producer's compression type
 * @param size the size of a record's value, in bytes
 * @param records the total count, divided evenly among the partitions
 */
record BenchTopic(String name, int partitions, String codec, int size, long records) {
  /** Creates the topic, and writes its records. */
  void fill(KafkaBroker broker) throws Exception {
    try (Admin admin = broker.admin()) {
      KafkaTopics.create(admin, name, partitions);
    }
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            broker.bootstrapServers(),
            "compression.type",
            codec,
            "linger.ms",
            5,
            "buffer.memory",
            64L << 20);
    try (var producer =
        new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
      for (int i = 0; i < records; i++) {
        // Fill one partition at a time, so that batches are full.
        int partition = Math.toIntExact((long) i * partitions / records);
        producer.send(new ProducerRecord<>(name, partition, null, value(i)));
      }
      producer.flush();
    }
  }

  /** Returns repetitive text that compresses like real records. */
  private byte[] value(int number) {
    byte[] value = new byte[size];
    for (int i = 0; i < value.length; i++) {
      value[i] = (byte) ('a' + (i * 7 + (number >> (i & 15))) % 26);
    }
    return ByteBuffer.wrap(value).putInt(0, number).array();
  }
}
