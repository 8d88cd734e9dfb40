package io.whence.log.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.log.TestLogs;
import io.whence.model.OffsetRange;
import io.whence.testkit.ManualClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests when an append starts a new segment. */
class SegmentRollTest {
  private static final long NOW = 1_700_000_000_000L;
  private static final long HOUR = 3_600_000;

  private final ManualClock clock = new ManualClock(NOW);
  @TempDir private Path directory;

  @Test
  void append_batchWouldExceedSegmentBytes_rollsNewSegment() {
    int batch;
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory.resolve("a"))) {
      testLog.append(1);
      batch = (int) testLog.snapshot().sizeBytes();
    }
    // The first log's segment is slightly too small for 20 batches. The second fits exactly 20.
    try (LeaderLogFixture testLog =
            LeaderLogFixture.open(directory.resolve("b"), "segment.bytes", 20 * (batch - 1));
        LeaderLogFixture exactFit =
            LeaderLogFixture.open(directory.resolve("c"), "segment.bytes", 20 * batch)) {
      for (int i = 0; i < 20; i++) {
        testLog.append(1);
        exactFit.append(1);
      }
      assertThat(testLog.baseOffsets()).containsExactly(0L, 19L);
      assertThat(exactFit.baseOffsets()).containsExactly(0L);
      exactFit.append(1);
      assertThat(exactFit.baseOffsets()).containsExactly(0L, 20L);
      testLog.reopen().assertExact();
      exactFit.reopen().assertExact();
    }
  }

  @Test
  void append_recordTimestampsSpanMoreThanSegmentMs_rollsSegmentRegardlessOfWallClock() {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory, "segment.ms", 1000)) {
      testLog.append(10_000);
      testLog.setClock(900_000_000);
      testLog.append(11_000);
      testLog.append(100); // An earlier timestamp does not roll.
      assertThat(testLog.baseOffsets()).containsExactly(0L);
      testLog.append(11_001);
      assertThat(testLog.baseOffsets()).containsExactly(0L, 3L);
      testLog.reopen().assertExact();
    }
  }

  @Test
  void append_toEmptySegmentOlderThanSegmentMs_doesNotRollNewSegment() {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory, "segment.ms", 1)) {
      testLog.setClock(Long.MAX_VALUE / 2);
      testLog.append(5);
      assertThat(testLog.baseOffsets()).containsExactly(0L);
    }
  }

  @Test
  void append_offsetOrTimeIndexFull_rollsNewSegment() {
    // An index of 36 bytes fits 4 offset entries or 3 time entries. One time entry is reserved for
    // the entry that is written when the segment is sealed.
    try (LeaderLogFixture increasingTimes =
            LeaderLogFixture.open(
                directory.resolve("a"), "index.interval.bytes", 0, "segment.index.bytes", 36);
        LeaderLogFixture constantTimes =
            LeaderLogFixture.open(
                directory.resolve("b"), "index.interval.bytes", 0, "segment.index.bytes", 36)) {
      for (int i = 0; i < 10; i++) {
        increasingTimes.append(100 + i);
        constantTimes.append(100);
      }
      assertThat(increasingTimes.baseOffsets()).containsExactly(0L, 3L, 6L, 9L);
      assertThat(constantTimes.baseOffsets()).containsExactly(0L, 5L);
      increasingTimes.reopen().assertExact();
      constantTimes.reopen().assertExact();
    }
  }

  @Test
  void append_batchExceedsRemainingSpace_rollsSegment() {
    try (ManualClockLog log = open()) {
      assertThat(log.append(NOW, NOW, NOW)).isCompletedWithValue(new OffsetRange(0, 3));
      assertThat(log.append(NOW)).isCompletedWithValue(new OffsetRange(3, 4));

      assertThat(log.baseOffsets()).containsExactly(0L, 3L);
    }
    try (ManualClockLog log = open()) {
      assertThat(TestLogs.offsets(log.log().snapshot())).isEqualTo(List.of(0L, 1L, 2L, 3L));
    }
  }

  @Test
  void timeBasedRoll_usesRecordTimestampsInsteadOfWallClock() {
    try (ManualClockLog log = open("segment.bytes", 1 << 20, "segment.ms", HOUR)) {
      log.append(NOW);
      clock.advance(10 * HOUR);
      log.append(NOW + HOUR);
      log.append(NOW - 5 * HOUR);
      assertThat(log.baseOffsets()).containsExactly(0L);

      log.append(NOW + HOUR + 1);
      assertThat(log.baseOffsets()).containsExactly(0L, 3L);
    }
  }

  @Test
  void sizeBasedRoll_fillsSegmentToExactlySegmentBytes() throws IOException {
    long size;
    try (ManualClockLog log = open()) {
      log.append(NOW);
      size = log.log().snapshot().sizeBytes();
    }
    try (ManualClockLog log =
        new ManualClockLog(
            Files.createDirectory(directory.resolve("full")), clock, "segment.bytes", 10 * size)) {
      for (int i = 0; i < 11; i++) {
        log.append(NOW);
      }
      assertThat(log.baseOffsets()).containsExactly(0L, 10L);
    }
    try (ManualClockLog log =
        new ManualClockLog(
            Files.createDirectory(directory.resolve("short")),
            clock,
            "segment.bytes",
            10 * size - 1)) {
      for (int i = 0; i < 11; i++) {
        log.append(NOW);
      }
      assertThat(log.baseOffsets()).containsExactly(0L, 9L);
    }
  }

  private ManualClockLog open(Object... settings) {
    return ManualClockLog.withSmallSegments(directory, clock, settings);
  }
}
