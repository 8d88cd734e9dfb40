package io.whence.bench.commit;

import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaProducers;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Gives a topic records to commit offsets for, and optionally keeps producing. Not thread-safe. */
final class TopicTraffic implements AutoCloseable {
  static final int PARTITIONS = 16;
  static final int RECORDS = 10_000;

  private final KafkaProducer<String, String> producer;
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final AtomicReference<Exception> failure = new AtomicReference<>();
  private int sent;

  TopicTraffic(KafkaBroker broker) {
    producer =
        KafkaProducers.create(
            Map.of("bootstrap.servers", broker.bootstrapServers()),
            new StringSerializer(),
            new StringSerializer());
    send(PARTITIONS * RECORDS, "");
    producer.flush();
  }

  /** Produces 1,000 records of 100 bytes per second until closed. */
  void start() {
    var unused =
        timer.scheduleAtFixedRate(() -> send(10, "x".repeat(100)), 0, 10, TimeUnit.MILLISECONDS);
  }

  private void send(int count, String value) {
    for (int i = 0; i < count; i++) {
      producer.send(
          new ProducerRecord<>(KafkaPeer.TOPIC, sent++ % PARTITIONS, null, value),
          (metadata, e) -> failure.compareAndSet(null, e));
    }
  }

  @Override
  public void close() {
    timer.shutdown();
    producer.close();
    if (failure.get() != null) {
      throw new IllegalStateException("the producer failed", failure.get());
    }
  }
}
