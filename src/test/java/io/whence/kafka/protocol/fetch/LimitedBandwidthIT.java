package io.whence.kafka.protocol.fetch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whence.kafka.Bandwidth;
import io.whence.kafka.KafkaFault;
import io.whence.model.TopicId;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.SlowLink;
import io.whence.testkit.Tags;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests fetching from a real broker under client quotas and over a slow network link. */
@Tag(Tags.ENDURANCE)
class LimitedBandwidthIT {
  private static final Duration LIMIT = Duration.ofSeconds(90);

  private static SlowLink link;
  private static KafkaBroker broker;
  private static TestTopics topics;

  @BeforeAll
  static void start() throws IOException {
    link = new SlowLink();
    broker =
        KafkaBroker.start(Map.of("advertised.listeners", "PLAINTEXT://127.0.0.1:" + link.port()));
    link.forwardTo(Utils.getPort(broker.bootstrapServers()));
    topics = TestTopics.of(broker.bootstrapServers());
  }

  @AfterAll
  static void stop() throws IOException {
    topics.close();
    broker.close();
    link.close();
  }

  @ParameterizedTest
  @CsvSource({"consumer_byte_rate, 10000", "request_percentage, 0.00001"})
  void throttledFetchResponses_doNotReportStaleHighWatermarkAsCurrent(String quota, double value)
      throws Exception {
    TopicId id = topics.create(quota, 2, Map.of());
    topics.produce(quota, 0, 10);
    Map<String, Object> client =
        Map.of("bootstrap.servers", broker.bootstrapServers(), "client.id", quota);
    try (TestFetcher fetcher = TestFetcher.start(client, FetchLimits.DEFAULT)) {
      RecordingFeed busy = fetcher.follow(quota, 0, id);
      RecordingFeed idle = fetcher.follow(quota, 1, id);
      busy.limit(new Bandwidth(64 << 20, System::nanoTime));
      await().atMost(LIMIT).until(() -> busy.nextOffset() == 10 && idle.unchangedCount() > 0);

      setQuota(quota + "-test", quota, value);
      // The batch exceeds what the byte quota allows in the broker's 11-second window.
      topics.produce(quota, 0, 1, 120_000, Map.of());
      long producedNanos = System.nanoTime();
      int before = fetcher.events.throttled.get();
      await().atMost(LIMIT).until(() -> fetcher.events.throttled.get() >= before + 3);
      assertThat(busy.bandwidth().bytesPerSecond()).isLessThan(64 << 20);

      FetchedBounds seen = busy.bounds();
      assertThat(seen.highWatermark() == 11 || seen.asOfNanos() - producedNanos < 0)
          .as("end %d was confirmed after the log grew to 11", seen.highWatermark())
          .isTrue();

      setQuota(quota + "-test", quota, 1e9);
      await().atMost(LIMIT).until(() -> busy.nextOffset() == 11);
      long resumedNanos = System.nanoTime();
      await().atMost(LIMIT).until(() -> idle.bounds().asOfNanos() - resumedNanos > 0);
    }
  }

  private static void setQuota(String clientId, String quota, double value) throws Exception {
    var entity = new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, clientId));
    var change =
        new ClientQuotaAlteration(entity, List.of(new ClientQuotaAlteration.Op(quota, value)));
    topics.admin().alterClientQuotas(List.of(change)).all().get();
    await()
        .atMost(LIMIT)
        .until(
            () -> topics.admin().describeClientQuotas(ClientQuotaFilter.all()).entities().get(),
            quotas -> Map.of(quota, value).equals(quotas.get(entity)));
  }

  @ParameterizedTest
  @CsvSource({"backlog, 12, 30, 10000, 1000000", "large-batch, 1, 1, 900000, 300000"})
  void slowNetwork_reportsFetchTimeoutsButEventuallyFetchesAllRecords(
      String topic, int partitions, int records, int recordBytes, int bytesPerSecond) {
    TopicId id = topics.create(topic, partitions, Map.of());
    for (int partition = 0; partition < partitions; partition++) {
      topics.produce(topic, partition, records, recordBytes, Map.of());
    }
    link.limit(bytesPerSecond);
    FetchLimits limits =
        new FetchLimits(
            8 << 20,
            1 << 20,
            Duration.ofMillis(500),
            Duration.ZERO,
            Duration.ofMillis(1200),
            FetchBackoff.DEFAULT);
    try (TestFetcher fetcher = TestFetcher.start(broker.bootstrapServers(), limits)) {
      List<RecordingFeed> feeds = fetcher.followAll(topic, partitions, id);

      await().atMost(LIMIT).until(() -> feeds.stream().allMatch(f -> f.nextOffset() == records));

      assertThat(feeds)
          .flatMap(RecordingFeed::faults)
          .map(KafkaFault::message)
          .anyMatch(message -> message.contains("fetch timeout 1700 ms"))
          .noneMatch(message -> message.contains("has no leader"));
    } finally {
      link.limit(Long.MAX_VALUE);
    }
  }
}
