package io.whence.bench.lag;

import io.whence.testkit.KafkaProducers;
import io.whence.testkit.KafkaTopics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Topics of 50 partitions, and consumer groups that each lag in all partitions of one topic. The
 * expected lag comes from consuming every record. Not thread-safe.
 */
final class Workload implements AutoCloseable {
  static final int PARTITIONS = 50;

  /** Timestamps are whole multiples of this, so a wrong record changes a time lag visibly. */
  static final long TICK_MS = Duration.ofMinutes(10).toMillis();

  private static final int BATCH_RECORDS = 10;
  private static final int INITIAL_BATCHES = 8;
  private static final int VALUE_BYTES = 500;
  private static final int JITTER_TICKS = 5;

  private final Admin admin;
  private final KafkaProducer<byte[], byte[]> producer;
  private final KafkaConsumer<byte[], byte[]> consumer;
  private final Random random;
  private final int topics;
  private final int[][] committed;
  private final long firstMs = System.currentTimeMillis() - Duration.ofDays(5).toMillis();

  /** The consumed timestamps of each partition, by offset. */
  private final Map<TopicPartition, List<Long>> logs = new HashMap<>();

  private int endOffset;

  /** The expected lag of a group in one partition. */
  record Expected(long offsets, long nextTimestampMs, long spanMs) {}

  Workload(Admin admin, String bootstrap, int topics, int groups, Random random) {
    this.admin = admin;
    this.topics = topics;
    this.random = random;
    committed = new int[groups][PARTITIONS];
    producer =
        KafkaProducers.create(
            Map.of("bootstrap.servers", bootstrap, "linger.ms", 1000, "max.request.size", 8 << 20),
            new ByteArraySerializer(),
            new ByteArraySerializer());
    consumer =
        new KafkaConsumer<>(
            Map.of(
                "bootstrap.servers",
                bootstrap,
                "auto.offset.reset",
                "earliest",
                "max.poll.records",
                100_000),
            new ByteArrayDeserializer(),
            new ByteArrayDeserializer());
  }

  int groups() {
    return committed.length;
  }

  static String group(int group) {
    return "group-" + group;
  }

  String topic(int group) {
    return "topic-" + group % topics;
  }

  void create() throws ExecutionException, InterruptedException {
    KafkaTopics.create(
        admin,
        IntStream.range(0, topics)
            .mapToObj(topic -> new NewTopic(topic(topic), PARTITIONS, (short) 1))
            .toList());
    for (int topic = 0; topic < topics; topic++) {
      for (int partition = 0; partition < PARTITIONS; partition++) {
        logs.put(new TopicPartition(topic(topic), partition), new ArrayList<>());
      }
    }
    consumer.assign(logs.keySet());
    produce(INITIAL_BATCHES);
    commitAhead(endOffset - 1);
  }

  /** Appends one batch to every partition, and moves every offset forward. */
  void advance() throws ExecutionException, InterruptedException {
    produce(1);
    commitAhead(BATCH_RECORDS);
  }

  Expected expected(int group, int partition) {
    List<Long> log = logs.get(new TopicPartition(topic(group), partition));
    List<Long> unread = log.subList(committed[group][partition], log.size());
    long newest = unread.stream().mapToLong(Long::longValue).max().orElseThrow();
    return new Expected(unread.size(), unread.get(0), newest - unread.get(0));
  }

  long offsetLag(int group) {
    return IntStream.range(0, PARTITIONS).mapToLong(p -> expected(group, p).offsets()).sum();
  }

  long oldestNextTimestampMs(int group) {
    return IntStream.range(0, PARTITIONS)
        .mapToLong(partition -> expected(group, partition).nextTimestampMs())
        .min()
        .orElseThrow();
  }

  private void produce(int batches) {
    byte[] value = new byte[VALUE_BYTES];
    for (int batch = 0; batch < batches; batch++, endOffset += BATCH_RECORDS) {
      for (TopicPartition partition : logs.keySet()) {
        for (int i = 0; i < BATCH_RECORDS; i++) {
          long timestampMs = firstMs + TICK_MS * (endOffset + i + random.nextInt(JITTER_TICKS));
          var unused =
              producer.send(
                  new ProducerRecord<>(
                      partition.topic(), partition.partition(), timestampMs, null, value));
        }
      }
      producer.flush();
    }
    consumeAll();
  }

  private void consumeAll() {
    long deadline = System.nanoTime() + Duration.ofMinutes(2).toNanos();
    while (logs.values().stream().anyMatch(log -> log.size() < endOffset)) {
      if (System.nanoTime() > deadline) {
        throw new IllegalStateException("some produced records cannot be consumed");
      }
      var records = consumer.poll(Duration.ofMillis(100));
      for (TopicPartition partition : records.partitions()) {
        records.records(partition).forEach(record -> logs.get(partition).add(record.timestamp()));
      }
    }
  }

  private void commitAhead(int maxStep) throws ExecutionException, InterruptedException {
    List<Future<Void>> commits = new ArrayList<>();
    for (int group = 0; group < groups(); group++) {
      Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
      for (int partition = 0; partition < PARTITIONS; partition++) {
        committed[group][partition] += 1 + random.nextInt(maxStep);
        offsets.put(
            new TopicPartition(topic(group), partition),
            new OffsetAndMetadata(committed[group][partition]));
      }
      commits.add(admin.alterConsumerGroupOffsets(group(group), offsets).all());
    }
    for (Future<Void> commit : commits) {
      commit.get();
    }
  }

  @Override
  public void close() {
    producer.close();
    consumer.close();
  }
}
