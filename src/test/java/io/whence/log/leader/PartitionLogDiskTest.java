package io.whence.log.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.log.LogSnapshot;
import io.whence.log.file.FaultyDisk;
import io.whence.model.ErrorReason;
import io.whence.model.OffsetRange;
import io.whence.model.WhenceException;
import io.whence.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PartitionLogDiskTest {
  @TempDir private Path directory;

  @Test
  void append_diskFull_failsWithStorageFullErrorAndNextAppendReusesOffsets() throws IOException {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory)) {
      testLog.append(1, 2);
      long size = testLog.snapshot().sizeBytes();
      testLog.disk.failWrite(FaultyDisk.FULL);

      WhenceException failure = testLog.failingAppend(3, 4, 5);

      assertThat(failure.reason()).isEqualTo(ErrorReason.STORAGE_FULL);
      assertThat(failure.getMessage()).contains(testLog.file(0, ".log").toString());
      assertThat(testLog.snapshot().highWatermark()).isEqualTo(2);
      testLog.assertExact();
      assertThat(testLog.append(6).startOffset()).isEqualTo(2);
      assertThat(Files.size(testLog.file(0, ".log"))).isEqualTo(testLog.snapshot().sizeBytes());
      assertThat(testLog.snapshot().sizeBytes()).isGreaterThan(size);
      testLog.load().assertExact();
    }
  }

  @Test
  void failedWriteThenCrash_recoveryDropsTheBatch() {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory)) {
      testLog.append(1, 2);
      testLog.disk.failWrite("Input/output error");
      assertThat(testLog.failingAppend(3).reason()).isEqualTo(ErrorReason.STORAGE_ERROR);

      testLog.load().assertExact();
      assertThat(testLog.warnings).hasSize(1);
      testLog.append(9);
      testLog.reopen().assertExact();
    }
  }

  @Test
  void failedWriteThenClose_truncatesThePartialBatch() throws IOException {
    LeaderLogFixture testLog = LeaderLogFixture.open(directory);
    testLog.append(1, 2);
    long size = testLog.snapshot().sizeBytes();
    testLog.disk.failWrite(FaultyDisk.FULL);
    testLog.failingAppend(3);
    testLog.close();

    assertThat(Files.size(testLog.file(0, ".log"))).isEqualTo(size);
  }

  @Test
  void singleFsyncFailure_failsPendingAppendsButNotLaterOnes() throws IOException {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory)) {
      testLog.append(1, 2);
      testLog.holdFlushes();
      List<CompletableFuture<OffsetRange>> pending =
          List.of(testLog.appendAsync(10), testLog.appendAsync(11, 12), testLog.appendAsync(13));
      testLog.disk.failForce("Input/output error");
      testLog.releaseFlushes();

      for (CompletableFuture<OffsetRange> append : pending) {
        assertThat(LeaderLogFixture.failureOf(append).reason())
            .isEqualTo(ErrorReason.STORAGE_ERROR);
      }
      testLog.assertExact();
      // The batches are truncated immediately, so that failed appends cannot reappear after a
      // crash.
      assertThat(Files.size(testLog.file(0, ".log"))).isEqualTo(testLog.snapshot().sizeBytes());
      assertThat(testLog.append(20).startOffset()).isEqualTo(2);
      testLog.assertExact();
      testLog.load().assertExact();
    }
  }

  @Test
  void fsyncAndRollbackBothFail_failedBatchIsTruncatedBeforeNextAppend() {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory)) {
      testLog.append(1, 2);
      testLog.disk.failForce("Input/output error");
      testLog.disk.failTruncate("Input/output error");
      testLog.failingAppend(3);
      testLog.disk.failTruncate("Input/output error");
      testLog.failingAppend(4);
      testLog.assertExact();

      assertThat(testLog.append(5).startOffset()).isEqualTo(2);
      testLog.assertExact();
      testLog.load().assertExact();
    }
  }

  @Test
  void fsyncAndRollbackBothFail_failedBatchIsTruncatedOnClose() throws IOException {
    LeaderLogFixture testLog = LeaderLogFixture.open(directory);
    testLog.append(1, 2);
    long size = testLog.snapshot().sizeBytes();
    testLog.disk.failForce("Input/output error");
    testLog.disk.failTruncate("Input/output error");
    testLog.failingAppend(3);
    testLog.close();

    assertThat(Files.size(testLog.file(0, ".log"))).isEqualTo(size);
    testLog.load().assertExact();
    testLog.close();
  }

  @Test
  void failedAppend_leavesEarlierSnapshotOfSameSegmentUnchanged() {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory)) {
      testLog.append(100, 300);
      LogSnapshot before = testLog.snapshot();
      testLog.disk.failForce("Input/output error");
      testLog.failingAppend(200, 250, 260, 270);

      LeaderLogFixture.assertExact(before, testLog.records);
      testLog.append(150);
      LeaderLogFixture.assertExact(before, testLog.records.subList(0, 2));
      testLog.assertExact();
    }
  }

  @Test
  void segmentRoll_fsyncFails_pendingAppendsFailAndNextAppendRetriesRoll() {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory, "segment.bytes", 1024)) {
      while (testLog.snapshot().sizeBytes() < 800) {
        testLog.append(testLog.records.size());
      }
      testLog.holdFlushes();
      testLog.disk.failForce("Input/output error");
      CompletableFuture<OffsetRange> pending = testLog.appendAsync(500);
      CompletableFuture<OffsetRange> rolling = testLog.appendAsync(new long[20]);

      assertThat(LeaderLogFixture.failureOf(pending).reason()).isEqualTo(ErrorReason.STORAGE_ERROR);
      assertThat(LeaderLogFixture.failureOf(rolling).reason()).isEqualTo(ErrorReason.STORAGE_ERROR);
      testLog.releaseFlushes();
      testLog.assertExact();
      testLog.append(600, 601, 602, 603, 604, 605);
      assertThat(testLog.baseOffsets()).hasSize(2);
      testLog.assertExact();
      testLog.load().assertExact();
    }
  }

  @Test
  void segmentRoll_creatingNewSegmentFails_leavesNoOverlappingSegment() {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory, "segment.bytes", 1024)) {
      while (testLog.snapshot().sizeBytes() < 800) {
        testLog.append(testLog.records.size());
      }
      failSecondForce(testLog);
      WhenceException failure = testLog.failingAppend(new long[20]);
      assertThat(failure.reason()).isEqualTo(ErrorReason.STORAGE_FULL);
      testLog.append(
          700); // This batch fits into the old segment and goes past the base offset of the failed
      // segment.
      testLog.assertExact();
      testLog.load().assertExact();
      testLog.append(new long[20]);
      testLog.assertExact();
      testLog.load().assertExact();
    }
  }

  private static void failSecondForce(LeaderLogFixture testLog) {
    testLog.disk.passForce();
    testLog.disk.failForce(FaultyDisk.FULL);
  }

  @Test
  void segmentRoll_whileAppendsAwaitFlush_fsyncsOldSegmentAndAcknowledgesThem() {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory, "segment.bytes", 1024)) {
      while (testLog.snapshot().sizeBytes() < 800) {
        testLog.append(testLog.records.size());
      }
      testLog.holdFlushes();
      CompletableFuture<OffsetRange> first = testLog.appendAsync(500);
      CompletableFuture<OffsetRange> second = testLog.appendAsync(new long[20]);
      long offset = testLog.records.size();
      testLog.expect(new OffsetRange(offset, offset + 1), 500);
      assertThat(testLog.snapshot().highWatermark()).isEqualTo(testLog.records.size());
      testLog.disk.failForce("Input/output error");
      testLog.releaseFlushes();

      assertThat(first).isCompleted();
      assertThat(LeaderLogFixture.failureOf(second).reason()).isEqualTo(ErrorReason.STORAGE_ERROR);
      testLog.assertExact();
      testLog.append(1);
      testLog.load().assertExact();
    }
  }

  @Test
  void randomDiskFailures_logContainsExactlyTheAcknowledgedAppends() {
    Random random = Seeds.random();
    LeaderLogFixture testLog =
        LeaderLogFixture.open(directory, "segment.bytes", 2048, "index.interval.bytes", 200);
    testLog.checkpointBytes = 700;
    testLog.load();
    for (int round = 0; round < 120; round++) {
      switch (random.nextInt(9)) {
        case 0 -> testLog.disk.failWrite(FaultyDisk.FULL);
        case 1 -> testLog.disk.failForce("Input/output error");
        case 2 -> testLog.disk.failTruncate("Input/output error");
        case 3 -> testLog.healAndReopen();
        default -> appendSome(testLog, random);
      }
      if (round % 10 == 0) {
        testLog.assertExact();
      }
    }
    testLog.healAndReopen();
    testLog.assertExact();
    testLog.close();
  }

  private static void appendSome(LeaderLogFixture testLog, Random random) {
    testLog.holdFlushes();
    List<CompletableFuture<OffsetRange>> pending = new ArrayList<>();
    List<long[]> batches = new ArrayList<>();
    for (int i = 0; i <= random.nextInt(4); i++) {
      long[] batch = random.longs(1 + random.nextInt(5), 0, 1000).toArray();
      batches.add(batch);
      pending.add(testLog.appendAsync(batch));
    }
    testLog.releaseFlushes();
    for (int i = 0; i < pending.size(); i++) {
      assertThat(pending.get(i)).isDone();
      if (!pending.get(i).isCompletedExceptionally()) {
        testLog.expect(pending.get(i).join(), batches.get(i));
      }
    }
  }
}
