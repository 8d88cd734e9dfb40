package io.whence.source.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.whence.log.LogSnapshot;
import io.whence.log.LogWatch;
import io.whence.log.index.BlockIndexCache;
import io.whence.log.index.LogMemory;
import io.whence.log.index.TimelineBudget;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.LogBounds;
import io.whence.model.Origin;
import io.whence.model.TimeBuckets;
import io.whence.model.TopicPartition;
import io.whence.remote.ScanLimits;
import io.whence.remote.ViewOracle;
import io.whence.resolve.Histogram;
import io.whence.source.BrokerWait;
import io.whence.source.ExpectedDownload;
import io.whence.source.IndexProgress;
import io.whence.source.OnDemandIndex;
import io.whence.source.ReadRange;
import io.whence.source.SourceHealth;
import io.whence.source.kafka.index.IndexLimits;
import io.whence.source.kafka.replica.StartPoint;
import io.whence.testkit.BrokerComparison;
import io.whence.testkit.BrokerWaits;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaProducers;
import io.whence.testkit.KafkaTopics;
import io.whence.testkit.Seeds;
import io.whence.testkit.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests on-demand indexing, backfill, retention and download accounting against a real broker. */
@Tag(Tags.SLOW)
class IndexCoverageIT {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final long HOUR_MS = 3_600_000;
  private static final int RECORDS = 300;
  private static final int VALUE_BYTES = 1_000;
  private static KafkaBroker broker;
  private static Admin admin;
  private static KafkaProducer<byte[], byte[]> producer;

  @TempDir private Path temporary;
  private final String topic = "t" + UUID.randomUUID();
  private final TopicPartition partition = new TopicPartition(topic, 0);
  private final long nowMs = System.currentTimeMillis();
  private final AtomicLong fetchedBytes = new AtomicLong();
  private final AtomicLong rereadBytes = new AtomicLong();
  private final AtomicInteger refreshes = new AtomicInteger();
  private final AtomicReference<ExpectedDownload> forecast = new AtomicReference<>();
  private final List<RuntimeException> failures = new CopyOnWriteArrayList<>();
  private KafkaSourceRig rig;
  private KafkaSource source;

  private final class Events implements KafkaEvents {
    @Override
    public void fetchCompleted(String fetcher, int node, long records, long bytes, long nanos) {
      fetchedBytes.addAndGet(bytes);
    }

    @Override
    public void fetchedForCompactionCheck(String name, long bytes) {
      rereadBytes.addAndGet(bytes);
    }

    @Override
    public void topicRefreshFinished(String name, boolean complete) {
      refreshes.incrementAndGet();
    }

    @Override
    public void downloadEstimated(String name, ExpectedDownload download, IndexForecast index) {
      forecast.set(download);
    }

    @Override
    public void taskFailed(String name, RuntimeException failure) {
      failures.add(failure);
    }
  }

  @BeforeAll
  static void startBroker() {
    broker = KafkaBroker.start(Map.of("log.retention.ms", "-1", "log.roll.hours", "1000"));
    admin = broker.admin();
    producer =
        KafkaProducers.create(
            Map.of("bootstrap.servers", broker.bootstrapServers(), "linger.ms", 0),
            new ByteArraySerializer(),
            new ByteArraySerializer());
  }

  @AfterAll
  static void stopBroker() {
    producer.close();
    admin.close();
    broker.close();
  }

  @AfterEach
  void closeSource() throws IOException {
    if (rig != null) {
      rig.close();
    }
    assertThat(failures).isEmpty();
  }

  /** Writes one record per hour to partition 0, and none to partition 1. */
  private void create(String policy) {
    KafkaTopics.create(
        admin, new NewTopic(topic, 2, (short) 1).configs(Map.of("cleanup.policy", policy)));
    IntStream.range(0, RECORDS).forEach(offset -> send(0, timeOf(offset), VALUE_BYTES));
    producer.flush();
  }

  private void send(int number, long timestampMs, int bytes) {
    producer.send(new ProducerRecord<>(topic, number, timestampMs, new byte[1], new byte[bytes]));
  }

  private long timeOf(int offset) {
    return nowMs - (RECORDS - offset) * HOUR_MS + HOUR_MS / 2;
  }

  private Path directory() {
    return temporary.resolve("replicas");
  }

  private void restart(StartPoint start, IndexLimits limits) throws IOException {
    restart(start, limits, 20_000);
  }

  private void restart(StartPoint start, IndexLimits limits, int fetchBytes) throws IOException {
    closeSource();
    fetchedBytes.set(0);
    Map<String, Object> client =
        Map.of(
            "bootstrap.servers",
            broker.bootstrapServers(),
            "max.partition.fetch.bytes",
            fetchBytes);
    rig =
        KafkaSourceRig.open(
            directory(), client, start, topic, Duration.ofMillis(250), limits, new Events());
    source = rig.source();
    await().atMost(LIMIT).ignoreExceptions().until(() -> source.topics().size() == 1);
  }

  /** A bandwidth limit so low that no download gets past its first batch. */
  private static IndexLimits minimalBandwidth() {
    return new IndexLimits(Optional.empty(), Optional.of(1L));
  }

  private static IndexLimits retention(Duration age) {
    return new IndexLimits(Optional.of(age), Optional.empty());
  }

  private void appendAndAwait(long timestampMs) {
    long end = source.snapshot(partition).highWatermark();
    send(0, timestampMs, 1);
    await().atMost(LIMIT).until(() -> source.snapshot(partition).highWatermark() > end);
  }

  private IndexProgress progress() {
    return source.indexing().indexProgress(partition).orElseThrow();
  }

  private void awaitIndexFrom(long offset) {
    await()
        .atMost(LIMIT)
        .ignoreExceptions()
        .untilAsserted(
            () -> {
              assertThat(source.snapshot(partition).firstOffset()).isEqualTo(offset);
              assertThat(progress().state()).isEqualTo(IndexProgress.State.FOLLOWING);
            });
    assertThat(source.snapshot(partition).logStartOffset()).isZero();
  }

  private void assertUnindexed() {
    assertThat(source.isReady()).isTrue();
    assertThat(source.health().state()).isEqualTo(SourceHealth.State.READY);
    assertThat(source.logs(topic).count()).isEqualTo(2);
    assertThatThrownBy(() -> source.snapshot(partition)).hasMessageContaining("is not indexed");
    assertThat(
            source
                .replication()
                .catchUp(List.of(partition), BrokerWaits.inline(Cancellation.NONE))
                .await()
                .indefinitely()
                .get(partition)
                .reason())
        .isEqualTo(ErrorReason.NOT_FOLLOWED);
    assertReadable();
    assertThat(fetchedBytes).hasValue(0);
  }

  private void assertReadable() {
    LogSnapshot log =
        BrokerWait.block(Cancellation.NONE, wait -> source.logsForDescribe(topic, List.of(0), wait))
            .snapshot(0);
    assertThat(log.bounds(IsolationLevel.READ_COMMITTED)).isEqualTo(new LogBounds(0, RECORDS));
    assertThat(
            KafkaSourceRig.read(
                source,
                BrokerWait.block(
                    Cancellation.NONE, wait -> source.snapshotForRead(partition, wait)),
                new ReadRange(partition, 7, 1, 1, IsolationLevel.READ_COMMITTED),
                Cancellation.NONE))
        .extracting(record -> record.stamp().timestampMs())
        .containsExactly(timeOf(7));
  }

  @Test
  void indexingDisabled_ignoresIndexRequestsAndCreatesNoFiles() throws IOException {
    create("delete");
    restart(new StartPoint.Never(), IndexLimits.DEFAULT);
    source.indexing().requestIndex(topic, 0);
    await().atMost(LIMIT).until(() -> refreshes.get() > 2);
    assertUnindexed();
    assertThat(directory()).doesNotExist();
  }

  @Test
  void histogramWithOnDemandIndex_hasExactCountsForBucketsInTheIndexedTimeRange()
      throws IOException {
    create("delete");
    restart(new StartPoint.OnDemand(), IndexLimits.DEFAULT);
    TimeBuckets buckets = new TimeBuckets(timeOf(0), nowMs, 100 * HOUR_MS);
    assertThat(histogram(buckets).unindexedBuckets()).isEqualTo(3);

    source.indexing().requestIndex(topic, timeOf(100));
    awaitIndexFrom(100);
    await().atMost(LIMIT).until(() -> histogram(buckets).unindexedBuckets() == 1);
    assertThat(histogram(buckets).origin()).isEqualTo(Origin.MEMORY);
    send(0, timeOf(150), 1);
    producer.flush();
    assertThat(histogram(buckets).counts()).containsExactly(0, 101, 100);
  }

  private Histogram histogram(TimeBuckets buckets) {
    return ViewOracle.run(
            source,
            List.of(partition),
            IsolationLevel.READ_COMMITTED,
            ScanLimits.DEFAULT,
            view -> view.histogram(buckets))
        .apply(partition);
  }

  @Test
  void onDemandIndex_backfillsToTheQueriedTimeAndResumesAfterARestart() throws IOException {
    create("delete");
    restart(new StartPoint.OnDemand(), minimalBandwidth());
    assertUnindexed();
    assertThat(directory()).isDirectoryNotContaining(Files::isDirectory);
    source.indexing().requestIndex(topic, Long.MAX_VALUE);
    awaitIndexFrom(RECORDS);
    source.indexing().requestIndex(topic, timeOf(200));
    await().atMost(LIMIT).until(() -> progress().remainingMs().isPresent());
    assertThat(progress().fetchedOffsets() + progress().remainingOffsets()).isEqualTo(100);
    send(0, nowMs, 1);
    await("new records bypass the limit")
        .atMost(LIMIT)
        .until(() -> source.snapshot(partition).highWatermark() > RECORDS);
    assertThat(progress().state()).isEqualTo(IndexProgress.State.BACKFILLING);

    restart(new StartPoint.OnDemand(), IndexLimits.DEFAULT);
    awaitIndexFrom(200);
    assertThat(source.snapshot(partition).unreplicatedPrefix().mayContainAtOrAfter(timeOf(200)))
        .isFalse();
  }

  @Test
  void watchOnUnindexedPartition_startsIndexingAndIsNotifiedWhenOlderRecordsAreIndexed()
      throws IOException {
    create("delete");
    restart(new StartPoint.OnDemand(), IndexLimits.DEFAULT);
    AtomicLong firstSeen = new AtomicLong(-1);
    try (LogWatch unused =
        source.watch(
            partition,
            timeOf(250),
            () -> firstSeen.set(source.preloadedLogs().get(0).snapshot().firstOffset()))) {
      await().atMost(LIMIT).until(() -> firstSeen.get() == 250);
    }
  }

  @Test
  void restartWithAnEarlierStart_fetchesOnlyTheMissingRange() throws IOException {
    create("delete");
    restart(new StartPoint.Ago(Duration.ofHours(250)), IndexLimits.DEFAULT);
    awaitIndexFrom(50);
    restart(new StartPoint.Earliest(), IndexLimits.DEFAULT);
    awaitIndexFrom(0);
    assertThat(fetchedBytes.get()).isBetween(50L * VALUE_BYTES, 150L * VALUE_BYTES);
    new SnapshotQueries(Seeds.seed(), Seeds.random())
        .verify(source.snapshot(partition), BrokerComparison.oracle(broker, admin, partition), 50);

    restart(new StartPoint.OnDemand(), IndexLimits.DEFAULT);
    await().atMost(LIMIT).until(source::isReady);
    assertUnindexed();
    source.indexing().requestIndex(topic, 0);
    awaitIndexFrom(0);
    assertThat(fetchedBytes).as("the old replica is reused").hasValue(0);
  }

  @Test
  void segmentsDroppedForMemory_areBackfilledOnlyOnceMemoryIsFree() throws IOException {
    create("delete");
    restart(new StartPoint.Ago(Duration.ofHours(250)), IndexLimits.DEFAULT);
    awaitIndexFrom(50);
    closeSource();
    AtomicBoolean hasMemory = new AtomicBoolean(true);
    TimelineBudget budget =
        new TimelineBudget() {
          @Override
          public boolean tryReserveAtOpen(long memoryBytes) {
            return true;
          }

          @Override
          public boolean allowsBackfill() {
            return hasMemory.get();
          }
        };
    rig =
        KafkaSourceRig.open(
            directory(),
            broker.bootstrapServers(),
            topic,
            new LogMemory(new BlockIndexCache(0), budget));
    source = rig.source();
    awaitIndexFrom(0);

    hasMemory.set(false);
    assertThat(source.preloadedLogs()).filteredOn(log -> log.shrink().test(1)).hasSize(1);
    await()
        .atMost(LIMIT)
        .until(() -> source.warnings().toString().contains("the heap is too small"));
    awaitIndexFrom(50);

    hasMemory.set(true);
    awaitIndexFrom(0);
  }

  @Test
  void indexRetention_dropsOldSegmentsAndLimitsBackfill() throws IOException {
    create("delete");
    restart(
        new StartPoint.Earliest(),
        new IndexLimits(Optional.of(Duration.ofHours(100)), Optional.empty()));
    awaitIndexFrom(200);
    restart(
        new StartPoint.Earliest(),
        new IndexLimits(Optional.of(Duration.ofMinutes(1)), Optional.empty()));
    awaitIndexFrom(200); // The last segment stays until there is a newer record.
    assertThat(source.snapshot(partition).unreplicatedPrefix().mayContainAtOrAfter(nowMs))
        .isFalse();
    assertThat(fetchedBytes).hasValue(0);
    appendAndAwait(nowMs);
    restart(new StartPoint.Earliest(), retention(Duration.ofMinutes(10)));
    awaitIndexFrom(RECORDS);
    assertThat(source.snapshot(partition).segmentCount()).isOne();
    assertThat(fetchedBytes).hasValue(0);
  }

  @Test
  void bandwidthLimitedCatchUp_reportsItsExpectedSizeAndDoesNotStarveOtherPartitions()
      throws IOException {
    create("delete");
    restart(new StartPoint.Earliest(), minimalBandwidth());
    TopicPartition live = new TopicPartition(topic, 1);
    await()
        .atMost(LIMIT)
        .until(() -> forecast.get() != null && source.health().partitions().caughtUp() == 1);
    assertThat(forecast.get().bytes()).isBetween(280L * VALUE_BYTES, 330L * VALUE_BYTES);
    send(1, nowMs, VALUE_BYTES);
    await().atMost(LIMIT).until(() -> source.snapshot(live).highWatermark() == 1);
    assertThat(progress().state()).isEqualTo(IndexProgress.State.CATCHING_UP);
    assertThat(progress().remainingOffsets()).isGreaterThan(250);
    assertReadable();
  }

  @Test
  void compactionCheck_reportsItsDownloadedBytes() throws IOException {
    create("compact");
    restart(new StartPoint.Earliest(), IndexLimits.DEFAULT);
    await().atMost(LIMIT).until(() -> rereadBytes.get() > RECORDS * VALUE_BYTES);
  }

  @Test
  void watchOnIdlePartition_indexesLastRecordsAndIsNotifiedOfNewRecord() throws IOException {
    create("delete");
    IntStream.range(0, 100).forEach(i -> send(0, timeOf(RECORDS - 1), 1));
    producer.flush();
    restart(new StartPoint.OnDemand(), IndexLimits.DEFAULT);
    AtomicLong endSeen = new AtomicLong();
    try (LogWatch unused =
        source.watch(
            partition,
            nowMs,
            () -> endSeen.set(source.preloadedLogs().get(0).snapshot().highWatermark()))) {
      awaitIndexFrom(RECORDS - 1);
      assertThat(source.snapshot(partition).unreplicatedPrefix().mayContainAtOrAfter(nowMs))
          .isFalse();
      send(0, nowMs, 1);
      await().atMost(LIMIT).until(() -> endSeen.get() == RECORDS + 101);
    }
  }

  @Test
  void largeBackfill_indexesNewestOffsetsFirstAndReportsOverallProgress() throws IOException {
    create("delete");
    IntStream.range(RECORDS, 10_000).forEach(offset -> send(0, nowMs + offset, 1));
    producer.flush();
    restart(new StartPoint.OnDemand(), IndexLimits.DEFAULT);
    Map<Long, IndexProgress> chunks = new ConcurrentHashMap<>();
    Runnable listener =
        () ->
            chunks.putIfAbsent(source.preloadedLogs().get(0).snapshot().firstOffset(), progress());
    try (LogWatch unused = source.watch(partition, 0, listener)) {
      awaitIndexFrom(0);
    }
    for (long first : new long[] {5_904, 1_808}) {
      assertThat(chunks.get(first).fetchedOffsets()).isEqualTo(10_000 - first);
      assertThat(chunks.get(first).remainingOffsets()).isEqualTo(first);
    }
    new SnapshotQueries(Seeds.seed(), Seeds.random())
        .verify(source.snapshot(partition), BrokerComparison.oracle(broker, admin, partition), 20);
  }

  @Test
  void backfillAndItsExtension_downloadLittleMoreThanTheirRecords() throws IOException {
    KafkaTopics.create(admin, topic, 1);
    Map<String, Object> fullBatches =
        Map.of("bootstrap.servers", broker.bootstrapServers(), "linger.ms", 30_000);
    try (var bulk =
        KafkaProducers.create(fullBatches, new ByteArraySerializer(), new ByteArraySerializer())) {
      for (int offset = 0; offset < 40_000; offset++) {
        bulk.send(
            new ProducerRecord<>(topic, 0, offset < 100 ? timeOf(0) : nowMs, null, new byte[100]));
      }
    }
    restart(new StartPoint.OnDemand(), IndexLimits.DEFAULT, 1 << 20);
    OnDemandIndex index = source.indexing().onDemandIndex().orElseThrow();
    long estimatedBytes =
        index
            .estimate(topic, 0, Map.of(), BrokerWaits.inline(Cancellation.NONE))
            .await()
            .atMost(LIMIT)
            .orElseThrow()
            .bytes();

    index.start(topic, nowMs);
    awaitIndexFrom(100);
    long firstBytes = fetchedBytes.get();
    index.start(topic, 0);
    awaitIndexFrom(0);

    assertThat(firstBytes).isBetween(estimatedBytes * 95 / 100, estimatedBytes * 115 / 100);
    assertThat(fetchedBytes.get() - firstBytes).as("bytes for 100 offsets").isLessThan(200_000);
    new SnapshotQueries(Seeds.seed(), Seeds.random())
        .verify(source.snapshot(partition), BrokerComparison.oracle(broker, admin, partition), 20);
  }

  @Test
  void backfillReachesBatchesAboveItsFetchSize_completesEveryPartition() throws IOException {
    int partitions = 4;
    KafkaTopics.create(admin, topic, partitions);
    for (int offset = 0; offset < 4_100; offset++) {
      for (int number = 0; number < partitions; number++) {
        send(number, nowMs + offset, offset < 4 ? 300_000 : 1);
      }
      if (offset == 3) {
        producer.flush(); // Keeps the large batches out of the first chunk.
      }
    }
    producer.flush();
    restart(new StartPoint.OnDemand(), IndexLimits.DEFAULT, 1 << 20);

    source.indexing().onDemandIndex().orElseThrow().start(topic, 0);

    for (int number = 0; number < partitions; number++) {
      TopicPartition each = new TopicPartition(topic, number);
      await()
          .atMost(LIMIT)
          .ignoreExceptions()
          .until(() -> source.snapshot(each).firstOffset() == 0);
      new SnapshotQueries(Seeds.seed(), Seeds.random())
          .verify(source.snapshot(each), BrokerComparison.oracle(broker, admin, each), 20);
    }
  }

  @Test
  void segmentDeletedByIndexRetention_isRefetchedOnlyAfterRetentionIsIncreased()
      throws IOException {
    create("delete");
    send(0, nowMs + HOUR_MS / 2, 1);
    producer.flush();
    IndexLimits limits = retention(Duration.ofHours(10));
    restart(new StartPoint.OnDemand(), limits);
    source.indexing().requestIndex(topic, 0);
    awaitIndexFrom(290);
    appendAndAwait(nowMs);
    Files.setLastModifiedTime(
        source.snapshot(partition).segment(0).file().path(), FileTime.fromMillis(timeOf(0)));
    for (int i = 0; i < 2; i++) {
      restart(new StartPoint.OnDemand(), limits);
      await().atMost(LIMIT).until(() -> source.indexing().isBackfillBlocked(partition));
      awaitIndexFrom(RECORDS + 1);
      assertThat(fetchedBytes).hasValue(0);
    }
    restart(new StartPoint.OnDemand(), retention(Duration.ofHours(20)));
    awaitIndexFrom(280);
    assertThat(source.indexing().isBackfillBlocked(partition)).isFalse();
  }
}
