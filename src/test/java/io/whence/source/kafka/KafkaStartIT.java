package io.whence.source.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whence.log.LogSnapshot;
import io.whence.log.UnreplicatedPrefix;
import io.whence.model.IsolationLevel;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.remote.ViewOracle;
import io.whence.source.kafka.replica.StartPoint;
import io.whence.testkit.BrokerComparison;
import io.whence.testkit.BruteForce;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaProducers;
import io.whence.testkit.KafkaTopics;
import io.whence.testkit.OracleRecord;
import io.whence.testkit.Seeds;
import io.whence.testkit.Tags;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests partial replicas ({@code start=latest} or an age) and the broker fallback, against a real
 * broker.
 */
@Tag(Tags.SLOW)
class KafkaStartIT {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final long MINUTE_MS = 60_000;
  private static final int PARTITIONS = 6;
  private static final int BURST = 150;

  @TempDir private Path directory;
  private final long seed = Seeds.seed();
  private final Random random = new Random(seed);
  private final long nowMs = System.currentTimeMillis();
  private KafkaBroker broker;
  private Admin admin;
  private KafkaProducer<byte[], byte[]> producer;
  private KafkaSourceRig rig;

  @BeforeEach
  void start() throws Exception {
    broker = KafkaBroker.start(Map.of("log.roll.ms", "20000", "log.index.interval.bytes", "128"));
    admin = broker.admin();
    create("orders", PARTITIONS);
    producer =
        KafkaProducers.create(
            Map.of("bootstrap.servers", broker.bootstrapServers(), "batch.size", 300),
            new ByteArraySerializer(),
            new ByteArraySerializer());
  }

  @AfterEach
  void stop() throws IOException {
    if (rig != null) {
      rig.close();
    }
    producer.close();
    admin.close();
    broker.close();
  }

  private void create(String topic, int partitions) throws Exception {
    KafkaTopics.create(admin, topic, partitions);
  }

  private void open(StartPoint start) throws IOException {
    rig =
        KafkaSourceRig.open(
            directory, Map.of("bootstrap.servers", broker.bootstrapServers()), start);
  }

  private static TopicPartition orders(int number) {
    return new TopicPartition("orders", number);
  }

  /** Writes to some partitions, about one record a second, with up to 90 seconds of disorder. */
  private void burst(String topic, long fromMs, int... partitions) {
    for (int partition : partitions) {
      for (int i = 0; i < BURST; i++) {
        long ms = fromMs + i * 1_000L - random.nextInt(random.nextInt(5) == 0 ? 90_000 : 500);
        producer.send(new ProducerRecord<>(topic, partition, ms, new byte[] {1}, new byte[30]));
      }
    }
    producer.flush();
  }

  private List<OracleRecord> records(TopicPartition partition) {
    return oracle(partition).records();
  }

  private BruteForce oracle(TopicPartition partition) {
    return BrokerComparison.oracle(broker, admin, partition);
  }

  private Optional<LogSnapshot> followed(TopicPartition partition, long endOffset) {
    try {
      LogSnapshot log = rig.source().snapshot(partition);
      return Optional.of(log).filter(replica -> replica.highWatermark() == endOffset);
    } catch (WhenceException e) {
      return Optional.empty();
    }
  }

  private LogSnapshot awaitFollowed(TopicPartition partition) {
    long end = oracle(partition).bounds(IsolationLevel.READ_UNCOMMITTED).endOffset();
    return await().atMost(LIMIT).until(() -> followed(partition, end), Optional::isPresent).get();
  }

  private long exactMs(TopicPartition partition, UnreplicatedPrefix head) {
    return records(partition).stream()
        .filter(r -> r.offset() >= head.startOffset() && r.offset() < head.endOffset())
        .mapToLong(r -> r.timestampMs() + 1)
        .max()
        .orElse(0);
  }

  private long largestFollowedMs(TopicPartition partition, UnreplicatedPrefix head) {
    return records(partition).stream()
        .filter(r -> r.offset() >= head.endOffset())
        .mapToLong(OracleRecord::timestampMs)
        .max()
        .orElse(-1);
  }

  /**
   * Waits for the timestamp bound of the unindexed records. It must never be too low, and must
   * become exact if the replica has a newer record.
   */
  private void awaitTimestampBound(TopicPartition partition) {
    UnreplicatedPrefix head = awaitFollowed(partition).unreplicatedPrefix();
    assertThat(head).as("%s, seed %d", partition, seed).isNotNull();
    long exactMs = exactMs(partition, head);
    long expected = largestFollowedMs(partition, head) >= exactMs ? exactMs : Long.MAX_VALUE;
    await()
        .atMost(LIMIT)
        .untilAsserted(
            () -> {
              UnreplicatedPrefix currentHead =
                  rig.source().snapshot(partition).unreplicatedPrefix();
              if (currentHead.timestampBoundMs() < exactMs) {
                throw new IllegalStateException(
                    "timestamp bound too low: " + currentHead + ", seed " + seed);
              }
              assertThat(currentHead.timestampBoundMs())
                  .as("%s, seed %d", partition, seed)
                  .isEqualTo(expected);
            });
  }

  @Test
  void startAtLatest_determinesMaxTimestampOfSkippedRecordsBeforeAndAfterRestart()
      throws Exception {
    burst("orders", nowMs - 60 * MINUTE_MS, 0, 1, 2, 3);
    burst("orders", nowMs - 50 * MINUTE_MS, 0, 1, 2);
    open(new StartPoint.Latest());
    for (int i = 0; i < PARTITIONS; i++) {
      long end = oracle(orders(i)).bounds(IsolationLevel.READ_UNCOMMITTED).endOffset();
      LogSnapshot log = awaitFollowed(orders(i));
      assertThat(log.firstOffset()).isEqualTo(end);
      assertThat(log.logStartOffset()).isZero();
    }
    // Partition 2 gets no new records, 3 gets only older timestamps, and 4 was empty.
    burst("orders", nowMs - 48 * MINUTE_MS, 0, 1);
    burst("orders", nowMs - 120 * MINUTE_MS, 3, 4);
    awaitTimestampBound(orders(0));
    awaitTimestampBound(orders(1));
    awaitTimestampBound(orders(2));
    awaitTimestampBound(orders(3));
    assertThat(awaitFollowed(orders(4)).unreplicatedPrefix()).isNull();

    rig.close();
    burst("orders", nowMs - 40 * MINUTE_MS, 0, 3);
    open(new StartPoint.Latest());
    assertThat(awaitFollowed(orders(0)).firstOffset()).isEqualTo(2 * BURST);
    assertThat(awaitFollowed(orders(3)).firstOffset()).isEqualTo(BURST);
    assertThat(awaitFollowed(orders(4)).firstOffset()).isZero();
    awaitTimestampBound(orders(0));
    awaitTimestampBound(orders(3));
    assertThat(rig.source().snapshot(orders(3)).unreplicatedPrefix().timestampBoundMs())
        .isLessThan(nowMs);
  }

  @Test
  void startAtLatest_partitionsCreatedAfterStartup_areReplicatedFromOffsetZero() throws Exception {
    burst("orders", nowMs - 60 * MINUTE_MS, 0);
    open(new StartPoint.Latest());
    awaitFollowed(orders(0));
    create("later", 1);
    admin.createPartitions(Map.of("orders", NewPartitions.increaseTo(PARTITIONS + 1))).all().get();
    burst("later", nowMs, 0);
    burst("orders", nowMs, PARTITIONS);
    TopicPartition later = new TopicPartition("later", 0);

    for (TopicPartition partition : List.of(later, orders(PARTITIONS))) {
      LogSnapshot log = awaitFollowed(partition);
      assertThat(log.firstOffset()).isZero();
      assertThat(log.unreplicatedPrefix()).isNull();
    }
    assertThat(rig.source().snapshot(orders(0)).firstOffset()).isEqualTo(BURST);
  }

  @Test
  @Tag(Tags.ENDURANCE)
  void startOneHourAgo_skipsOlderRecordsAndFindsAnUpperBoundForTheirTimestamps() throws Exception {
    burst("orders", nowMs - 120 * MINUTE_MS, 0, 1, 2, 3);
    burst("orders", nowMs - 50 * MINUTE_MS, 0, 1, 3);
    burst("orders", nowMs - 40 * MINUTE_MS, 0, 4);
    for (int trimmed : new int[] {1, 3}) {
      admin
          .deleteRecords(
              Map.of(
                  new org.apache.kafka.common.TopicPartition("orders", trimmed),
                  RecordsToDelete.beforeOffset(1 + random.nextInt(BURST - 1))))
          .all()
          .get();
    }
    open(new StartPoint.Ago(Duration.ofHours(1)));
    for (int i = 0; i < PARTITIONS; i++) {
      List<OracleRecord> records = records(orders(i));
      LogSnapshot log = awaitFollowed(orders(i));
      long first =
          records.stream()
              .filter(r -> r.timestampMs() >= nowMs - 60 * MINUTE_MS)
              .mapToLong(OracleRecord::offset)
              .findFirst()
              .orElse(records.size());
      if (first > 0 && first == records.size()) {
        // An idle partition indexes its last records.
        awaitCompleteFrom(orders(i), nowMs - 60 * MINUTE_MS);
      } else {
        assertThat(log.firstOffset()).as("partition %d, seed %d", i, seed).isEqualTo(first);
      }
    }
    awaitTimestampBound(orders(0));
    for (int trimmed : new int[] {1, 3}) {
      TopicPartition partition = orders(trimmed);
      UnreplicatedPrefix head = rig.source().snapshot(partition).unreplicatedPrefix();
      assertThat(head.timestampBoundMs())
          .as("seed %d", seed)
          .isBetween(exactMs(partition, head), nowMs - 59 * MINUTE_MS);
    }
  }

  @Test
  @Tag(Tags.ENDURANCE)
  void lookupsOfUnindexedOffsets_matchBruteForceScan() throws Exception {
    Map<String, Integer> topics = Map.of("orders", PARTITIONS);
    int checked = 0;
    try (KafkaTraffic traffic = new KafkaTraffic(broker, topics, random)) {
      for (int i = 0; i < 4; i++) {
        traffic.burst();
      }
      await().atMost(LIMIT).until(this::transactionsAreComplete);
      Runnable end = traffic.open();
      open(new StartPoint.Latest());
      await().atMost(LIMIT).until(() -> rig.source().isReady());
      for (IsolationLevel isolation : IsolationLevel.values()) {
        checked += check(isolation);
      }
      end.run();
    }
    System.out.println("KafkaStartIT " + checked + " broker results checked");
    assertThat(checked).isGreaterThan(500);
  }

  /**
   * Returns whether all transactions have their markers, which can arrive after a commit has
   * returned.
   */
  private boolean transactionsAreComplete() {
    return IntStream.range(0, PARTITIONS)
        .mapToObj(i -> oracle(orders(i)))
        .allMatch(
            oracle ->
                oracle
                    .bounds(IsolationLevel.READ_COMMITTED)
                    .equals(oracle.bounds(IsolationLevel.READ_UNCOMMITTED)));
  }

  private int check(IsolationLevel isolation) {
    int checked = 0;
    for (int i = 0; i < PARTITIONS; i++) {
      ViewOracle views =
          new ViewOracle(rig.source(), orders(i), oracle(orders(i)), isolation, random);
      views.check(6);
      checked += views.exact;
    }
    return checked;
  }

  private void awaitCompleteFrom(TopicPartition partition, long fromMs) {
    await()
        .atMost(Duration.ofSeconds(60))
        .until(
            () -> rig.source().snapshot(partition),
            log ->
                log.unreplicatedPrefix() == null
                    || !log.unreplicatedPrefix().mayContainAtOrAfter(fromMs));
  }
}
