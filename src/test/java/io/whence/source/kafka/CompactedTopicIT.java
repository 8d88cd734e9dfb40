package io.whence.source.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whence.log.LogSnapshot;
import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.model.LogBounds;
import io.whence.model.TopicPartition;
import io.whence.testkit.BrokerComparison;
import io.whence.testkit.BruteForce;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaTopics;
import io.whence.testkit.OracleRecord;
import io.whence.testkit.OracleRecord.Kind;
import io.whence.testkit.Seeds;
import io.whence.testkit.Tags;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares replicas with brute force over the records that remain after a real broker's compaction.
 */
@Tag(Tags.SLOW)
class CompactedTopicIT {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final int QUERIES = 60;
  private static final int PARTITIONS = 2;
  private static final String TOPIC = "states";

  @TempDir private Path directory;
  private final long seed = Seeds.seed();
  private final Random random = new Random(seed);
  private final SnapshotQueries queries = new SnapshotQueries(seed, random);
  private KafkaBroker broker;
  private Admin admin;
  private KafkaSourceRig rig;

  @BeforeEach
  void start() throws Exception {
    broker =
        KafkaBroker.start(
            Map.of(
                "log.roll.ms", "200",
                "log.index.interval.bytes", "512",
                "log.cleaner.backoff.ms", "100",
                "log.cleaner.min.cleanable.ratio", "0.01"));
    admin = broker.admin();
    rig = KafkaSourceRig.open(directory, broker.bootstrapServers());
  }

  @AfterEach
  void stop() throws Exception {
    System.out.println(
        "CompactedTopicIT seed " + seed + ", " + queries.count() + " results checked");
    rig.close();
    admin.close();
    broker.close();
  }

  private void create(String policy) throws Exception {
    NewTopic topic =
        new NewTopic(TOPIC, PARTITIONS, (short) 1).configs(Map.of("cleanup.policy", policy));
    KafkaTopics.create(admin, topic);
    await().atMost(LIMIT).ignoreExceptions().until(() -> snapshot(0) != null);
  }

  private KafkaTraffic traffic() {
    return new KafkaTraffic(broker, Map.of(TOPIC, PARTITIONS), random);
  }

  @Test
  void topicCompactedAfterReplication_lookupsMatchBruteForceScan() throws Exception {
    create("compact");
    try (KafkaTraffic traffic = traffic()) {
      for (int round = 0; round < 3; round++) {
        burst(traffic, 4);
        awaitCleaning(traffic, replicated());
        checkAll();
        Runnable end = traffic.open();
        checkAll();
        end.run();
        checkAll();
      }
    }
    assertThat(queries.count()).isGreaterThan(2_000);
  }

  @Test
  @Tag(Tags.ENDURANCE)
  void topicCompactedWhileWhenceIsStopped_lookupsMatchBruteForceScan() throws Exception {
    create("compact");
    try (KafkaTraffic traffic = traffic()) {
      burst(traffic, 6);
      checkAll();
      List<Set<Long>> replicated = replicated();
      rig.close();
      awaitCleaning(traffic, replicated);
      rig = KafkaSourceRig.open(directory, broker.bootstrapServers());
      checkAll();
    }
  }

  @Test
  @Tag(Tags.ENDURANCE)
  void compactionEnabledAndThenDisabled_lookupsMatchBruteForceScan() throws Exception {
    create("delete");
    try (KafkaTraffic traffic = traffic()) {
      burst(traffic, 6);
      checkAll();
      setPolicy("compact,delete");
      awaitCleaning(traffic, replicated());
      checkAll();
      burst(traffic, 4);
      awaitCleaning(traffic, replicated());
      setPolicy("delete");
      checkAll();
    }
  }

  private void setPolicy(String policy) throws Exception {
    admin
        .incrementalAlterConfigs(
            Map.of(
                new ConfigResource(ConfigResource.Type.TOPIC, TOPIC),
                List.of(
                    new AlterConfigOp(
                        new ConfigEntry("cleanup.policy", policy), AlterConfigOp.OpType.SET))))
        .all()
        .get();
  }

  private void burst(KafkaTraffic traffic, int times) {
    for (int i = 0; i < times; i++) {
      traffic.burst();
    }
  }

  /** Keeps writing until the cleaner has removed at least half of the given offsets. */
  private void awaitCleaning(KafkaTraffic traffic, List<Set<Long>> before) {
    long maxRemaining = before.stream().mapToLong(Set::size).sum() / 2;
    await()
        .atMost(LIMIT)
        // The cleaner can delete a listed file before it is read.
        .ignoreExceptionsInstanceOf(UncheckedIOException.class)
        .until(
            () -> {
              // The active segment is never cleaned, so new records must roll it.
              traffic.burst();
              return remaining(before) <= maxRemaining;
            });
  }

  private LogSnapshot snapshot(int partition) {
    return rig.source().snapshot(new TopicPartition(TOPIC, partition));
  }

  private BruteForce oracle(int partition) {
    return BrokerComparison.oracle(broker, admin, new TopicPartition(TOPIC, partition));
  }

  /** Counts the given offsets that the broker still has. */
  private long remaining(List<Set<Long>> offsets) {
    long remainingCount = 0;
    for (int i = 0; i < PARTITIONS; i++) {
      Set<Long> before = offsets.get(i);
      remainingCount +=
          visibleOffsets(oracle(i), IsolationLevel.READ_UNCOMMITTED).stream()
              .filter(before::contains)
              .count();
    }
    return remainingCount;
  }

  /** Returns the offsets in each partition's replica. */
  private List<Set<Long>> replicated() {
    List<Set<Long>> offsets = new ArrayList<>();
    for (int i = 0; i < PARTITIONS; i++) {
      offsets.add(Set.copyOf(visibleOffsets(snapshot(i), IsolationLevel.READ_UNCOMMITTED)));
    }
    return offsets;
  }

  private static List<Long> visibleOffsets(BruteForce oracle, IsolationLevel isolation) {
    LogBounds bounds = oracle.bounds(isolation);
    return oracle.records().stream()
        .filter(r -> r.offset() >= bounds.logStartOffset() && r.offset() < bounds.endOffset())
        .filter(r -> r.kind() != Kind.CONTROL)
        .filter(r -> isolation == IsolationLevel.READ_UNCOMMITTED || r.kind() == Kind.DATA)
        .map(OracleRecord::offset)
        .toList();
  }

  private static List<Long> visibleOffsets(LogSnapshot log, IsolationLevel isolation) {
    return log
        .read(log.logStartOffset(), Integer.MAX_VALUE, Long.MAX_VALUE, isolation, Cancellation.NONE)
        .stream()
        .map(record -> record.stamp().offset())
        .toList();
  }

  private void checkAll() {
    for (int i = 0; i < PARTITIONS; i++) {
      int partition = i;
      Stable stable =
          await()
              .atMost(LIMIT)
              .ignoreExceptions()
              .until(() -> stable(partition), Optional::isPresent)
              .orElseThrow();
      for (IsolationLevel isolation : IsolationLevel.values()) {
        assertThat(stable.log().timelines(isolation)).as("%s in memory", isolation).isNotNull();
      }
      queries.verify(stable.log(), stable.oracle(), QUERIES);
    }
  }

  /** A replica that equals the broker's log, taken while the cleaner was idle. */
  private record Stable(LogSnapshot log, BruteForce oracle) {}

  private Optional<Stable> stable(int partition) {
    BruteForce before = oracle(partition);
    LogSnapshot log = snapshot(partition);
    BruteForce after = oracle(partition);
    boolean isStable = before.records().equals(after.records()) && hasSameRecords(log, after);
    return isStable ? Optional.of(new Stable(log, after)) : Optional.empty();
  }

  private static boolean hasSameRecords(LogSnapshot log, BruteForce oracle) {
    for (IsolationLevel isolation : IsolationLevel.values()) {
      if (!log.bounds(isolation).equals(oracle.bounds(isolation))
          || !visibleOffsets(log, isolation).equals(visibleOffsets(oracle, isolation))) {
        return false;
      }
    }
    return true;
  }
}
