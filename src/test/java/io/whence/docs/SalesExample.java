package io.whence.docs;

import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaProducers;
import io.whence.testkit.KafkaTopics;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * The event-time guide's topic and group. Closing deletes the group, so that it does not appear in
 * the output of other guides.
 */
final class SalesExample implements AutoCloseable {
  private static final String TOPIC = "sales";
  private static final int SALES = 120;

  private final Admin admin;

  /** Writes one sale a minute from 01:30. Every fourth one comes from a shop that is a day late. */
  SalesExample(KafkaBroker broker) throws ExecutionException, InterruptedException {
    admin = broker.admin();
    KafkaTopics.create(
        admin,
        new NewTopic(TOPIC, 1, (short) 1)
            .configs(Map.of("message.timestamp.type", "LogAppendTime")));
    Map<String, Object> settings = Map.of("bootstrap.servers", broker.bootstrapServers());
    try (var producer =
        KafkaProducers.create(settings, new StringSerializer(), new StringSerializer())) {
      for (int i = 0; i < SALES; i++) {
        Instant sold =
            Instant.parse("2024-03-09T01:30:00Z")
                .plus(Duration.ofMinutes(i))
                .minus(Duration.ofDays(i % 4 == 3 ? 1 : 0));
        producer.send(new ProducerRecord<>(TOPIC, "{\"sold_at\":\"" + sold + "\"}"));
      }
    }
    admin
        .alterConsumerGroupOffsets(
            group(), Map.of(new TopicPartition(TOPIC, 0), new OffsetAndMetadata(SALES)))
        .all()
        .get();
  }

  String group() {
    return "ledger";
  }

  @Override
  public void close() {
    try (admin) {
      admin
          .deleteConsumerGroups(List.of(group()))
          .all()
          .toCompletionStage()
          .toCompletableFuture()
          .join();
    }
  }
}
