package io.whence.log.follower;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.log.LogSnapshot;
import io.whence.log.file.FaultyDisk;
import io.whence.log.file.SegmentNames;
import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.model.TimeWindow;
import io.whence.remote.FakeBrokers;
import io.whence.remote.UnindexedSource;
import io.whence.remote.ViewOracle;
import io.whence.resolve.LogResolver;
import io.whence.resolve.ReplicaOracle;
import io.whence.testkit.BruteForce;
import io.whence.testkit.BudgetedReplicas;
import io.whence.testkit.GeneratedPartition;
import io.whence.testkit.LeaderHistory;
import io.whence.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a replica's files follow retention, and that large segments are split. */
class ReplicaDiskTest {
  private static final int OFFSETS = 60_000;
  private static final int SLACK_BYTES = 100_000;
  private static final GeneratedPartition LEADER =
      new GeneratedPartition(Seeds.seed(), OFFSETS, true);

  @TempDir private Path directory;
  private final Random random = Seeds.random();
  private BudgetedReplicas replicas;
  private FollowedLog log;
  private long fullBytes;

  @BeforeEach
  void fillOneSegment() throws IOException {
    replicas = new BudgetedReplicas(directory, 1 << 30, Runnable::run);
    log = replicas.open(0);
    LEADER.feedAll(log);
    fullBytes = diskBytes();
    assertThat(log.snapshot().segmentCount()).isOne();
  }

  @AfterEach
  void close() throws IOException {
    replicas.close();
    assertThat(replicas.warnings).isEmpty();
  }

  private long diskBytes() throws IOException {
    try (Stream<Path> files = Files.list(log.directory())) {
      return files
          .filter(file -> file.toString().endsWith(".log"))
          .mapToLong(file -> file.toFile().length())
          .sum();
    }
  }

  private void assertHoldsLittleBelow(long offset) throws IOException {
    assertThat(diskBytes())
        .isLessThan(fullBytes * (OFFSETS - offset) / OFFSETS * 9 / 8 + SLACK_BYTES);
  }

  private Path firstFile() {
    return SegmentNames.path(log.directory(), 0, SegmentNames.LOG);
  }

  @Test
  void kafkaDeletesPartOfASegment_freesItsSpace() throws IOException {
    LogSnapshot before = log.snapshot();
    List<Long> committed = Follower.offsets(before, IsolationLevel.READ_COMMITTED);
    for (long start = 3_000; start < OFFSETS; start += 3_000) {
      log.advanceLogStartOffset(start);
      assertHoldsLittleBelow(start);
    }
    ReplicaOracle.assertExact(log, LEADER, random);
    assertThat(Follower.offsets(before, IsolationLevel.READ_COMMITTED)).isEqualTo(committed);
    // Only the aborted transactions that cross a segment boundary stay in the log's own memory.
    assertThat(log.snapshot().transactions().sizeInBytes()).isLessThan(1_000);
    log.abandon();
    ReplicaOracle.assertExact(replicas.open(0), LEADER, random);
  }

  @Test
  void crashBeforeTheTrimmedSegmentIsDeleted_keepsOnlyItsCopy() throws IOException {
    log.advanceLogStartOffset(50_000);
    log.abandon();
    Files.move(Path.of(firstFile() + SegmentNames.DELETED), firstFile());

    log = replicas.open(0);

    assertThat(log.position().nextOffset()).isEqualTo(LEADER.endOffset());
    assertHoldsLittleBelow(50_000);
    ReplicaOracle.assertExact(log, LEADER, random);
  }

  @Test
  void indexRetentionPassesPartOfASegment_freesItsSpaceAndServesLaterTimes() throws IOException {
    LeaderHistory history = LEADER.historyUpTo(LEADER.endOffset());
    BruteForce oracle = history.oracle(0, history.firstOpenOffset());
    for (long start = 6_000; start < OFFSETS; start += 6_000) {
      long cutoffMs = GeneratedPartition.timeOf(start);
      log.expireBefore(cutoffMs);

      assertHoldsLittleBelow(start);
      TimeWindow window = new TimeWindow(cutoffMs, cutoffMs + 5_000);
      for (IsolationLevel isolation : IsolationLevel.values()) {
        assertThat(
                BruteForce.comparable(
                    new LogResolver()
                        .resolveWindow(log.snapshot(), window, isolation, Cancellation.NONE)))
            .isEqualTo(oracle.resolveWindow(window, isolation));
      }
    }
    assertThat(log.canPrepend()).isTrue();
  }

  @Test
  void trimFailsOnAFullDisk_countsNoRecordTwiceAndIsRetried() throws IOException {
    Follower.flush(log);
    replicas.disk.failWrite(FaultyDisk.FULL);
    log.expireBefore(GeneratedPartition.timeOf(50_000));
    assertThat(replicas.warnings.remove(0)).contains(FaultyDisk.FULL);
    assertThat(firstFile()).exists();

    FakeBrokers broker = new FakeBrokers(List.of(LEADER.batches()), 0);
    TimeWindow window =
        new TimeWindow(GeneratedPartition.timeOf(49_000), GeneratedPartition.timeOf(51_000));
    for (IsolationLevel isolation : IsolationLevel.values()) {
      new ViewOracle(
              new UnindexedSource(broker, 1, log.snapshot()),
              log.partition(),
              broker.oracle(),
              isolation,
              random)
          .check(window);
    }

    replicas.clock.advance(60_000);
    LEADER.feed(log, 1);
    assertHoldsLittleBelow(50_000);
  }

  @Test
  void oversizedSegment_isSplitWithinTheBudgetWithoutLosingRecords() throws IOException {
    log.advanceLogStartOffset(5_000);
    log.close();
    long oldIndexBytes = replicas.indexBytes();
    replicas = new BudgetedReplicas(directory, oldIndexBytes / 5, Runnable::run);

    log = replicas.open(0, 50_000);

    assertThat(replicas.indexBytes()).isLessThan(oldIndexBytes / 5);
    assertThat(log.snapshot().segments()).allMatch(segment -> segment.sizeBytes() <= 50_000);
    assertThat(log.firstOffset()).isEqualTo(5_000);
    assertThat(log.position().nextOffset()).isEqualTo(LEADER.endOffset());
    ReplicaOracle.assertExact(log, LEADER, random);
  }

  @Test
  void splitInterruptedAtEachTruncation_continuesWithoutLosingRecords() throws IOException {
    log.close();
    for (int attempt = 0; attempt < 3; attempt++) {
      replicas.disk.failTruncate("killed");
      assertThatThrownBy(() -> replicas.open(0, 200_000)).hasMessage("killed");
      replicas.disk.failForce("killed");
      assertThatThrownBy(() -> replicas.open(0, 200_000)).hasMessage("killed");
    }

    log = replicas.open(0, 200_000);

    assertThat(diskBytes()).isEqualTo(log.snapshot().sizeBytes());
    assertThat(log.position().nextOffset()).isEqualTo(LEADER.endOffset());
    ReplicaOracle.assertExact(log, LEADER, random);
  }
}
