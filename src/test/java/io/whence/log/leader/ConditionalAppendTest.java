package io.whence.log.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.model.ErrorReason;
import io.whence.model.OffsetRange;
import io.whence.model.WhenceException;
import io.whence.record.CompressionCodec;
import io.whence.record.SourceRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConditionalAppendTest {
  @TempDir private Path directory;

  @Test
  void append_expectedOffsetMatchesLogEnd_succeeds() {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory)) {
      testLog.expect(append(testLog, 0, 1).join(), 1);
      testLog.expect(append(testLog, 1, 2).join(), 2);

      testLog.reopen().assertExact();
      testLog.expect(append(testLog, 2, 3).join(), 3);
      testLog.assertExact();
    }
  }

  @Test
  void append_expectedOffsetDiffersFromLogEnd_failsWithConflictAndWritesNothing()
      throws IOException {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory)) {
      testLog.append(1, 2);
      long size = Files.size(testLog.file(0, ".log"));

      for (long expected : new long[] {0, 1, 3, Long.MAX_VALUE, -1}) {
        WhenceException failure = LeaderLogFixture.failureOf(append(testLog, expected, 5));
        assertThat(failure.reason()).isEqualTo(ErrorReason.CONFLICT);
        assertThat(failure.metadata())
            .containsEntry("expected", String.valueOf(expected))
            .containsEntry("next_offset", "2");
      }
      assertThat(Files.size(testLog.file(0, ".log"))).isEqualTo(size);
      testLog.assertExact();
    }
  }

  @Test
  void append_expectedOffsetFollowsUnflushedRecords_succeeds() {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory)) {
      testLog.holdFlushes();
      CompletableFuture<OffsetRange> first = append(testLog, 0, 1);
      CompletableFuture<OffsetRange> second = append(testLog, 1, 2);
      testLog.releaseFlushes();

      testLog.expect(first.join(), 1);
      testLog.expect(second.join(), 2);
      testLog.assertExact();
    }
  }

  @Test
  void append_expectedOffsetIsAfterBatchThatFailedToFlush_failsWithConflict() {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory)) {
      testLog.append(1);
      testLog.disk.failForce("Input/output error");
      assertThat(LeaderLogFixture.failureOf(append(testLog, 1, 2)).reason())
          .isEqualTo(ErrorReason.STORAGE_ERROR);

      assertThat(LeaderLogFixture.failureOf(append(testLog, 2, 3)).reason())
          .isEqualTo(ErrorReason.CONFLICT);
      testLog.expect(append(testLog, 1, 4).join(), 4);
      testLog.assertExact();
      testLog.load().assertExact();
    }
  }

  @Test
  void append_expectedOffsetIsAfterFailedBatchStillOnDisk_failsWithConflict() {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory)) {
      testLog.append(1);
      testLog.disk.failForce("Input/output error");
      testLog.disk.failTruncate("Input/output error");
      append(testLog, 1, 2);

      assertThat(LeaderLogFixture.failureOf(append(testLog, 2, 3)).reason())
          .isEqualTo(ErrorReason.CONFLICT);
      testLog.expect(append(testLog, 1, 4).join(), 4);
      testLog.assertExact();
    }
  }

  @Test
  void append_withExpectedOffsetAcrossSegmentRolls_succeeds() {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory, "segment.bytes", 1024)) {
      for (int i = 0; i < 40; i++) {
        testLog.expect(append(testLog, i, i).join(), i);
      }
      assertThat(testLog.baseOffsets()).hasSizeGreaterThan(2);
      testLog.assertExact();
    }
  }

  private static CompletableFuture<OffsetRange> append(
      LeaderLogFixture testLog, long expectedBaseOffset, long timestampMs) {
    SourceRecord record = new SourceRecord(timestampMs, null, new byte[20], List.of());
    return testLog
        .log()
        .append(new AppendBatch(List.of(record), CompressionCodec.NONE), expectedBaseOffset)
        .toCompletableFuture();
  }
}
