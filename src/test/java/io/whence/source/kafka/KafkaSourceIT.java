package io.whence.source.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.whence.log.LogSnapshot;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.KafkaWait;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.resolve.LogResolver;
import io.whence.source.ReadRange;
import io.whence.source.TopicInfo;
import io.whence.testkit.BrokerComparison;
import io.whence.testkit.BruteForce;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaTopics;
import io.whence.testkit.Seeds;
import io.whence.testkit.Tags;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replicates a real broker and compares the results with a brute-force scan of its files. */
@Tag(Tags.SLOW)
class KafkaSourceIT {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final int TIMESTAMPS = 40;

  @TempDir private Path directory;
  private final long seed = Seeds.seed();
  private final Random random = new Random(seed);
  private final SnapshotQueries queries = new SnapshotQueries(seed, random);
  private final Map<String, Integer> topics = new TreeMap<>(Map.of("orders", 3, "payments", 2));
  private final LogResolver resolver = new LogResolver();
  private KafkaBroker broker;
  private Admin admin;
  private KafkaSourceRig rig;

  @BeforeEach
  void start() throws Exception {
    broker =
        KafkaBroker.start(
            Map.of(
                "log.roll.ms", "300",
                "log.index.interval.bytes", "512",
                "group.initial.rebalance.delay.ms", "0"));
    admin = broker.admin();
    topics.forEach((topic, partitions) -> KafkaTopics.create(admin, topic, partitions));
    rig = KafkaSourceRig.open(directory, broker.bootstrapServers());
  }

  @AfterEach
  void stop() throws Exception {
    System.out.println("KafkaSourceIT seed " + seed + ", " + queries.count() + " results checked");
    if (rig != null) {
      rig.close();
    }
    admin.close();
    broker.close();
  }

  @Test
  void topicsWithOngoingTransactions_lookupsMatchBruteForceScan() throws Exception {
    try (KafkaTraffic traffic = new KafkaTraffic(broker, topics, random)) {
      for (int round = 0; round < 8; round++) {
        traffic.burst();
        checkAll();
        Runnable end = traffic.open();
        checkAll();
        end.run();
        checkAll();
      }
    }
    assertThat(queries.count()).isGreaterThan(5_000);
  }

  @Test
  void afterDeleteRecordsRestartsAndAddedPartitions_lookupsMatchBruteForceScan() throws Exception {
    try (KafkaTraffic traffic = new KafkaTraffic(broker, topics, random)) {
      for (int round = 0; round < 6; round++) {
        traffic.burst();
        trim("orders", round % 3);
        checkAll();
        if (round == 1) {
          rig.close();
          traffic.burst();
          rig = KafkaSourceRig.open(directory, broker.bootstrapServers());
          checkAll();
        } else if (round == 3) {
          broker.stop();
          broker.restart();
          traffic.burst();
          checkAll();
        }
      }
    }
    admin.createPartitions(Map.of("orders", NewPartitions.increaseTo(5))).all().get();
    topics.put("orders", 5);
    try (KafkaTraffic traffic = new KafkaTraffic(broker, topics, random)) {
      await().atMost(LIMIT).until(() -> rig.source().topic("orders").partitionCount() == 5);
      traffic.burst();
      checkAll();
    }
  }

  @Test
  void recreatedTopic_lookupsReturnOnlyRecordsOfTheNewTopic() throws Exception {
    try (KafkaTraffic traffic = new KafkaTraffic(broker, topics, random)) {
      traffic.burst();
      checkAll();
      TopicId before = rig.source().topic("payments").topicId().orElseThrow();
      admin.deleteTopics(List.of("payments")).all().get();
      await().atMost(LIMIT).until(() -> tryCreate("payments", 2));
      traffic.burst();
      await()
          .atMost(LIMIT)
          .ignoreExceptions()
          .until(() -> !id("payments").equals(before) && ready("payments"));
      checkAll();
    }
  }

  @Test
  void killedBroker_failsLookupsUntilItRestarts() throws Exception {
    try (KafkaTraffic traffic = new KafkaTraffic(broker, topics, random)) {
      traffic.burst();
      checkAll();
    }
    broker.kill();
    TopicPartition partition = new TopicPartition("orders", 0);
    await()
        .atMost(LIMIT)
        .untilAsserted(
            () ->
                assertThatThrownBy(() -> rig.source().snapshot(partition))
                    .isInstanceOfSatisfying(
                        WhenceException.class,
                        failure ->
                            assertThat(failure.reason())
                                .isEqualTo(ErrorReason.LEADER_UNAVAILABLE)));
    broker.restart();
    await().atMost(LIMIT).ignoreExceptions().until(() -> ready("orders") && ready("payments"));
    checkAll();
  }

  /**
   * The topic ID check blocks, so it must run inside the {@link KafkaWait}, which releases the
   * worker pool slot.
   */
  @Test
  void readBelowLogStartOffset_failsWithOutOfRangeAndNotifiesWaitListenerBeforeBlocking()
      throws Exception {
    TopicPartition partition = new TopicPartition("orders", 0);
    try (KafkaTraffic traffic = new KafkaTraffic(broker, topics, random)) {
      // A burst can miss the partition, and a read at the end of an empty log succeeds.
      do {
        traffic.burst();
        checkAll();
      } while (endOffsetOf(rig.source().snapshot(partition)) == 0);
    }
    org.apache.kafka.common.TopicPartition trimmed =
        new org.apache.kafka.common.TopicPartition("orders", 0);
    admin.deleteRecords(Map.of(trimmed, RecordsToDelete.beforeOffset(-1))).all().get();
    LogSnapshot log = rig.source().snapshot(partition);
    ReadRange range = new ReadRange(partition, 0, 1, 1 << 20, IsolationLevel.READ_UNCOMMITTED);
    RecordingWaiter waiter = new RecordingWaiter();

    KafkaWait.run(
        () ->
            assertThatThrownBy(() -> KafkaSourceRig.read(rig.source(), log, range, waiter))
                .isInstanceOfSatisfying(
                    WhenceException.class,
                    failure ->
                        assertThat(failure.reason()).isEqualTo(ErrorReason.OFFSET_OUT_OF_RANGE)),
        waiter);

    assertThat(waiter.checks).isPositive();
    assertThat(waiter.checksOutsideWait).isZero();
  }

  /** Counts cancellation checks, and those outside a Kafka wait. */
  private static final class RecordingWaiter implements KafkaWait.WaitListener, Cancellation {
    private boolean isWaiting;
    private int checks;
    private int checksOutsideWait;

    @Override
    public void onWaitStart() {
      isWaiting = true;
    }

    @Override
    public void onWaitEnd() {
      isWaiting = false;
    }

    @Override
    public void check() {
      checks++;
      checksOutsideWait += isWaiting ? 0 : 1;
    }
  }

  @Test
  void segmentCorruptedWhileInUse_isFetchedAgain() throws Exception {
    TopicPartition partition = new TopicPartition("orders", 1);
    checkAll();
    Path replica = directory.resolve(id("orders").toString()).resolve("orders-1");
    try (KafkaTraffic traffic = new KafkaTraffic(broker, topics, random)) {
      // Small appends stay in memory, where they cannot be corrupted.
      await()
          .atMost(LIMIT)
          .until(
              () -> {
                traffic.burst();
                return !writtenSegments(replica).isEmpty();
              });
    }
    checkAll();
    LogSnapshot intact = rig.source().snapshot(partition);
    for (Path segment : writtenSegments(replica)) {
      corruptFirstBatchHeader(segment);
    }
    assertThatThrownBy(() -> readAll(intact))
        .isInstanceOfSatisfying(
            WhenceException.class,
            failure -> assertThat(failure.reason()).isEqualTo(ErrorReason.DAMAGED_LOG));
    try (KafkaTraffic traffic = new KafkaTraffic(broker, topics, random)) {
      await()
          .atMost(LIMIT)
          .until(
              () -> {
                traffic.burst();
                return isRepaired(partition, endOffsetOf(intact));
              });
    }
    checkAll();
  }

  /** While the replica is repaired, it must never serve a shorter log than before. */
  private boolean isRepaired(TopicPartition partition, long end) {
    try {
      LogSnapshot current = rig.source().snapshot(partition);
      assertThat(endOffsetOf(current)).as("seed %d", seed).isGreaterThanOrEqualTo(end);
      readAll(current);
      return true;
    } catch (WhenceException e) {
      // On a busy machine, the fetcher's confirmation can be late.
      assertThat(e.reason())
          .isIn(ErrorReason.DAMAGED_LOG, ErrorReason.NOT_READY, ErrorReason.LEADER_UNAVAILABLE);
      return false;
    }
  }

  private static long endOffsetOf(LogSnapshot log) {
    return log.bounds(IsolationLevel.READ_UNCOMMITTED).endOffset();
  }

  /**
   * Resolves every offset and returns the end offset. It also reads the files, because lookups are
   * served from memory and would not detect corruption.
   */
  private long readAll(LogSnapshot log) {
    log.readAll(log.logStartOffset(), (batch, record) -> true, Cancellation.NONE);
    for (long offset = log.logStartOffset(); offset < endOffsetOf(log); offset++) {
      resolver.resolveOffset(log, offset, IsolationLevel.READ_UNCOMMITTED, Cancellation.NONE);
    }
    return endOffsetOf(log);
  }

  private static List<Path> writtenSegments(Path replica) throws IOException {
    try (Stream<Path> files = Files.list(replica)) {
      return files
          .filter(file -> file.toString().endsWith(".log") && file.toFile().length() > 0)
          .toList();
    }
  }

  private static void corruptFirstBatchHeader(Path segment) throws IOException {
    try (FileChannel channel =
        FileChannel.open(segment, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      ByteBuffer oneByte = ByteBuffer.allocate(1);
      assertThat(channel.read(oneByte, 30)).isOne();
      oneByte.put(0, (byte) (oneByte.get(0) ^ 0x10));
      channel.write(oneByte.flip(), 30);
    }
  }

  private boolean tryCreate(String topic, int partitions) throws Exception {
    try {
      KafkaTopics.create(admin, topic, partitions);
      return true;
    } catch (IllegalStateException e) {
      return false; // Still being deleted.
    }
  }

  private TopicId id(String topic) {
    TopicInfo info = rig.source().topic(topic);
    return info.topicId().orElseThrow();
  }

  private boolean ready(String topic) {
    for (int i = 0; i < topics.get(topic); i++) {
      rig.source().snapshot(new TopicPartition(topic, i));
    }
    return true;
  }

  private void trim(String topic, int number) throws Exception {
    org.apache.kafka.common.TopicPartition partition =
        new org.apache.kafka.common.TopicPartition(topic, number);
    long end =
        BrokerComparison.oracle(broker, admin, new TopicPartition(topic, number))
            .bounds(IsolationLevel.READ_UNCOMMITTED)
            .endOffset();
    long before = end == 0 ? 0 : random.nextLong(end);
    admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(before))).all().get();
  }

  /**
   * Waits for every replica to catch up, and compares it with the oracle. Nothing may be writing.
   */
  private void checkAll() throws IOException {
    for (Map.Entry<String, Integer> topic : topics.entrySet()) {
      for (int i = 0; i < topic.getValue(); i++) {
        check(new TopicPartition(topic.getKey(), i));
      }
    }
  }

  private void check(TopicPartition partition) {
    Stable stable =
        await()
            .atMost(LIMIT)
            .ignoreExceptions()
            .until(() -> stable(partition), Optional::isPresent)
            .orElseThrow();
    queries.verify(stable.log(), stable.oracle(), TIMESTAMPS);
  }

  /**
   * A snapshot and an oracle of the same records. Markers can arrive after a commit has returned.
   */
  private record Stable(LogSnapshot log, BruteForce oracle) {}

  private Optional<Stable> stable(TopicPartition partition) {
    BruteForce before = BrokerComparison.oracle(broker, admin, partition);
    LogSnapshot log = rig.source().snapshot(partition);
    BruteForce after = BrokerComparison.oracle(broker, admin, partition);
    boolean isStable =
        before.records().equals(after.records())
            && hasSameBounds(log, before)
            && hasSameBounds(log, after);
    return isStable ? Optional.of(new Stable(log, after)) : Optional.empty();
  }

  private static boolean hasSameBounds(LogSnapshot log, BruteForce oracle) {
    for (IsolationLevel isolation : IsolationLevel.values()) {
      if (!log.bounds(isolation).equals(oracle.bounds(isolation))) {
        return false;
      }
    }
    return true;
  }
}
