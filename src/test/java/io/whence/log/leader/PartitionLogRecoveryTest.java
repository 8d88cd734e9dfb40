package io.whence.log.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.log.TestLogs;
import io.whence.log.file.Damage;
import io.whence.log.file.SegmentNames;
import io.whence.log.index.BlockIndexFile;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.Outcome;
import io.whence.model.Position;
import io.whence.model.Position.AtOrAfter;
import io.whence.model.Position.Latest;
import io.whence.model.WhenceException;
import io.whence.resolve.LogResolver;
import io.whence.testkit.Directories;
import io.whence.testkit.ManualClock;
import io.whence.testkit.OracleRecord;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PartitionLogRecoveryTest {
  private static final long NOW = 1_700_000_000_000L;
  private static final long HOUR = 3_600_000;

  private final ManualClock clock = new ManualClock(NOW);
  @TempDir private Path directory;

  @Test
  void recovery_lastBatchPartiallyWritten_truncatesToPreviousBatch() throws IOException {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory)) {
      testLog.append(10, 30, 20);
      long intactSize = testLog.snapshot().sizeBytes();
      List<OracleRecord> before = List.copyOf(testLog.records);
      testLog.append(5, 40);
      Path log = testLog.file(0, ".log");
      byte[] logBytes = Files.readAllBytes(log);
      for (int size = (int) intactSize; size < logBytes.length; size++) {
        Files.write(log, Arrays.copyOf(logBytes, size));
        testLog.warnings.clear();
        testLog.load();

        LeaderLogFixture.assertExact(testLog.snapshot(), before);
        assertThat(Files.size(log)).isEqualTo(intactSize);
        assertThat(testLog.snapshot().damages()).isEmpty();
        assertThat(testLog.warnings).hasSize(size == intactSize ? 0 : 1);
      }
      assertThat(testLog.appendAsync(7).join().startOffset()).isEqualTo(3);
    }
  }

  @ParameterizedTest
  @CsvSource({"zeros, 1", "zeros, 5000", "garbage, 1", "garbage, 61", "garbage, 5000"})
  void recovery_garbageAfterLastBatch_truncatesGarbage(String kind, int count) throws IOException {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory)) {
      testLog.append(10, 30, 20);
      byte[] garbage = new byte[count];
      if (kind.equals("garbage")) {
        new Random(7).nextBytes(garbage);
      }
      Files.write(testLog.file(0, ".log"), garbage, StandardOpenOption.APPEND);
      testLog.load().assertExact();

      assertThat(testLog.warnings).singleElement().asString().contains("truncating", ".log");
      testLog.append(1);
      testLog.reopen().assertExact();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {".index", ".timeindex", ".blockindex"})
  void recovery_corruptIndexFile_rebuildsItAndWarns(String suffix) throws IOException {
    try (LeaderLogFixture testLog =
        LeaderLogFixture.open(directory, "segment.bytes", 1024, "index.interval.bytes", 100)) {
      Random random = new Random(3);
      for (int i = 0; i < 30; i++) {
        testLog.append(random.nextInt(500), random.nextInt(500));
      }
      testLog.close();
      Path index = testLog.file(0, suffix);
      byte[] validIndex = Files.readAllBytes(index);
      byte[] longer = Files.readAllBytes(testLog.file(testLog.baseOffsets().get(1), suffix));
      byte[] flipped = validIndex.clone();
      flipped[validIndex.length / 2] ^= 0x10;
      for (byte[] corruptIndex :
          List.of(
              new byte[0],
              flipped,
              Arrays.copyOf(validIndex, validIndex.length + 12),
              Arrays.copyOf(validIndex, validIndex.length + 12_000),
              Arrays.copyOf(validIndex, validIndex.length / 2),
              Arrays.copyOf(validIndex, validIndex.length - 1),
              longer)) {
        Files.write(index, corruptIndex);
        testLog.warnings.clear();
        testLog.load().assertExact();

        assertThat(testLog.warnings).singleElement().asString().contains(index.toString());
        assertThat(Files.readAllBytes(index)).isEqualTo(validIndex);
        testLog.close();
      }
      Files.delete(index);
      testLog.warnings.clear();
      testLog.load().assertExact();
      assertThat(testLog.warnings).isEmpty();
      assertThat(Files.readAllBytes(index)).isEqualTo(validIndex);
    }
  }

  @Test
  void recovery_blockIndexFromAnotherLog_isIgnored() throws IOException {
    Path otherDirectory = directory.resolve("other");
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory.resolve("t"))) {
      try (LeaderLogFixture longer = LeaderLogFixture.open(otherDirectory)) {
        longer.append(5, 6);
        longer.append(7, 8, 9);
      }
      testLog.append(100, 200);
      testLog.append(300);
      testLog.close();
      Files.copy(
          otherDirectory.resolve(testLog.file(0, ".blockindex").getFileName()),
          testLog.file(0, ".blockindex"),
          StandardCopyOption.REPLACE_EXISTING);
      testLog.load().assertExact();
    }
  }

  @Test
  void recovery_indexFilesWithoutSegment_areDeleted() throws IOException {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory)) {
      testLog.append(1);
      testLog.close();
      Files.write(testLog.file(500, ".timeindex"), new byte[12]);
      Files.write(testLog.file(500, ".index"), new byte[8]);
      Files.write(testLog.file(500, ".blockindex"), new byte[8]);
      testLog.load().assertExact();
      assertThat(testLog.file(500, ".timeindex")).doesNotExist();
      assertThat(testLog.file(500, ".index")).doesNotExist();
      assertThat(testLog.file(500, ".blockindex")).doesNotExist();
    }
  }

  @Test
  void recovery_corruptLeaderEpochCheckpoint_isRebuilt() throws IOException {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory)) {
      testLog.append(1);
      Files.writeString(directory.resolve("leader-epoch-checkpoint"), "nonsense\n");
      testLog.load().assertExact();
      assertThat(testLog.warnings).singleElement().asString().contains("leader-epoch-checkpoint");
      assertThat(Files.readString(directory.resolve("leader-epoch-checkpoint")))
          .isEqualTo("0\n1\n0 0\n");
    }
  }

  @Test
  void recovery_corruptInactiveSegment_leavesFileUnchangedAndOnlyAffectedLookupsFail()
      throws IOException {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory, "segment.bytes", 1024)) {
      for (int i = 0; i < 40; i++) {
        testLog.append(1000 + i, 1000 + i);
      }
      Path log = testLog.file(0, ".log");
      int batch = (int) (testLog.snapshot().segments().get(0).sizeBytes() / 2);
      long position = corruptBatch(testLog, log, batch);
      byte[] damaged = Files.readAllBytes(log);
      deleteBlockIndex(testLog, 0);
      testLog.load();

      assertDamage(testLog, log, position);
      Damage damage = testLog.snapshot().damages().get(0);
      assertOnlyAffectedLookupsFail(testLog, damage);
      assertThat(Files.readAllBytes(log)).isEqualTo(damaged);

      testLog.append(5000);
      testLog.reopen();
      assertDamage(testLog, log, position);
      assertOnlyAffectedLookupsFail(testLog, damage);
      assertThat(Files.readAllBytes(log)).isEqualTo(damaged);
    }
  }

  @Test
  void recovery_corruptBatchBelowRecoveryPoint_reportsCorruptionAndStillAcceptsAppends()
      throws IOException {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory)) {
      for (int i = 0; i < 20; i++) {
        testLog.append(1000 + i, 1000 + i);
      }
      testLog.recoveryPoint = 40;
      Path log = testLog.file(0, ".log");
      long position = corruptBatch(testLog, log, (int) (testLog.snapshot().sizeBytes() / 2));
      testLog.load();

      assertDamage(testLog, log, position);
      Damage damage = testLog.snapshot().damages().get(0);
      assertThat(testLog.append(3000).startOffset()).isEqualTo(40);
      assertOnlyAffectedLookupsFail(testLog, damage);
      // The corruption must still be reported after closing the log has written an index
      // checkpoint.
      testLog.reopen();
      assertDamage(testLog, log, position);
      assertOnlyAffectedLookupsFail(testLog, damage);
    }
  }

  @Test
  void corruptTailBelowRecoveryPoint_appendsContinueInNewSegment() throws IOException {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory)) {
      for (int i = 0; i < 20; i++) {
        testLog.append(1000 + i, 1000 + i);
      }
      testLog.recoveryPoint = 40;
      Path log = testLog.file(0, ".log");
      byte[] bytes = Files.readAllBytes(log);
      int half = bytes.length / 20 * 10;
      Arrays.fill(bytes, half, bytes.length, (byte) 0);
      Files.write(log, bytes);
      testLog.load();

      assertThat(testLog.snapshot().damages())
          .singleElement()
          .satisfies(
              d -> {
                assertThat(d.range().startOffset()).isEqualTo(20);
                assertThat(d.range().endOffset()).isEqualTo(40);
                assertThat(d.position()).isEqualTo(half);
              });
      assertThat(testLog.append(9000).startOffset()).isEqualTo(40);
      testLog.reopen();
      assertThat(Files.readAllBytes(log)).isEqualTo(bytes);
      assertThat(testLog.snapshot().damages()).hasSize(1);
      assertOnlyAffectedLookupsFail(testLog, testLog.snapshot().damages().get(0));
    }
  }

  @Test
  void segmentTruncatedAtBatchBoundary_isReportedAsCorrupt() throws IOException {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory, "segment.bytes", 1024)) {
      for (int i = 0; i < 20; i++) {
        testLog.append(1000 + i);
      }
      long second = testLog.baseOffsets().get(1);
      Path log = testLog.file(0, ".log");
      byte[] bytes = Files.readAllBytes(log);
      Files.write(log, Arrays.copyOf(bytes, (int) (bytes.length / second * (second - 2))));
      testLog.load();

      assertThat(testLog.snapshot().damages())
          .singleElement()
          .satisfies(
              d -> {
                assertThat(d.range().startOffset()).isEqualTo(second - 2);
                assertThat(d.range().endOffset()).isEqualTo(second);
                assertThat(d.found()).contains("end of the file");
              });
      testLog.recoveryPoint = testLog.snapshot().highWatermark();
      Files.write(testLog.file(testLog.baseOffsets().get(1), ".log"), new byte[0]);
      testLog.load();
      assertThat(testLog.snapshot().damages()).hasSize(2);
      assertThat(testLog.append(1).startOffset()).isEqualTo(testLog.recoveryPoint);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void recovery_emptyLastSegmentOverlapsPreviousSegment_deletesEmptySegment(boolean crashed)
      throws IOException {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory, "segment.bytes", 2048)) {
      for (int i = 0; i < 6; i++) {
        testLog.append(1000 + i, 900 + i);
      }
      assertThat(testLog.baseOffsets()).hasSize(1);
      if (!crashed) {
        testLog.close();
        testLog.recoveryPoint = 12;
      }
      Files.createFile(testLog.file(6, ".log"));
      testLog.load();

      assertThat(testLog.file(6, ".log")).doesNotExist();
      assertThat(testLog.warnings).singleElement().asString().contains("deleted an empty segment");
      while (testLog.baseOffsets().size() < 3) {
        testLog.append(2000);
      }
      testLog.assertExact();
      testLog.reopen().assertExact();
    }
  }

  @Test
  void recovery_largeLogAfterCrash_scansOnlyDataWrittenSinceLastIndexCheckpoint()
      throws IOException {
    try (LeaderLogFixture testLog =
        LeaderLogFixture.open(directory, "max.message.bytes", 2 << 20)) {
      byte[] payload = new byte[1 << 20];
      for (int i = 0; i < 64; i++) {
        testLog.appendValue(payload, 1000 + i);
      }
      testLog.disk.resetReadBytes();
      testLog.load();
      assertThat(testLog.disk.readBytes()).isLessThan(18L << 20);
      testLog.disk.resetReadBytes();
      testLog.reopen();
      assertThat(testLog.disk.readBytes()).isLessThan(1024);
      assertThat(testLog.snapshot().highWatermark()).isEqualTo(64);
    }
  }

  @Test
  void recovery_oneOfTwentySegmentsHasCorruptIndexes_scansOnlyThatSegment() throws IOException {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory, "segment.bytes", 10_000)) {
      while (testLog.baseOffsets().size() < 20) {
        testLog.append(LongStream.range(0, 30).toArray());
      }
      testLog.close();
      for (String suffix : List.of(".index", ".timeindex", ".blockindex")) {
        Files.write(testLog.file(0, suffix), new byte[] {1, 2, 3});
      }
      testLog.disk.resetReadBytes();
      testLog.load();

      long first = testLog.snapshot().segments().get(0).sizeBytes();
      assertThat(testLog.disk.readBytes()).isBetween(first, first + 20 * 61);
      testLog.assertExact();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 1000})
  void timeIndexPaddedWithZeros_isRebuiltAndRetentionDeletesNoSegment(int entries)
      throws IOException {
    try (ManualClockLog log = open("retention.ms", HOUR)) {
      log.append(NOW);
      log.append(NOW + 5);
    }
    Path timeIndex = SegmentNames.path(directory, 0, SegmentNames.TIME_INDEX);
    byte[] originalIndex = Files.readAllBytes(timeIndex);
    Files.write(timeIndex, new byte[12 * entries], StandardOpenOption.APPEND);

    try (ManualClockLog log = open("retention.ms", HOUR)) {
      log.retainAfter(HOUR);

      assertThat(log.baseOffsets()).containsExactly(0L, 1L);
      assertThat(log.resolve(new AtOrAfter(NOW + 1)).offset()).isEqualTo(1);
      assertThat(Files.readAllBytes(timeIndex)).isEqualTo(originalIndex);
      assertThat(log.events()).singleElement().asString().contains(".timeindex");
    }
  }

  @Test
  void open_oneIndexCorrupt_scansOnlyThatSegment() throws IOException {
    try (ManualClockLog log = open()) {
      for (int i = 0; i < 20; i++) {
        log.append(NOW + i);
      }
    }
    corruptByte(SegmentNames.path(directory, 0, BlockIndexFile.SUFFIX), 60);
    corruptByte(SegmentNames.path(directory, 7, SegmentNames.LOG), 200);

    try (ManualClockLog log = open()) {
      // The corrupt segment was not read, so its corruption is undetected.
      assertThat(log.log().snapshot().damages()).isEmpty();
      assertThat(log.resolve(new AtOrAfter(NOW)).offset()).isZero();
      // Reading it fails rather than returning a wrong record.
      assertThatThrownBy(() -> TestLogs.offsets(log.log().snapshot()))
          .isInstanceOfSatisfying(
              WhenceException.class,
              failure -> assertThat(failure.reason()).isEqualTo(ErrorReason.DAMAGED_LOG));
    }
  }

  @Test
  void open_afterCrash_scansOnlyAfterTheCheckpoint(@TempDir Path crashDirectory)
      throws IOException {
    // Keep the directory name, because the index files use it to identify their partition.
    Path copy = crashDirectory.resolve(directory.getFileName());
    try (ManualClockLog log = open("segment.bytes", 1 << 20)) {
      for (int i = 0; i < 100; i++) {
        log.append(NOW + i);
      }
      Directories.copy(directory, copy); // Copying an open log simulates a crash.
    }
    corruptByte(SegmentNames.path(copy, 0, SegmentNames.LOG), 200);

    try (ManualClockLog log = new ManualClockLog(copy, clock)) {
      assertThat(log.log().snapshot().damages()).isEmpty();
      assertThat(log.resolve(new Latest()).offset()).isEqualTo(100);
      assertThat(log.resolve(new AtOrAfter(NOW + 99)).offset()).isEqualTo(99);
    }
  }

  @Test
  void corruptionFoundOnOpen_isReportedOnEveryReopen() throws IOException {
    try (ManualClockLog log = open("segment.bytes", 1 << 20)) {
      for (int i = 0; i < 3; i++) {
        log.append(NOW + i);
      }
    }
    corruptByte(SegmentNames.path(directory, 0, SegmentNames.LOG), 200);
    Files.delete(SegmentNames.path(directory, 0, BlockIndexFile.SUFFIX));

    for (int attempt = 0; attempt < 3; attempt++) {
      try (ManualClockLog log = open("segment.bytes", 1 << 20)) {
        assertThat(log.log().snapshot().damages()).as("reopen %d", attempt).hasSize(1);
        assertThatThrownBy(() -> log.resolve(new AtOrAfter(NOW)))
            .isInstanceOf(WhenceException.class);
        log.append(NOW + 10 + attempt);
      }
    }
  }

  private static void corruptByte(Path file, long position) throws IOException {
    try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
      bytes.seek(position);
      int old = bytes.read();
      bytes.seek(position);
      bytes.write(old ^ 0x55);
    }
  }

  private ManualClockLog open(Object... settings) {
    return ManualClockLog.withSmallSegments(directory, clock, settings);
  }

  private static long corruptBatch(LeaderLogFixture testLog, Path log, int nearPosition)
      throws IOException {
    byte[] bytes = Files.readAllBytes(log);
    int position = 0;
    int next = 0;
    while (next <= nearPosition) {
      position = next;
      next = position + 12 + ByteBuffer.wrap(bytes).getInt(position + 8);
    }
    bytes[position + 70] ^= 0x40;
    Files.write(log, bytes);
    return position;
  }

  private static void deleteBlockIndex(LeaderLogFixture testLog, long baseOffset)
      throws IOException {
    Files.delete(testLog.file(baseOffset, ".blockindex"));
  }

  private static void assertDamage(LeaderLogFixture testLog, Path log, long position) {
    assertThat(testLog.snapshot().damages())
        .singleElement()
        .satisfies(
            d -> {
              assertThat(d.path()).isEqualTo(log.toString());
              assertThat(d.position()).isEqualTo(position);
              assertThat(d.expected()).contains("CRC-32C");
              assertThat(d.found()).contains("CRC-32C");
              assertThat(d.range().endOffset() - d.range().startOffset()).isEqualTo(2);
            });
    assertThat(testLog.warnings)
        .anyMatch(warning -> warning.contains(log + " at byte " + position));
  }

  /**
   * Asserts that only lookups that depend on the corrupt range fail. Timestamps are increasing, so
   * a match before that range is not affected.
   */
  private static void assertOnlyAffectedLookupsFail(LeaderLogFixture log, Damage damage) {
    LogResolver resolver = new LogResolver();
    for (OracleRecord record : log.records) {
      Position position = new Position.AtOrAfter(record.timestampMs());
      boolean before = record.offset() < damage.range().startOffset();
      if (before) {
        assertThat(
                resolver.resolve(
                    log.snapshot(), position, IsolationLevel.READ_UNCOMMITTED, Cancellation.NONE))
            .satisfies(result -> assertThat(result.outcome()).isEqualTo(Outcome.FOUND))
            .satisfies(
                result ->
                    assertThat(result.record().timestampMs()).isEqualTo(record.timestampMs()));
      } else {
        assertThatThrownBy(
                () ->
                    resolver.resolve(
                        log.snapshot(),
                        position,
                        IsolationLevel.READ_UNCOMMITTED,
                        Cancellation.NONE))
            .isInstanceOfSatisfying(
                WhenceException.class,
                e -> assertThat(e.reason()).isEqualTo(ErrorReason.DAMAGED_LOG));
      }
      if (record.offset() >= damage.range().endOffset()) {
        Position backward = new Position.AtOrBefore(record.timestampMs());
        assertThat(
                resolver
                    .resolve(
                        log.snapshot(),
                        backward,
                        IsolationLevel.READ_UNCOMMITTED,
                        Cancellation.NONE)
                    .record()
                    .timestampMs())
            .isEqualTo(record.timestampMs());
      }
    }
  }
}
