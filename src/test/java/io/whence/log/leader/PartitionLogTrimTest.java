package io.whence.log.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.log.LogSnapshot;
import io.whence.log.segment.LogEnvironment;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import io.whence.testkit.Directories;
import io.whence.testkit.OracleRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PartitionLogTrimTest {
  private static final long HOUR_MS = 3_600_000;
  private static final long NOW_MS = 1_700_000_000_000L;

  @TempDir private Path directory;

  @Test
  void trim_toOffsetInsideBatch_advancesLogStartAndHidesEarlierRecords() {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory)) {
      testLog.append(900, 100, 500);
      testLog.append(200, 700);

      assertThat(testLog.trim(2)).isEqualTo(2);
      testLog.assertExact();
      assertThat(testLog.trim(1)).isEqualTo(2);
      testLog.load().assertExact();
      testLog.reopen().assertExact();
      assertThat(testLog.snapshot().logStartOffset()).isEqualTo(2);
    }
  }

  @Test
  void trim_crashAfterStoringNewLogStart_recoveryCompletesTheTrim() throws IOException {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory, "segment.bytes", 1024)) {
      for (int i = 0; i < 30; i++) {
        testLog.append(i);
      }
      Path copy = directory.resolveSibling(directory.getFileName() + "-copy");
      testLog
          .log()
          .trim(
              20,
              (partition, offset) -> {
                testLog.storedStart = offset;
                assertThat(testLog.snapshot().logStartOffset()).isZero();
                Directories.copy(directory, copy);
              });
      try (LeaderLogFixture crashedCopy = LeaderLogFixture.open(copy, "segment.bytes", 1024)) {
        crashedCopy.storedStart = 20;
        crashedCopy.records.addAll(testLog.records);
        crashedCopy.load().assertExact();
        assertThat(crashedCopy.snapshot().logStartOffset()).isEqualTo(20);
        // Retention must not lower the log start to a segment that the trim had yet to delete.
        crashedCopy.retain();
        assertThat(crashedCopy.snapshot().logStartOffset()).isGreaterThanOrEqualTo(20);
        assertThat(crashedCopy.baseOffsets()).isEqualTo(testLog.baseOffsets());
      } finally {
        Directories.delete(copy);
      }
    }
  }

  @Test
  void trim_storingNewLogStartFails_leavesLogUnchanged() {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory)) {
      testLog.append(1, 2, 3);
      assertThatThrownBy(
              () ->
                  testLog
                      .log()
                      .trim(
                          2,
                          (partition, offset) -> {
                            throw new IOException("disk");
                          }))
          .isInstanceOf(IOException.class);
      assertThat(testLog.snapshot().logStartOffset()).isZero();
      testLog.assertExact();
    }
  }

  @Test
  void trim_aboveHighWatermark_isRejected() {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory)) {
      testLog.append(1, 2);
      testLog.holdFlushes();
      var pending = testLog.appendAsync(3);
      assertThatThrownBy(() -> testLog.trim(3))
          .isInstanceOfSatisfying(
              WhenceException.class,
              e -> {
                assertThat(e.reason()).isEqualTo(ErrorReason.OFFSET_OUT_OF_RANGE);
                assertThat(e.metadata()).containsEntry("end_offset", "2");
              });
      testLog.releaseFlushes();
      assertThat(pending).isCompleted();
      assertThat(testLog.trim(3)).isEqualTo(3);
      testLog.expect(pending.join(), 3);
      testLog.assertExact();
      testLog.reopen().assertExact();
      assertThat(testLog.append(4).startOffset()).isEqualTo(3);
    }
  }

  @Test
  void trim_wholeSegments_defersDeletionSoOldSnapshotsStayReadable() throws IOException {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory, "segment.bytes", 1024)) {
      for (int i = 0; i < 30; i++) {
        testLog.append(100 - i);
      }
      LogSnapshot before = testLog.snapshot();
      List<OracleRecord> records = List.copyOf(testLog.records);
      testLog.trim(25);
      assertThat(testLog.baseOffsets().get(0)).isPositive();
      LeaderLogFixture.assertExact(before, records);
      for (LogEnvironment.Deletion deletion : testLog.deletions) {
        deletion.run();
      }
      testLog.assertExact();
      try (var files = Files.list(directory)) {
        assertThat(files.map(file -> file.getFileName().toString()).toList())
            .noneMatch(name -> name.endsWith(".deleted") || name.startsWith("0".repeat(20)));
      }
      // A late reader gets an error and does not recreate the file.
      assertThatThrownBy(() -> LeaderLogFixture.assertExact(before, records))
          .isInstanceOfSatisfying(
              WhenceException.class,
              e -> assertThat(e.reason()).isEqualTo(ErrorReason.STORAGE_ERROR));
      assertThat(testLog.file(0, ".log.deleted")).doesNotExist();
    }
  }

  @Test
  void load_leftoverSegmentFilesMarkedForDeletion_areRemoved() throws IOException {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory, "segment.bytes", 1024)) {
      for (int i = 0; i < 30; i++) {
        testLog.append(i);
      }
      testLog.trim(25);
      assertThat(testLog.file(0, ".log.deleted")).exists();
      testLog.load().assertExact();
      assertThat(testLog.file(0, ".log.deleted")).doesNotExist();
    }
  }

  @Test
  void load_logEndBelowStoredLogStart_nextAppendGetsLogStartOffset() {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory)) {
      testLog.append(1, 2, 3);
      testLog.storedStart = 10;
      testLog.load();

      assertThat(testLog.snapshot().logStartOffset()).isEqualTo(10);
      assertThat(testLog.snapshot().highWatermark()).isEqualTo(10);
      assertThat(testLog.append(4).startOffset()).isEqualTo(10);
      testLog.reopen();
      testLog.records.removeIf(record -> record.offset() < 10);
      testLog.assertExact();
      assertThat(testLog.snapshot().damages()).isEmpty();
    }
  }

  @Test
  void timeRetention_keepsSegmentUntilItsLargestTimestampExpires() throws IOException {
    try (LeaderLogFixture testLog =
        LeaderLogFixture.open(directory, "retention.ms", HOUR_MS, "segment.ms", 1)) {
      testLog.setClock(NOW_MS);
      testLog.append(NOW_MS - 2 * HOUR_MS, NOW_MS - HOUR_MS / 2);
      testLog.append(NOW_MS);
      assertThat(testLog.baseOffsets()).containsExactly(0L, 2L);
      // The file's modification time is ignored.
      Files.setLastModifiedTime(
          testLog.file(0, ".log"), java.nio.file.attribute.FileTime.fromMillis(0));
      testLog.retain();
      testLog.setClock(NOW_MS + HOUR_MS / 2);
      testLog.retain();
      assertThat(testLog.snapshot().logStartOffset()).isZero();

      testLog.setClock(NOW_MS + HOUR_MS / 2 + 1);
      testLog.retain();
      assertThat(testLog.snapshot().logStartOffset()).isEqualTo(2);
      assertThat(testLog.storedStart).isEqualTo(2);
      assertThat(testLog.events).contains("trimmed 2 retention");
      testLog.assertExact();
      testLog.load().assertExact();
    }
  }

  @Test
  void timeRetention_allRecordsExpired_leavesOneEmptySegment() {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory, "retention.ms", HOUR_MS)) {
      testLog.append(1, 2, 3);
      testLog.setClock(10 * HOUR_MS);
      testLog.retain();

      assertThat(testLog.baseOffsets()).containsExactly(3L);
      testLog.assertExact();
      testLog.load().assertExact();
      testLog.retain();
      assertThat(testLog.append(5).startOffset()).isEqualTo(3);
      testLog.reopen().assertExact();
    }
  }

  @Test
  void timeRetention_futureTimestamp_keepsSegmentUnlessFutureTimestampsAreIgnored() {
    long now = NOW_MS;
    for (String policy : List.of("block", "ignore")) {
      try (LeaderLogFixture testLog =
          LeaderLogFixture.open(
              directory.resolve(policy),
              "retention.ms",
              HOUR_MS,
              "retention.future.timestamps",
              policy,
              "segment.ms",
              HOUR_MS)) {
        testLog.setClock(now);
        testLog.append(now - 3 * HOUR_MS, now + 100 * HOUR_MS, now - 2 * HOUR_MS);
        testLog.append(now + 300 * HOUR_MS);
        assertThat(testLog.baseOffsets()).hasSize(2);
        testLog.retain();
        assertThat(testLog.snapshot().logStartOffset()).isEqualTo(policy.equals("block") ? 0 : 3);
        assertThat(testLog.events.contains("blocked 0 " + (now + 100 * HOUR_MS)))
            .isEqualTo(policy.equals("block"));
        testLog.reopen().assertExact();
      }
    }
  }

  @Test
  void sizeRetention_deletesOldestSegmentsButKeepsAtLeastRetentionBytes() {
    List<Long> starts = new ArrayList<>();
    try (LeaderLogFixture testLog =
        LeaderLogFixture.open(
            directory, "segment.bytes", 1024, "retention.bytes", 2048, "retention.ms", -1)) {
      for (int i = 0; i < 60; i++) {
        testLog.append(i);
      }
      long total = testLog.snapshot().sizeBytes();
      long first = testLog.snapshot().segments().get(0).sizeBytes();
      testLog.retain();
      long remainingBytes = testLog.snapshot().sizeBytes();

      assertThat(remainingBytes).isBetween(2048L, 2048 + first - 1).isLessThan(total);
      testLog.assertExact();
      starts.add(testLog.snapshot().logStartOffset());
      testLog.retain();
      starts.add(testLog.snapshot().logStartOffset());
      testLog.load().assertExact();
      starts.add(testLog.snapshot().logStartOffset());
    }
    assertThat(starts.stream().distinct()).hasSize(1);
  }

  @Test
  void retention_withoutLimits_keepsAllRecords() {
    try (LeaderLogFixture testLog =
        LeaderLogFixture.open(
            directory, "retention.ms", -1, "retention.bytes", -1, "segment.ms", 1)) {
      testLog.append(1);
      testLog.append(100);
      testLog.setClock(Long.MAX_VALUE / 2);
      testLog.retain();
      testLog.assertExact();
      assertThat(testLog.snapshot().logStartOffset()).isZero();
    }
  }
}
