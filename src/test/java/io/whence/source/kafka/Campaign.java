package io.whence.source.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.whence.log.LogSnapshot;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.testkit.BrokerWaits;
import io.whence.testkit.KafkaCluster;
import io.whence.testkit.OracleRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.apache.kafka.clients.admin.OffsetSpec;

/**
 * Queries a source continuously while faults are injected into its Kafka cluster. At checkpoints,
 * when nothing is being written, it compares all results with a brute-force scan of the brokers'
 * files. One thread controls it; the queries run on a background thread.
 */
final class Campaign implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final long FAR_FUTURE_MS = 4_000_000_000_000L;
  private static final int SAMPLE = 2_000;

  /** The errors that a source may return while its cluster has a fault. */
  private static final Set<ErrorReason> EXPECTED_ERRORS =
      EnumSet.of(
          ErrorReason.NOT_READY,
          ErrorReason.LEADER_UNAVAILABLE,
          ErrorReason.STALE_TOPIC,
          ErrorReason.UNKNOWN_TOPIC,
          ErrorReason.UNKNOWN_PARTITION);

  /** Identifies one log. A recreated topic has a different key. */
  private record Key(TopicId topic, TopicPartition partition) {}

  private final FaultyBrokers cluster;
  private final SteadyTraffic traffic;
  private final Path directory;
  private final String lossyTopic;
  private final SteadyQueries checkpointQueries;
  private final SteadyQueries liveQueries;
  private final Random random;
  private final Random liveRandom;
  private final ScheduledExecutorService queryThread = Executors.newSingleThreadScheduledExecutor();
  private final Map<Key, PartitionOracle> oracles = new ConcurrentHashMap<>();
  private final Map<ErrorReason, Integer> errors = new ConcurrentHashMap<>();
  private final Queue<String> mismatches = new ConcurrentLinkedQueue<>();
  private final AtomicInteger confirmed = new AtomicInteger();

  /** Queries hold the read lock, and {@link #reopen} holds the write lock. */
  private final ReentrantReadWriteLock open = new ReentrantReadWriteLock(true);

  private KafkaSourceRig rig;
  private volatile List<Long> times = List.of(0L);
  private int verifiedCount;

  /**
   * Opens the source and starts the queries.
   *
   * @param lossyTopic the topic that may lose acknowledged records
   * @param paceMs the pause between two rounds of queries
   */
  Campaign(
      FaultyBrokers cluster,
      SteadyTraffic traffic,
      Path directory,
      String lossyTopic,
      Random random,
      long paceMs)
      throws IOException {
    this.cluster = cluster;
    this.traffic = traffic;
    this.directory = directory;
    this.lossyTopic = lossyTopic;
    this.random = random;
    this.liveRandom = new Random(random.nextLong());
    this.checkpointQueries = new SteadyQueries(random);
    this.liveQueries = new SteadyQueries(liveRandom);
    this.rig = KafkaSourceRig.open(directory, cluster.bootstrapServers());
    Future<?> unused =
        queryThread.scheduleWithFixedDelay(
            this::queryRandomPartition, 0, paceMs, TimeUnit.MILLISECONDS);
  }

  /** Closes the source, runs an action, and reopens the source on the same directory. */
  void reopen(Runnable whileClosed) throws IOException {
    open.writeLock().lock();
    try {
      rig.close();
      whileClosed.run();
      rig = KafkaSourceRig.open(directory, cluster.bootstrapServers());
    } finally {
      open.writeLock().unlock();
    }
  }

  /** Returns the current snapshot of a partition's replica. */
  LogSnapshot snapshot(TopicPartition partition) {
    return rig.source().snapshot(partition);
  }

  private void queryRandomPartition() {
    open.readLock().lock();
    try {
      List<String> names = List.copyOf(cluster.topics().keySet());
      String topic = names.get(liveRandom.nextInt(names.size()));
      int count = cluster.topics().getOrDefault(topic, 1);
      TopicPartition partition = new TopicPartition(topic, liveRandom.nextInt(count));
      if (topic.equals(lossyTopic) || liveRandom.nextInt(5) > 0) {
        query(partition);
      } else {
        queryAfterCatchUp(partition);
      }
    } catch (WhenceException e) {
      recordError(e);
    } catch (RuntimeException | AssertionError e) {
      mismatches.add("failed with " + e);
    } finally {
      open.readLock().unlock();
    }
  }

  private void recordError(WhenceException e) {
    errors.merge(e.reason(), 1, Integer::sum);
    if (!EXPECTED_ERRORS.contains(e.reason())) {
      mismatches.add("unexpected error " + e.reason() + ": " + e.getMessage());
    }
  }

  private void query(TopicPartition partition) {
    Key key = key(partition);
    LogSnapshot log = rig.source().snapshot(partition);
    if (key(partition).equals(key)) {
      partitionOracle(key)
          .enqueue(liveQueries.query(log, 2, () -> randomTimestamp(log, liveRandom)));
    }
  }

  /**
   * After a catch-up, the replica must reach the acknowledged end and the leader's last stable
   * offset.
   */
  private void queryAfterCatchUp(TopicPartition partition) {
    Key key = key(partition);
    long end = traffic.acknowledgedEnd(partition);
    long stableEnd = stableEnd(partition);
    for (WhenceException failure :
        rig.source()
            .replication()
            .catchUp(List.of(partition), BrokerWaits.inline(Cancellation.NONE))
            .await()
            .indefinitely()
            .values()) {
      throw failure;
    }
    LogSnapshot log = rig.source().snapshot(partition);
    if (!key(partition).equals(key)) {
      return;
    }
    confirmed.incrementAndGet();
    if (log.highWatermark() < end || log.lastStableOffset() < stableEnd) {
      mismatches.add(
          "%s: the replica ends at %d (stable %d), but the leader at %d (stable %d)"
              .formatted(partition, log.highWatermark(), log.lastStableOffset(), end, stableEnd));
    }
    partitionOracle(key).enqueue(liveQueries.query(log, 1, () -> latest(log) + 1));
  }

  private long stableEnd(TopicPartition partition) {
    try {
      return cluster.offset(
          partition, OffsetSpec.latest(), org.apache.kafka.common.IsolationLevel.READ_COMMITTED);
    } catch (IllegalStateException e) {
      return 0; // The leader is unreachable.
    }
  }

  private Key key(TopicPartition partition) {
    TopicId id = rig.source().topic(partition.topic()).topicId().orElseThrow();
    return new Key(id, partition);
  }

  private PartitionOracle partitionOracle(Key key) {
    return oracles.computeIfAbsent(key, unused -> new PartitionOracle());
  }

  /** Returns a timestamp within 1 ms of a known record's, or a recent one. */
  private long randomTimestamp(LogSnapshot log, Random generator) {
    List<Long> known = times;
    return generator.nextBoolean()
        ? known.get(generator.nextInt(known.size())) + generator.nextInt(3) - 1
        : Math.max(0, latest(log) - generator.nextInt(8_000));
  }

  /** Returns an upper bound of the log's timestamps, or {@link #FAR_FUTURE_MS} if it is unknown. */
  private static long latest(LogSnapshot log) {
    // An empty log reports Long.MIN_VALUE, from which callers cannot subtract.
    return Math.max(0, Math.min(log.largestTimestampMs(0), FAR_FUTURE_MS));
  }

  /**
   * Returns a timestamp close to that of a random record, or of a record near the end of this log.
   */
  private long settledTime(PartitionOracle partitionOracle, LogSnapshot log) {
    long end = log.highWatermark();
    List<OracleRecord> newest = partitionOracle.records(end - SteadyQueries.NEAR_END, end);
    return newest.isEmpty() || random.nextBoolean()
        ? randomTimestamp(log, random)
        : newest.get(random.nextInt(newest.size())).timestampMs() + random.nextInt(3) - 1;
  }

  /** Runs more queries and verifies all pending results. Writers must be paused. */
  void check(int timestampsPerPartition) {
    Map<Key, LogSnapshot> settled = new HashMap<>();
    for (Map.Entry<String, Integer> topic : cluster.topics().entrySet()) {
      for (int i = 0; i < topic.getValue(); i++) {
        TopicPartition partition = new TopicPartition(topic.getKey(), i);
        LogSnapshot log =
            await()
                .alias(partition + " settles")
                .atMost(LIMIT)
                .ignoreExceptions()
                .until(() -> settled(partition), Optional::isPresent)
                .orElseThrow();
        settled.put(key(partition), log);
      }
    }
    takeSample(settled);
    settled.forEach(
        (key, log) ->
            partitionOracle(key)
                .enqueue(
                    checkpointQueries.query(
                        log,
                        timestampsPerPartition,
                        () -> settledTime(partitionOracle(key), log))));
    oracles.values().forEach(this::verify);
    oracles.keySet().retainAll(settled.keySet());
    assertThat(mismatches).isEmpty();
    assertThat(traffic.failures()).isEmpty();
  }

  private void verify(PartitionOracle partitionOracle) {
    PartitionOracle.Verdict verdict = partitionOracle.verify();
    verifiedCount += verdict.verified();
    mismatches.addAll(verdict.mismatches());
  }

  /**
   * Returns the snapshot once its bounds equal the leader's and no transaction is open, after
   * adding the brokers' records to the oracle.
   */
  private Optional<LogSnapshot> settled(TopicPartition partition) {
    long start = offset(partition, OffsetSpec.earliest(), IsolationLevel.READ_UNCOMMITTED);
    long end = offset(partition, OffsetSpec.latest(), IsolationLevel.READ_UNCOMMITTED);
    LogSnapshot log = rig.source().snapshot(partition);
    if (offset(partition, OffsetSpec.latest(), IsolationLevel.READ_COMMITTED) != end
        || offset(partition, OffsetSpec.earliest(), IsolationLevel.READ_UNCOMMITTED) != start
        || log.logStartOffset() != start
        || log.highWatermark() != end
        || log.lastStableOffset() != end) {
      return Optional.empty();
    }
    partitionOracle(key(partition)).add(files -> addFiles(partition, end, files));
    return Optional.of(log);
  }

  /**
   * For the lossy topic only the current leader's files count, because it may have truncated
   * committed records.
   */
  private void addFiles(TopicPartition partition, long end, WrittenRecords files) {
    if (partition.topic().equals(lossyTopic)) {
      files.add(cluster.directory(cluster.leader(partition), partition), end);
    } else {
      KafkaCluster.BROKERS.forEach(
          id -> files.addWithDeleted(cluster.directory(id, partition), end));
    }
  }

  private long offset(TopicPartition partition, OffsetSpec spec, IsolationLevel isolation) {
    return cluster.offset(
        partition, spec, org.apache.kafka.common.IsolationLevel.valueOf(isolation.name()));
  }

  private void takeSample(Map<Key, LogSnapshot> settled) {
    List<Long> sample = new ArrayList<>(List.of(0L));
    settled.forEach(
        (key, log) -> {
          List<OracleRecord> records =
              partitionOracle(key).records(log.logStartOffset(), log.highWatermark());
          for (int i = 0; i < SAMPLE / settled.size() && !records.isEmpty(); i++) {
            sample.add(records.get(random.nextInt(records.size())).timestampMs());
          }
        });
    times = List.copyOf(sample);
  }

  /**
   * Asserts that a partition without a leader fails, while another in the same request is served.
   */
  void assertOnlyLeaderlessPartitionFails(TopicPartition served, TopicPartition unreachable) {
    await()
        .atMost(LIMIT)
        .untilAsserted(
            () -> {
              assertThatThrownBy(() -> rig.source().snapshot(unreachable))
                  .isInstanceOfSatisfying(WhenceException.class, Campaign::assertUnavailable);
              assertThat(
                      rig.source()
                          .replication()
                          .catchUp(
                              List.of(served, unreachable), BrokerWaits.inline(Cancellation.NONE))
                          .await()
                          .indefinitely())
                  .containsOnlyKeys(unreachable)
                  .hasEntrySatisfying(unreachable, Campaign::assertUnavailable);
              assertThat(rig.source().snapshot(served).highWatermark()).isZero();
            });
  }

  private static void assertUnavailable(WhenceException failure) {
    assertThat(failure.reason()).isEqualTo(ErrorReason.LEADER_UNAVAILABLE);
    assertThat(failure.reason().isRetriable()).isTrue();
  }

  /**
   * Accepts results of the lossy topic that match its log either before or after an unclean
   * election.
   */
  void beginLoss() {
    lossyOracles().forEach(PartitionOracle::begin);
  }

  /** Accepts only results that match the log after the unclean election. */
  void endLoss() {
    lossyOracles().forEach(PartitionOracle::discardOldHistories);
  }

  private List<PartitionOracle> lossyOracles() {
    return oracles.entrySet().stream()
        .filter(partitionOracle -> partitionOracle.getKey().partition().topic().equals(lossyTopic))
        .map(Map.Entry::getValue)
        .toList();
  }

  /** Waits until the source has a new topic ID for the topic. */
  void awaitNewTopicId(String topic, TopicId before) {
    await()
        .atMost(LIMIT)
        .ignoreExceptions()
        .until(() -> !rig.source().topic(topic).topicId().orElseThrow().equals(before));
  }

  TopicId id(String topic) {
    return rig.source().topic(topic).topicId().orElseThrow();
  }

  /** Returns the number of verified results. */
  int verifiedCount() {
    return verifiedCount;
  }

  String summary() {
    return verifiedCount
        + " results verified, "
        + confirmed
        + " ends confirmed, "
        + mismatches.size()
        + " wrong, errors "
        + errors;
  }

  @Override
  public void close() throws IOException {
    queryThread.shutdownNow();
    open.writeLock().lock();
    try {
      rig.close();
    } finally {
      open.writeLock().unlock();
    }
  }
}
