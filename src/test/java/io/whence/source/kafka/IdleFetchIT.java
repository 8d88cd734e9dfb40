package io.whence.source.kafka;

import static org.awaitility.Awaitility.await;

import io.whence.log.LogWatch;
import io.whence.lookup.PartitionReads;
import io.whence.model.TopicPartition;
import io.whence.source.kafka.index.IndexLimits;
import io.whence.source.kafka.replica.StartPoint;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaProducers;
import io.whence.testkit.KafkaTopics;
import io.whence.testkit.SharedBroker;
import io.whence.testkit.Tags;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a source on a real broker becomes idle, and that queries and watches end that. */
@Tag(Tags.SLOW)
class IdleFetchIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Duration IDLE_INTERVAL = Duration.ofMillis(300);
  private static final TopicPartition PARTITION = new TopicPartition("t", 0);

  @TempDir private Path directory;

  private static final class FetchCounter implements KafkaEvents {
    final AtomicInteger fetches = new AtomicInteger();

    @Override
    public void fetchSent(String fetcher, int broker) {
      fetches.incrementAndGet();
    }
  }

  @Test
  void sourceWithoutDemand_fetchesRarelyUntilAQueryOrWatchArrives() throws Exception {
    FetchCounter queriedFetches = new FetchCounter();
    FetchCounter watchedFetches = new FetchCounter();
    try (KafkaBroker broker = SharedBroker.borrow();
        Admin admin = broker.admin();
        KafkaProducer<String, String> producer =
            KafkaProducers.create(
                Map.of("bootstrap.servers", broker.bootstrapServers()),
                new StringSerializer(),
                new StringSerializer())) {
      KafkaTopics.create(admin, "t", 1);
      try (KafkaSourceRig queried = open("queried", broker, queriedFetches);
          KafkaSourceRig watched = open("watched", broker, watchedFetches)) {
        await()
            .pollDelay(FetchDemand.QUERY_DEMAND)
            .atMost(LIMIT)
            .until(() -> isIdle(queriedFetches, producer) && isIdle(watchedFetches, producer));

        new PartitionReads(queried.source()).topic("t");
        await().atMost(LIMIT).until(() -> !isIdle(queriedFetches, producer));
        try (LogWatch unused = watched.source().watch(PARTITION, Long.MAX_VALUE, () -> {})) {
          await().atMost(LIMIT).until(() -> !isIdle(watchedFetches, producer));
        }
      }
    }
  }

  private KafkaSourceRig open(String name, KafkaBroker broker, KafkaEvents events)
      throws IOException {
    return KafkaSourceRig.open(
        directory.resolve(name),
        Map.of("bootstrap.servers", broker.bootstrapServers()),
        new StartPoint.Earliest(),
        "t",
        LIMIT,
        IndexLimits.DEFAULT,
        events);
  }

  /** Produces records one by one, and returns whether the fetches kept to the idle interval. */
  private static boolean isIdle(FetchCounter counter, KafkaProducer<String, String> producer)
      throws Exception {
    long startNanos = System.nanoTime();
    int before = counter.fetches.get();
    for (int i = 0; i < 100; i++) {
      producer.send(new ProducerRecord<>("t", "v")).get();
    }
    return counter.fetches.get() - before
        <= 2 + Duration.ofNanos(System.nanoTime() - startNanos).dividedBy(IDLE_INTERVAL);
  }
}
