package io.whence.log.follower;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.log.UnreplicatedPrefix;
import io.whence.log.segment.LogEnvironment;
import io.whence.model.IsolationLevel;
import io.whence.testkit.BatchBuilder;
import io.whence.testkit.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackfillLogTest {
  private static final long REPLICA_START = 203;
  private static final long END = 208;
  private static final LeaderOffsets ENDS = new LeaderOffsets(0, END, END);
  private static final List<Long> COMMITTED =
      LongStream.concat(LongStream.rangeClosed(0, 200), LongStream.of(205)).boxed().toList();

  @TempDir private Path directory;

  /**
   * Returns the leader's batches. The replica starts in the middle of one batch, and a committed
   * and an aborted transaction span its start offset.
   */
  private static byte[][] leaderBatches(int epoch) {
    List<byte[]> batches = new ArrayList<>();
    for (int offset = 0; offset < 200; offset += 4) {
      batches.add(BatchBuilder.batch(offset).leaderEpoch(epoch).records(1, 4, 2, offset).build());
    }
    batches.add(
        BatchBuilder.batch(200)
            .leaderEpoch(epoch)
            .producer(1, 0)
            .transactional()
            .record(300)
            .build());
    batches.add(
        BatchBuilder.batch(201)
            .leaderEpoch(epoch)
            .producer(2, 0)
            .transactional()
            .records(5, 6, 7, 8)
            .build());
    batches.add(BatchBuilder.batch(205).leaderEpoch(epoch).record(400).build());
    batches.add(BatchBuilder.abort(206, 2, 0, 500));
    batches.add(BatchBuilder.commit(207, 1, 0, 500));
    return batches.toArray(byte[][]::new);
  }

  private Follower open(String name) {
    return Follower.open(directory.resolve(name), 0, "segment.bytes", 1024);
  }

  private Follower partialReplica() throws IOException {
    Follower replica = open("replica");
    replica.log().restartAt(REPLICA_START);
    replica.log().append(Follower.joined(leaderBatches(1)), ENDS);
    return replica;
  }

  private static BackfillLog stage(Follower replica, byte[]... batches) throws IOException {
    BackfillLog backfill = BackfillLog.open(replica.log(), 0, REPLICA_START);
    backfill.append(Follower.joined(batches), ENDS);
    return backfill;
  }

  @Test
  void transactionsSpanningBackfilledAndExistingRecords_readCommittedReturnsOnlyCommitted()
      throws IOException {
    try (Follower replica = partialReplica()) {
      assertThat(replica.log().prepend(stage(replica, leaderBatches(1)))).isTrue();
      assertThat(replica.offsets(IsolationLevel.READ_COMMITTED)).isEqualTo(COMMITTED);
      assertThat(replica.reopen().offsets(IsolationLevel.READ_COMMITTED)).isEqualTo(COMMITTED);
      assertThat(replica.offsets(IsolationLevel.READ_UNCOMMITTED)).hasSize(206);
      assertThat(replica.warnings).isEmpty();
    }
  }

  @Test
  void compactionGapBetweenBackfilledAndExistingRecords_allRecordsAreReadableAfterReopen()
      throws IOException {
    try (Follower replica = partialReplica()) {
      assertThat(replica.log().prepend(stage(replica, leaderBatches(1)[0], leaderBatches(1)[52])))
          .isTrue();
      assertThat(replica.reopen().offsets(IsolationLevel.READ_COMMITTED))
          .containsExactly(0L, 1L, 2L, 3L, 205L);
    }
  }

  @Test
  void crashWhileMovingBackfilledSegments_replicaIsIntactAndBackfillCanBeRetried()
      throws IOException {
    try (Follower replica = partialReplica()) {
      stage(replica, leaderBatches(1)).close();
    }
    Path replicaDir = directory.resolve("replica");
    List<Path> files;
    try (Stream<Path> staged = Files.list(replicaDir.resolve("backfill/replica"))) {
      files =
          staged
              .filter(file -> file.getFileName().toString().startsWith("0"))
              .sorted(Comparator.reverseOrder())
              .toList();
    }
    assertThat(files).hasSizeGreaterThan(10);
    for (Path file : files) {
      String name = file.getFileName().toString();
      Files.move(file, replicaDir.resolve(name));
      Directories.copy(
          replicaDir, Files.createDirectory(directory.resolve(name)).resolve("replica"));
      try (Follower recovered = open(name + "/replica")) {
        recovered.log().applyLeaderOffsets(ENDS);
        assertThat(recovered.log().firstOffset()).isEqualTo(REPLICA_START);
        assertThat(recovered.position()).isEqualTo(END);
        assertThat(recovered.log().prepend(stage(recovered, leaderBatches(1)))).isTrue();
        assertThat(recovered.reopen().offsets(IsolationLevel.READ_COMMITTED)).isEqualTo(COMMITTED);
      }
    }
  }

  @Test
  void interruptedBackfill_resumesAtItsFetchPosition() throws IOException {
    try (Follower replica = partialReplica()) {
      assertThat(replica.log().prepend(stage(replica, Arrays.copyOf(leaderBatches(1), 30))))
          .isFalse();
      assertThat(BackfillLog.open(replica.reopen().log(), 0, 10).position())
          .isEqualTo(new FollowPosition(120, 1));
    }
  }

  @Test
  void backfilledRecordsWithNewerLeaderEpochThanReplica_areRejected() throws IOException {
    try (Follower replica = partialReplica()) {
      assertThat(replica.log().prepend(stage(replica, leaderBatches(2)))).isFalse();
      assertThat(replica.reopen().log().firstOffset()).isEqualTo(REPLICA_START);
    }
  }

  @Test
  void recordsDeletedDuringTheBackfill_stayDeleted() throws IOException {
    try (Follower replica = partialReplica()) {
      BackfillLog backfill = stage(replica, leaderBatches(1));
      replica.log().applyLeaderOffsets(new LeaderOffsets(199, END, END));
      assertThat(replica.log().prepend(backfill)).isTrue();
      assertThat(replica.offsets(IsolationLevel.READ_COMMITTED)).containsExactly(199L, 200L, 205L);
      assertThat(replica.reopen().offsets(IsolationLevel.READ_COMMITTED))
          .containsExactly(199L, 200L, 205L);
    }
  }

  @Test
  void expiredSegments_canBeRestoredByBackfill() throws IOException {
    try (Follower replica = open("replica").append(leaderBatches(1))) {
      replica.log().expireBefore(150);
      long first = replica.log().firstOffset();
      assertThat(first).isBetween(100L, 152L);
      assertThat(replica.log().snapshot().unreplicatedPrefix())
          .isEqualTo(new UnreplicatedPrefix("prod", 0, first, first - 3));
      assertThat(replica.deletions).isNotEmpty();
      assertThat(replica.log().prepend(stage(replica, leaderBatches(1)))).isTrue();
      for (LogEnvironment.Deletion deletion : replica.deletions) {
        deletion.run();
      }
      assertThat(replica.offsets(IsolationLevel.READ_COMMITTED)).isEqualTo(COMMITTED);
    }
  }

  @Test
  void backfillInSmallChunks_restoresAllRecordsDespiteSplitBatchesAndOffsetGaps()
      throws IOException {
    byte[][] batches = leaderBatches(1);
    try (Follower replica = partialReplica()) {
      for (long first = REPLICA_START; first > 0; ) {
        long size = first > 195 ? 1 : 64;
        BackfillLog chunk = BackfillLog.open(replica.log(), 0, size);
        chunk.append(Follower.joined(batches[0], batches[50], batches[51]), ENDS);
        assertThat(replica.log().prepend(chunk)).isTrue();
        BackfillLog.delete(replica.log());
        first = Math.max(0, first - size);
        assertThat(replica.log().firstOffset()).isEqualTo(first);
      }
      assertThat(replica.log().directory().resolve("%020d.committed".formatted(REPLICA_START)))
          .exists();
      assertThat(replica.offsets(IsolationLevel.READ_COMMITTED))
          .containsExactly(0L, 1L, 2L, 3L, 200L, 205L)
          .isEqualTo(replica.reopen().offsets(IsolationLevel.READ_COMMITTED));
      assertThat(replica.warnings).isEmpty();
    }
  }
}
