package io.whence.testkit;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.serialization.Serializer;

/**
 * Creates producers that are safe to start during a leader change.
 *
 * <p>A broker that is becoming leader can reject a new producer's first batch and accept its
 * second. The first then fails with OUT_OF_ORDER_SEQUENCE_NUMBER until the delivery timeout. With
 * one request in flight, batches cannot overtake each other.
 */
public final class KafkaProducers {
  private KafkaProducers() {}

  public static <K, V> KafkaProducer<K, V> create(
      Map<String, Object> settings, Serializer<K> keys, Serializer<V> values) {
    Map<String, Object> all = new HashMap<>(settings);
    all.put(ProducerConfig.MAX_IN_FLIGHT_REQUESTS_PER_CONNECTION, 1);
    return new KafkaProducer<>(all, keys, values);
  }
}
