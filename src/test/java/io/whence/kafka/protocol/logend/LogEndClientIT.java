package io.whence.kafka.protocol.logend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whence.kafka.TopicIds;
import io.whence.kafka.client.ClientFactory;
import io.whence.model.TopicId;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaProducers;
import io.whence.testkit.KafkaTopics;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

class LogEndClientIT {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final long DECLINED = -1;

  private LogEndClient client;
  private TopicId id;

  @Test
  void listLogEnds_returnsEndOffsetsUnlessMetadataIsStaleOrBrokerIsPaused() throws Exception {
    try (KafkaBroker broker = KafkaBroker.start(Map.of());
        Admin admin = broker.admin()) {
      KafkaTopics.create(admin, "ends", 2);
      id = TopicIds.of(admin.describeTopics(List.of("ends")).allTopicNames().get().get("ends"));
      Map<String, Object> settings = Map.of("bootstrap.servers", broker.bootstrapServers());
      try (var opened = new LogEndClient(new ClientFactory(settings), LIMIT, Thread::new);
          var producer =
              KafkaProducers.create(settings, new StringSerializer(), new StringSerializer())) {
        client = opened;
        await()
            .atMost(LIMIT)
            .until(() -> listEnds(id, 0, 1, 1, 2).equals(List.of(0L, 0L, DECLINED)));
        assertThat(listEnds(id, 1, 0)).as("a newer leader is known").containsExactly(DECLINED);
        assertThat(listEnds(new TopicId(new UUID(1, 2)), 0, 0)).containsExactly(DECLINED);
        assertEndsIncludeAcknowledgedRecords(producer);
        // Each entry gets the end of its own partition, in any order.
        await()
            .atMost(LIMIT)
            .until(
                () ->
                    List.of(listEnds(id, 0, 0), listEnds(id, 0, 1), listEnds(id, 0, 1, 0))
                        .equals(List.of(List.of(200L), List.of(0L), List.of(0L, 200L))));
        broker.pause();
        assertThat(listEnds(id, 0, 0)).containsExactly(DECLINED);
        broker.resume();
        await().atMost(LIMIT).until(() -> listEnds(id, 0, 1).equals(List.of(0L)));
      }
      assertThat(listEnds(id, 0, 0)).as("closed").containsExactly(DECLINED);
    }
  }

  /**
   * Checks that a log end includes every record acknowledged before the call. Concurrent callers
   * keep a request in flight, and a later call must not reuse its response.
   */
  private void assertEndsIncludeAcknowledgedRecords(KafkaProducer<String, String> producer)
      throws Exception {
    AtomicInteger served = new AtomicInteger();
    Callable<Boolean> produceAndCheck =
        () -> {
          long offset = producer.send(new ProducerRecord<>("ends", 0, null, "x")).get().offset();
          long end = listEnds(id, 0, 0).get(0);
          if (end != DECLINED) {
            served.incrementAndGet();
          }
          return end == DECLINED || end > offset;
        };
    ExecutorService threads = Executors.newFixedThreadPool(4);
    try {
      for (var result : threads.invokeAll(Collections.nCopies(200, produceAndCheck))) {
        assertThat(result.get()).isTrue();
      }
    } finally {
      threads.shutdownNow();
    }
    assertThat(served).hasPositiveValue();
  }

  private List<Long> listEnds(TopicId topicId, int knownEpoch, int... partitions) throws Exception {
    LogEndBatch batch =
        new LogEndBatch(
            "ends",
            topicId,
            partitions.length,
            (declined, entries) ->
                IntStream.of(entries)
                    .forEach(entry -> declined.fail(entry, new TimeoutException())));
    for (int partition : partitions) {
      batch.add(partition, knownEpoch);
    }
    client.submit(List.of(batch));
    batch.done().get(LIMIT.toSeconds() / 2, TimeUnit.SECONDS);
    return IntStream.range(0, batch.size())
        .mapToObj(entry -> batch.hasResult(entry) ? batch.offset(entry) : DECLINED)
        .toList();
  }
}
