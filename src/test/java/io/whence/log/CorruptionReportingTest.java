package io.whence.log;

import static io.whence.model.IsolationLevel.READ_UNCOMMITTED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.log.file.SegmentNames;
import io.whence.log.index.BlockIndexCache;
import io.whence.log.leader.LeaderLogFixture;
import io.whence.log.segment.LogSegment;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Corruption found by a read is reported once per segment, and counted until it is trimmed. */
class CorruptionReportingTest {
  @TempDir private Path directory;

  /** Creates an intact log with several segments. */
  private LeaderLogFixture createLog() {
    LeaderLogFixture testLog = LeaderLogFixture.open(directory, "segment.bytes", 1024);
    for (int i = 0; testLog.baseOffsets().size() < 4; i++) {
      testLog.append(1000 + i, 1000 + i);
    }
    return testLog;
  }

  /** Corrupts a segment's last batch and returns its position. */
  private static long corruptLastBatch(LeaderLogFixture testLog, long baseOffset)
      throws IOException {
    Path log = testLog.file(baseOffset, SegmentNames.LOG);
    byte[] bytes = Files.readAllBytes(log);
    int last = 0;
    for (int next = 0; next < bytes.length; next += ByteBuffer.wrap(bytes).getInt(next + 8) + 12) {
      last = next;
    }
    bytes[bytes.length - 1] ^= 0x20;
    Files.write(log, bytes);
    return last;
  }

  private static void assertReadFails(LeaderLogFixture testLog, long offset) {
    assertThatThrownBy(
            () ->
                testLog
                    .snapshot()
                    .read(offset, 1000, Long.MAX_VALUE, READ_UNCOMMITTED, Cancellation.NONE))
        .isInstanceOfSatisfying(
            WhenceException.class, e -> assertThat(e.reason()).isEqualTo(ErrorReason.DAMAGED_LOG));
  }

  @Test
  void readOfCorruptBatch_reportsCorruptionOnceWithFileAndPosition() throws IOException {
    try (LeaderLogFixture testLog = createLog()) {
      assertThat(DetectedCorruption.count(testLog.snapshot())).isZero();
      long second = testLog.baseOffsets().get(1);
      long position = corruptLastBatch(testLog, second);

      for (int i = 0; i < 5; i++) {
        assertReadFails(testLog, second);
      }

      Path log = testLog.file(second, SegmentNames.LOG);
      assertThat(testLog.damages)
          .singleElement()
          .asString()
          .matches(
              "\\Q"
                  + log
                  + " at byte "
                  + position
                  + "\\E: expected CRC-32C 0x[0-9a-f]{8}, found .*0x[0-9a-f]{8}.*");
      assertThat(testLog.warnings).isEmpty();
      assertThat(DetectedCorruption.count(testLog.snapshot())).isEqualTo(1);
      assertThat(DetectedCorruption.firstOffset(testLog.snapshot())).hasValue(second);
    }
  }

  @Test
  void corruptSegmentCount_increasesOnFailedReadsAndDecreasesWhenSegmentsAreDeleted()
      throws IOException {
    try (LeaderLogFixture testLog = createLog()) {
      List<Long> bases = testLog.baseOffsets();
      corruptLastBatch(testLog, bases.get(0));
      corruptLastBatch(testLog, bases.get(1));
      assertReadFails(testLog, bases.get(0));
      assertReadFails(testLog, bases.get(1));

      assertThat(testLog.damages).hasSize(2).doesNotHaveDuplicates();
      assertThat(DetectedCorruption.count(testLog.snapshot())).isEqualTo(2);
      testLog.trim(bases.get(1));
      assertThat(DetectedCorruption.count(testLog.snapshot())).isEqualTo(1);
      testLog.trim(bases.get(2));
      assertThat(DetectedCorruption.count(testLog.snapshot())).isZero();
    }
  }

  @Test
  void corruptionFoundAtStartup_isCountedUntilCorruptRecordsAreDeleted() throws IOException {
    try (LeaderLogFixture testLog = createLog()) {
      long second = testLog.baseOffsets().get(1);
      corruptLastBatch(testLog, second);
      LogSegment.deleteIndexes(directory, second);

      testLog.load();

      assertThat(testLog.snapshot().damages()).hasSize(1);
      assertThat(testLog.damages).as("startup reports corruption as a warning instead").isEmpty();
      assertThat(DetectedCorruption.count(testLog.snapshot())).isEqualTo(1);
      testLog.trim(testLog.snapshot().damages().get(0).range().endOffset());
      assertThat(DetectedCorruption.count(testLog.snapshot())).isZero();
    }
  }

  /** The read has to rebuild the deleted index, and that scan finds the corruption. */
  @Test
  void indexRebuildOfCorruptSegment_reportsCorruptionOnce() throws IOException {
    LeaderLogFixture testLog = createLog();
    testLog.close();
    testLog.recoveryPoint = testLog.records.size();
    testLog.memory = LeaderLogFixture.memoryOf(new BlockIndexCache(0));
    try (LeaderLogFixture reloaded = testLog.load()) {
      corruptLastBatch(reloaded, 0);
      LogSegment.deleteIndexes(directory, 0);

      assertReadFails(reloaded, 0);
      assertReadFails(reloaded, 0);

      assertThat(reloaded.damages).hasSize(1);
      assertThat(DetectedCorruption.count(reloaded.snapshot())).isEqualTo(1);
    }
  }

  @Test
  void readOfTruncatedLogFile_reportsCorruptionOnce() throws IOException {
    try (LeaderLogFixture testLog = createLog()) {
      Path log = testLog.file(0, SegmentNames.LOG);
      byte[] bytes = Files.readAllBytes(log);
      Files.write(log, List.<String>of());

      assertReadFails(testLog, 0);
      assertReadFails(testLog, 0);

      assertThat(testLog.damages)
          .containsExactly(
              log
                  + " at byte 0: expected at least "
                  + bytes.length
                  + " bytes, found the end of the file");
    }
  }
}
