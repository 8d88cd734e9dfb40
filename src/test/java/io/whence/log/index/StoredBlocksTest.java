package io.whence.log.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.log.LogSnapshot;
import io.whence.log.leader.LeaderLogFixture;
import io.whence.log.segment.LogEnvironment;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import io.whence.testkit.OracleRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredBlocksTest {
  @TempDir Path directory;

  /** Opens a log of several multi-block segments whose block indexes are never cached. */
  private LeaderLogFixture open() {
    LeaderLogFixture testLog =
        LeaderLogFixture.open(directory, "segment.bytes", 2048, "index.interval.bytes", 100);
    Random random = new Random(5);
    for (int i = 0; i < 60; i++) {
      testLog.append(random.nextInt(500), random.nextInt(500));
    }
    testLog.memory = LeaderLogFixture.memoryOf(new BlockIndexCache(0));
    return testLog.reopen();
  }

  @Test
  void inactiveSegments_keepBlockIndexOnDiskAfterRollAndAfterReopen() {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory, "segment.bytes", 1024)) {
      for (int i = 0; i < 30; i++) {
        testLog.append(i, i);
      }
      assertSealedIndexesOnDisk(testLog);
      testLog.reopen();
      assertSealedIndexesOnDisk(testLog);
    }
  }

  private static void assertSealedIndexesOnDisk(LeaderLogFixture testLog) {
    List<BlockSource> blocks =
        testLog.snapshot().views().stream().map(view -> view.index().blocks()).toList();
    assertThat(blocks).hasSizeGreaterThan(3);
    assertThat(blocks.subList(0, blocks.size() - 1)).hasOnlyElementsOfType(StoredBlocks.class);
    assertThat(blocks.get(blocks.size() - 1)).isInstanceOf(BlockIndex.class);
  }

  @Test
  void blockIndexCorruptedWhileLogIsOpen_isRebuiltAndLookupsStayCorrect() throws IOException {
    try (LeaderLogFixture testLog = open()) {
      Path file = testLog.file(0, ".blockindex");
      byte[] validBytes = Files.readAllBytes(file);
      byte[] otherSegmentBytes =
          Files.readAllBytes(testLog.file(testLog.baseOffsets().get(1), ".blockindex"));
      for (byte[] invalid : corruptVariants(validBytes, otherSegmentBytes)) {
        Files.write(file, invalid);

        testLog.snapshot().views().get(0).index().blocks().load();

        assertThat(Files.readAllBytes(file)).isEqualTo(validBytes);
      }
      Files.write(file, otherSegmentBytes);
      testLog.assertExact();
      Files.delete(file);
      testLog.assertExact();
      assertThat(Files.readAllBytes(file)).isEqualTo(validBytes);
    }
  }

  private static List<byte[]> corruptVariants(byte[] validBytes, byte[] otherSegmentBytes) {
    List<byte[]> invalid = new ArrayList<>(List.of(new byte[0], otherSegmentBytes));
    invalid.add(Arrays.copyOf(validBytes, validBytes.length + 1));
    invalid.add(Arrays.copyOf(validBytes, validBytes.length - 1));
    for (int i = 0; i < validBytes.length; i += 7) {
      byte[] flipped = validBytes.clone();
      flipped[i] ^= 1;
      invalid.add(flipped);
    }
    return invalid;
  }

  @Test
  void loadBlockIndex_indexMissingAndLogCorrupt_failsWithDamagedLogError() throws IOException {
    try (LeaderLogFixture testLog = open()) {
      Path log = testLog.file(0, ".log");
      byte[] bytes = Files.readAllBytes(log);
      bytes[bytes.length - 5] ^= 1;
      Files.write(log, bytes);
      Files.delete(testLog.file(0, ".blockindex"));
      BlockSource blocks = testLog.snapshot().views().get(0).index().blocks();

      assertThatThrownBy(blocks::load)
          .isInstanceOfSatisfying(
              WhenceException.class,
              failure -> assertThat(failure.reason()).isEqualTo(ErrorReason.DAMAGED_LOG));
      assertThat(testLog.file(0, ".blockindex")).doesNotExist();
    }
  }

  @Test
  void loadBlockIndex_logFileReplacedByDifferentValidLog_fails(@TempDir Path otherDirectory)
      throws IOException {
    try (LeaderLogFixture testLog = open();
        LeaderLogFixture otherLog = LeaderLogFixture.open(otherDirectory, "segment.bytes", 2048)) {
      while (otherLog.baseOffsets().size() < 2) {
        otherLog.append(1, 2);
      }
      Files.delete(testLog.file(0, ".blockindex"));
      Files.copy(
          otherLog.file(0, ".log"),
          testLog.file(0, ".log"),
          java.nio.file.StandardCopyOption.REPLACE_EXISTING);
      BlockSource blocks = testLog.snapshot().views().get(0).index().blocks();

      assertThatThrownBy(blocks::load).isInstanceOf(WhenceException.class);
    }
  }

  @Test
  void snapshotTakenBeforeLogStartAdvances_isReadableUntilSegmentFilesAreDeleted()
      throws IOException {
    try (LeaderLogFixture testLog = open()) {
      LogSnapshot before = testLog.snapshot();
      List<OracleRecord> records = List.copyOf(testLog.records);

      testLog.trim(testLog.baseOffsets().get(3));

      assertThat(testLog.file(0, ".blockindex")).doesNotExist();
      LeaderLogFixture.assertExact(before, records);
      testLog.disk.resetReadBytes();
      before.views().get(0).index().blocks().load();
      assertThat(testLog.disk.readBytes()).as("bytes read from the .log file").isZero();
      for (LogEnvironment.Deletion deletion : testLog.deletions) {
        deletion.run();
      }
      assertThat(filesEndingIn(".deleted")).isEmpty();
    }
  }

  @Test
  void snapshotTakenBeforeCompaction_neverUsesIndexOfReplacementSegment() throws IOException {
    try (LeaderLogFixture testLog = open()) {
      LogSnapshot before = testLog.snapshot();
      List<OracleRecord> records = List.copyOf(testLog.records);
      long activeBase = testLog.baseOffsets().get(testLog.baseOffsets().size() - 1);

      long removed = testLog.log().compact((batch, record) -> record.offset() % 3 == 0);

      assertThat(removed).isPositive();
      assertThat(testLog.file(0, ".blockindex")).exists();
      LeaderLogFixture.assertExact(before, records);
      // The old snapshot stays correct even if its index file is overwritten, and it does not
      // modify the replacement segment's index file.
      byte[] replacementIndex = Files.readAllBytes(testLog.file(0, ".blockindex"));
      for (Path renamedFile : filesEndingIn(".deleted")) {
        if (renamedFile.toString().contains(".blockindex")) {
          Files.copy(
              testLog.file(0, ".blockindex"),
              renamedFile,
              java.nio.file.StandardCopyOption.REPLACE_EXISTING);
        }
      }
      LeaderLogFixture.assertExact(before, records);
      assertThat(Files.readAllBytes(testLog.file(0, ".blockindex"))).isEqualTo(replacementIndex);
      testLog.records.removeIf(r -> r.offset() < activeBase && r.offset() % 3 != 0);
      testLog.assertExact();
      testLog.reopen().assertExact();
      assertThat(filesEndingIn(".deleted")).isEmpty();
    }
  }

  @Test
  void loadBlockIndex_afterLogIsClosed_failsWithoutWritingIndexFile() throws IOException {
    LeaderLogFixture testLog = open();
    BlockSource blocks = testLog.snapshot().views().get(0).index().blocks();
    Files.delete(testLog.file(0, ".blockindex"));
    testLog.close();

    assertThatThrownBy(blocks::load).isInstanceOf(WhenceException.class);
    assertThat(testLog.file(0, ".blockindex")).doesNotExist();
  }

  private List<Path> filesEndingIn(String suffix) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> file.toString().endsWith(suffix)).toList();
    }
  }
}
