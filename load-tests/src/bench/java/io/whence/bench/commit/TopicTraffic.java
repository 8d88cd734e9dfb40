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

/**
 * Fills a topic with records so that commits are in range, and optionally keeps producing. Not
 * thread-safe.
 */
final class TopicTraffic implements AutoCloseable {
  static final int PARTITIONS = 16;
  static final int RECORDS = 10_000;

  /** The records in each partition after the first {@value #PARTITIONS}. */
  static final int MIN_RECORDS = 1_000;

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
    for (int partition = PARTITIONS; partition < Workloads.BULK.partitions(); partition++) {
      for (int i = 0; i < MIN_RECORDS; i++) {
        sendTo(partition, "");
      }
    }
    producer.flush();
  }

  /** Produces 1,000 records of 100 bytes per second until closed. */
  void start() {
    var unused =
        timer.scheduleAtFixedRate(() -> send(10, "x".repeat(100)), 0, 10, TimeUnit.MILLISECONDS);
  }

  private void send(int count, String value) {
    for (int i = 0; i < count; i++) {
      sendTo(sent++ % PARTITIONS, value);
    }
  }

  private void sendTo(int partition, String value) {
    producer.send(
        new ProducerRecord<>(KafkaPeer.TOPIC, partition, null, value),
        (metadata, e) -> failure.compareAndSet(null, e));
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
