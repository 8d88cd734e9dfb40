package io.whence.resolve;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.log.LogSnapshot;
import io.whence.log.file.LogEvents;
import io.whence.log.follower.FollowedLog;
import io.whence.log.follower.LeaderOffsets;
import io.whence.log.segment.LogConfig;
import io.whence.log.segment.LogEnvironment;
import io.whence.model.IsolationLevel;
import io.whence.testkit.Fixture.Partition;
import io.whence.testkit.Fixtures;
import io.whence.testkit.LeaderHistory;
import io.whence.testkit.LogEnvironments;
import io.whence.testkit.ManualClock;
import io.whence.testkit.OracleRecord;
import io.whence.testkit.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that lookups on replicas of real broker logs equal a brute-force scan. */
class FollowedFixturesTest {
  /** Logs of this size are slow for the oracle, so they are compared only once. */
  private static final int MANY_RECORDS = 20_000;

  private static final int LENGTH = 8;
  private static final int UNCOUNTED_BYTES = 12;

  @TempDir private Path directory;

  static List<String> fixtures() {
    return Fixtures.names();
  }

  @ParameterizedTest
  @MethodSource("fixtures")
  void replicaOfRealBrokerLog_allLookupResultsMatchBruteForceScan(String fixture)
      throws IOException {
    Path broker = Fixtures.unpack(fixture, directory.resolve("broker"));
    Random random = Seeds.random();
    long queryCount = 0;
    for (Partition partition : Fixtures.load(fixture).partitions()) {
      List<byte[]> batches = batches(broker.resolve(partition.dir()), partition.highWatermark());
      Path replicaDir = directory.resolve("followed-" + partition.dir());
      FollowedLog log = open(replicaDir, partition);

      follow(log, batches, partition, random);
      if (log.snapshot().highWatermark() < MANY_RECORDS) {
        queryCount += compare(log.snapshot(), fixture, partition, random);
      }
      log.close();
      log = open(replicaDir, partition);
      queryCount += compare(log.snapshot(), fixture, partition, random);

      assertThat(log.position().nextOffset()).isEqualTo(partition.highWatermark());
      log.close();
    }
    assertThat(queryCount).isGreaterThan(300);
  }

  private static FollowedLog open(Path directory, Partition partition) throws IOException {
    LogEnvironment environment =
        LogEnvironments.of(
            new ManualClock(1), Runnable::run, deletion -> {}, 2_000, LogEvents.NOOP);
    return FollowedLog.open(
        directory,
        partition.topicPartition(),
        LogConfig.of(Map.of("segment.bytes", "4000", "index.interval.bytes", "500")),
        environment,
        "prod",
        partition.logStartOffset());
  }

  private static void follow(
      FollowedLog log, List<byte[]> batches, Partition partition, Random random)
      throws IOException {
    LeaderOffsets ends =
        new LeaderOffsets(
            partition.logStartOffset(), partition.highWatermark(), partition.lastStableOffset());
    log.applyLeaderOffsets(ends);
    int batchIndex = 0;
    while (batchIndex < batches.size()) {
      int end = Math.min(batches.size(), batchIndex + 1 + random.nextInt(12));
      List<byte[]> fetchedBatches = batches.subList(batchIndex, end);
      ByteBuffer bytes =
          ByteBuffer.allocate(fetchedBatches.stream().mapToInt(batch -> batch.length).sum());
      fetchedBatches.forEach(bytes::put);
      log.append(bytes.flip(), ends);
      batchIndex = end;
    }
  }

  /** Returns the batches that a partition's leader would have after recovery. */
  private static List<byte[]> batches(Path partition, long endOffset) throws IOException {
    List<byte[]> batches = new ArrayList<>();
    List<Path> logs;
    try (Stream<Path> files = Files.list(partition)) {
      logs = files.filter(file -> file.toString().endsWith(".log")).sorted().toList();
    }
    for (Path log : logs) {
      ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(log));
      while (bytes.remaining() > UNCOUNTED_BYTES && bytes.getLong(bytes.position()) < endOffset) {
        byte[] batch = new byte[UNCOUNTED_BYTES + bytes.getInt(bytes.position() + LENGTH)];
        bytes.get(batch);
        if (LeaderHistory.lastOffset(batch) < endOffset) {
          batches.add(batch);
        }
      }
    }
    return batches;
  }

  private static long compare(LogSnapshot log, String fixture, Partition partition, Random random) {
    assertThat(log.logStartOffset()).isEqualTo(partition.logStartOffset());
    assertThat(log.highWatermark()).isEqualTo(partition.highWatermark());
    assertThat(log.lastStableOffset()).isEqualTo(partition.lastStableOffset());
    for (IsolationLevel isolation : IsolationLevel.values()) {
      assertThat(log.timelines(isolation)).as("%s in memory", isolation).isNotNull();
    }
    List<OracleRecord> records = Fixtures.records(fixture, partition.dir());
    RandomLog expectedLog =
        new RandomLog(
            List.of(new RandomLog.Segment(partition.logStartOffset())),
            records,
            partition.logStartOffset(),
            partition.highWatermark(),
            partition.highWatermark(),
            partition.lastStableOffset(),
            500);
    return new RandomQueries(
            log, Fixtures.oracle(fixture, partition), expectedLog, random.nextLong())
        .checkAll();
  }
}
