package io.whence.kafka.protocol.fetch;

import static io.whence.kafka.protocol.fetch.TestTopics.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.whence.kafka.KafkaFault;
import io.whence.model.ErrorReason;
import io.whence.model.TopicId;
import io.whence.record.RecordBatch;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.SharedBroker;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests fetching from a real broker. These tests must pass before kafka-clients is upgraded. */
class ReplicaFetcherIT {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");

  private static KafkaBroker broker;
  private static TestTopics topics;

  @BeforeAll
  static void start() {
    broker = SharedBroker.borrow();
    topics = TestTopics.of(broker.bootstrapServers());
  }

  @AfterAll
  static void stop() {
    topics.close();
    broker.close();
  }

  @Test
  void allCodecsAcrossSegments_fetchedBytesMatchBrokerLog() {
    TopicId id = topics.create("codecs", 5, Map.of("segment.bytes", "1048576"));
    for (int i = 0; i < CODECS.size(); i++) {
      topics.produce("codecs", i, 20_000, 100, Map.of("compression.type", CODECS.get(i)));
    }

    try (TestFetcher fetcher = TestFetcher.start(broker.bootstrapServers())) {
      List<RecordingFeed> feeds = fetcher.followAll("codecs", 5, id);

      for (RecordingFeed feed : feeds) {
        await().atMost(LIMIT).until(() -> feed.nextOffset() == 20_000);
        int partition = feed.partition().partition();
        assertThat(feed.bytes()).isEqualTo(TestTopics.bytes(broker.logDir(), "codecs", partition));
        assertThat(feed.bounds().highWatermark()).isEqualTo(20_000);
        assertThat(feed.bounds().lastStableOffset()).isEqualTo(20_000);
        assertThat(feed.bounds().logStartOffset()).isZero();
        assertThat(feed.bounds().leaderEpoch()).isZero();
        assertThat(feed.faults()).isEmpty();
      }
    }
  }

  @Test
  void transactionalTopic_deliversMarkersAndLastStableOffsetStopsAtOpenTransaction() {
    TopicId id = topics.create("tx", 1, Map.of());
    try (var producer = topics.producer(Map.of("transactional.id", "fetcher-it"));
        TestFetcher fetcher = TestFetcher.start(broker.bootstrapServers())) {
      RecordingFeed feed = fetcher.follow("tx", 0, id);
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(record("tx", 0, 0, 10));
      producer.commitTransaction();
      producer.beginTransaction();
      producer.send(record("tx", 0, 1, 10));
      producer.flush();
      producer.abortTransaction();
      producer.beginTransaction();
      producer.send(record("tx", 0, 2, 10));
      producer.flush();

      await().atMost(LIMIT).until(() -> feed.nextOffset() == 5);
      assertThat(controlBatchFlags(feed.bytes())).containsExactly(false, true, false, true, false);
      await().atMost(LIMIT).until(() -> feed.bounds().highWatermark() == 5);
      assertThat(feed.bounds().lastStableOffset()).isLessThan(5);
      producer.commitTransaction();
      await().atMost(LIMIT).until(() -> feed.nextOffset() == 6);
      assertThat(feed.bytes()).isEqualTo(TestTopics.bytes(broker.logDir(), "tx", 0));
    }
  }

  private static List<Boolean> controlBatchFlags(byte[] bytes) {
    List<Boolean> controlBatchFlags = new ArrayList<>();
    RecordBatch batch = new RecordBatch();
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    for (int batchStart = 0; batchStart < bytes.length; batchStart += (int) batch.sizeInBytes()) {
      controlBatchFlags.add(batch.wrap(buffer, batchStart).isControl());
    }
    return controlBatchFlags;
  }

  @Test
  void idlePartition_eachFetchReportsLogOffsetsAsUnchanged() {
    TopicId id = topics.create("idle", 2, Map.of());
    topics.produce("idle", 0, 10);
    try (TestFetcher fetcher = TestFetcher.start(broker.bootstrapServers())) {
      List<RecordingFeed> feeds = fetcher.followAll("idle", 2, id);
      await().atMost(LIMIT).until(() -> feeds.get(0).unchangedCount() > 1);
      await().atMost(LIMIT).until(() -> feeds.get(1).unchangedCount() > 1);
      assertThat(feeds.get(0).bounds().highWatermark()).isEqualTo(10);
      assertThat(feeds.get(1).bounds().highWatermark()).isZero();
      long first = feeds.get(1).bounds().asOfNanos();
      await().atMost(LIMIT).until(() -> feeds.get(1).bounds().asOfNanos() - first > 0);
    }
  }

  @Test
  void newRecordDuringLongPoll_isDeliveredBeforeMaxWait() {
    TopicId id = topics.create("long-poll", 1, Map.of());
    topics.produce("long-poll", 0, 10);
    try (TestFetcher fetcher = TestFetcher.start(broker.bootstrapServers(), TestFetcher.LONG_POLL);
        var producer = topics.producer(Map.of())) {
      RecordingFeed feed = fetcher.follow("long-poll", 0, id);
      await().atMost(LIMIT).until(() -> feed.nextOffset() == 10);

      for (int i = 0; i < 11; i++) {
        producer.send(record("long-poll", 0, i, 10));
        producer.flush();
        long next = 11 + i;
        await()
            .atMost(LIMIT)
            .pollInterval(Duration.ofMillis(1))
            .until(() -> feed.nextOffset() == next);
      }
    }
  }

  @Test
  void deleteRecords_advancesLogStartOffsetAndFetchBelowItReportsOutOfRange() {
    TopicId id = topics.create("trim", 1, Map.of());
    topics.produce("trim", 0, 10, 10, Map.of("batch.size", "0"));
    try (TestFetcher fetcher = TestFetcher.start(broker.bootstrapServers())) {
      RecordingFeed feed = fetcher.follow("trim", 0, id);
      await().atMost(LIMIT).until(() -> feed.nextOffset() == 10);
      topics.deleteRecords("trim", 4);
      await().atMost(LIMIT).until(() -> feed.bounds().logStartOffset() == 4);

      RecordingFeed replacementFeed = new RecordingFeed("trim", 0, id);
      fetcher.replicas.unfollow(feed).toCompletableFuture().join();
      int calls = feed.callCount();
      fetcher.replicas.follow(replacementFeed);
      await().atMost(LIMIT).until(() -> replacementFeed.events().contains("outOfRange"));
      int fetches = fetcher.events.fetches.get();
      await()
          .atMost(LIMIT)
          .until(() -> replacementFeed.events().stream().filter("outOfRange"::equals).count() > 3);
      assertThat(fetcher.events.fetches.get() - fetches).isLessThan(10);
      replacementFeed.moveTo(new FetchPosition(4, -1));
      fetcher.replicas.reposition(replacementFeed);
      await().atMost(LIMIT).until(() -> replacementFeed.nextOffset() == 10);
      assertThat(feed.callCount()).isEqualTo(calls);
    }
  }

  @Test
  void fetchOffsetBeyondLogEnd_reportsOutOfRange() {
    TopicId id = topics.create("beyond", 1, Map.of());
    topics.produce("beyond", 0, 3);
    try (TestFetcher fetcher = TestFetcher.start(broker.bootstrapServers())) {
      RecordingFeed feed = new RecordingFeed("beyond", 0, id, new FetchPosition(50, -1));
      fetcher.replicas.follow(feed);
      await().atMost(LIMIT).until(() -> feed.events().contains("outOfRange"));
      assertThat(feed.nextOffset()).isEqualTo(50);
    }
  }

  @Test
  void topicRecreated_fetchWithOldTopicIdGetsNoNewRecordsAndBacksOff() {
    TopicId id = topics.create("recreated", 1, Map.of());
    topics.produce("recreated", 0, 5);
    try (TestFetcher fetcher = TestFetcher.start(broker.bootstrapServers())) {
      RecordingFeed feed = fetcher.follow("recreated", 0, id);
      RecordingFeed otherFeed = fetcher.follow("other", 0, topics.create("other", 1, Map.of()));
      await().atMost(LIMIT).until(() -> feed.nextOffset() == 5);
      topics.delete("recreated");
      await().atMost(LIMIT).until(() -> reasons(feed).contains(ErrorReason.LEADER_UNAVAILABLE));
      TopicId recreatedId = topics.create("recreated", 1, Map.of());
      topics.produce("recreated", 0, 20);
      await().atMost(LIMIT).until(() -> reasons(feed).contains(ErrorReason.STALE_TOPIC));

      topics.produce("other", 0, 7);
      await().atMost(LIMIT).until(() -> otherFeed.nextOffset() == 7);
      long start = System.nanoTime();
      int before = fetcher.events.requests();
      await().during(Duration.ofSeconds(2)).atMost(LIMIT).until(() -> feed.nextOffset() == 5);
      int requests = fetcher.events.requests() - before;
      long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start);
      // One long poll takes half a second.
      assertThat((long) requests).isLessThan(10 + 4 * seconds);

      fetcher.replicas.unfollow(feed).toCompletableFuture().join();
      RecordingFeed recreatedFeed = fetcher.follow("recreated", 0, recreatedId);
      await().atMost(LIMIT).until(() -> recreatedFeed.nextOffset() == 20);
    }
  }

  private static List<ErrorReason> reasons(RecordingFeed feed) {
    return feed.faults().stream().map(KafkaFault::reason).toList();
  }

  @Test
  void blockedRecordCallback_pausesFetchingWithoutLosingRecords() throws InterruptedException {
    TopicId id = topics.create("slow", 1, Map.of());
    topics.produce("slow", 0, 30_000, 100, Map.of());
    FetchLimits small = limits(256 << 10, 64 << 10);
    CountDownLatch release = new CountDownLatch(1);
    try (TestFetcher fetcher =
        TestFetcher.start(Map.of("bootstrap.servers", broker.bootstrapServers()), small)) {
      RecordingFeed feed = new RecordingFeed("slow", 0, id);
      feed.onRecords(f -> awaitUninterrupted(release));
      fetcher.replicas.follow(feed);
      await().atMost(LIMIT).until(() -> feed.fetchCount() == 1);
      await()
          .during(Duration.ofSeconds(1))
          .atMost(LIMIT)
          .until(() -> fetcher.events.fetches.get() <= 2);
      release.countDown();
      await().atMost(LIMIT).until(() -> feed.nextOffset() == 30_000);
      assertThat(feed.bytes()).isEqualTo(TestTopics.bytes(broker.logDir(), "slow", 0));
    }
  }

  private static FetchLimits limits(int maxBytes, int partitionMaxBytes) {
    FetchLimits baseLimits = TestFetcher.QUICK;
    return new FetchLimits(
        maxBytes,
        partitionMaxBytes,
        baseLimits.maxWait(),
        baseLimits.pause(),
        baseLimits.timeout(),
        baseLimits.backoff());
  }

  private static void awaitUninterrupted(CountDownLatch latch) {
    try {
      latch.await(60, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Test
  void recordCallbackThrows_recordsAreRedeliveredAndOtherPartitionsContinue() {
    TopicId id = topics.create("throwing", 2, Map.of());
    topics.produce("throwing", 0, 100);
    topics.produce("throwing", 1, 100);
    try (TestFetcher fetcher = TestFetcher.start(broker.bootstrapServers())) {
      RecordingFeed feed = new RecordingFeed("throwing", 0, id);
      feed.onRecords(
          f -> {
            if (f.fetchCount() < 4) {
              throw new IllegalStateException("disk full");
            }
          });
      fetcher.replicas.follow(feed);
      RecordingFeed otherFeed = fetcher.follow("throwing", 1, id);

      await().atMost(LIMIT).until(() -> feed.nextOffset() == 100 && otherFeed.nextOffset() == 100);
      assertThat(feed.bytes()).isEqualTo(TestTopics.bytes(broker.logDir(), "throwing", 0));
      assertThat(fetcher.events.feedFailures).hasSize(3);
    }
  }

  @Test
  void smallFetchLimit_deliversOversizeBatchesAndStarvesNoPartition() {
    TopicId id = topics.create("sizes", 4, Map.of("max.message.bytes", "4000000"));
    for (int i = 0; i < 4; i++) {
      topics.produce("sizes", i, 3, 900_000, Map.of("max.request.size", "4000000"));
      topics.produce("sizes", i, 5_000);
    }
    try (TestFetcher fetcher =
        TestFetcher.start(
            Map.of("bootstrap.servers", broker.bootstrapServers()), limits(128 << 10, 32 << 10))) {
      List<RecordingFeed> feeds = fetcher.followAll("sizes", 4, id);
      for (RecordingFeed feed : feeds) {
        await().atMost(LIMIT).until(() -> feed.nextOffset() == 5_003);
        int partition = feed.partition().partition();
        assertThat(feed.bytes()).isEqualTo(TestTopics.bytes(broker.logDir(), "sizes", partition));
        assertThat(feed.faults()).isEmpty();
      }
    }
  }

  @Test
  void nonexistentPartition_reportsUnknownPartition() {
    TopicId id = topics.create("two", 2, Map.of());
    try (TestFetcher fetcher = TestFetcher.start(broker.bootstrapServers())) {
      RecordingFeed feed = fetcher.follow("two", 2, id);
      await().atMost(LIMIT).until(() -> reasons(feed).contains(ErrorReason.UNKNOWN_PARTITION));
    }
  }

  @Test
  void clientRestartWhileHandlingResponse_losesNoRecords() {
    TopicId id = topics.create("broken", 1, Map.of());
    topics.produce("broken", 0, 10);
    try (TestFetcher fetcher = TestFetcher.start(broker.bootstrapServers())) {
      fetcher.events.failing.set(1);
      RecordingFeed feed = fetcher.follow("broken", 0, id);
      await().atMost(LIMIT).until(() -> fetcher.events.fetcherFailures.size() == 1);
      topics.produce("broken", 0, 10);
      await().atMost(LIMIT).until(() -> feed.nextOffset() == 20);

      assertThat(feed.bytes()).isEqualTo(TestTopics.bytes(broker.logDir(), "broken", 0));
      assertThat(feed.events())
          .as("the position is read again")
          .containsExactly("position", "position");
      assertThat(fetcher.events.feedFailures).isEmpty();
    }
  }

  @Test
  void closeDuringFetch_terminatesThreadsWithoutWaitingForTheResponse() {
    TopicId id = topics.create("close", 1, Map.of());
    topics.produce("close", 0, 1);
    TestFetcher fetcher = TestFetcher.start(broker.bootstrapServers(), TestFetcher.LONG_POLL);
    RecordingFeed feed = fetcher.follow("close", 0, id);
    await().atMost(LIMIT).until(() -> feed.nextOffset() == 1 && fetcher.events.fetches.get() > 1);

    assertTimeoutPreemptively(LIMIT, fetcher::close);

    assertThat(fetcher.threads).hasSize(2);
    await().atMost(LIMIT).until(() -> fetcher.threads.stream().noneMatch(Thread::isAlive));
    int calls = feed.callCount();
    topics.produce("close", 0, 1);
    await().during(Duration.ofMillis(300)).until(() -> feed.callCount() == calls);
    assertThat(fetcher.replicas.unfollow(feed)).isCompleted();
  }
}
