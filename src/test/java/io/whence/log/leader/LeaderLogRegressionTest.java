package io.whence.log.leader;

import static io.whence.model.Cancellation.NONE;
import static io.whence.model.IsolationLevel.READ_UNCOMMITTED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.log.TestLogs;
import io.whence.log.file.SegmentNames;
import io.whence.log.index.BlockIndexFile;
import io.whence.log.index.TimestampHealth;
import io.whence.model.ErrorReason;
import io.whence.model.OffsetRange;
import io.whence.model.Outcome;
import io.whence.model.Position;
import io.whence.model.Position.AtOrAfter;
import io.whence.model.Position.Earliest;
import io.whence.model.Position.Latest;
import io.whence.model.Resolution;
import io.whence.model.WhenceException;
import io.whence.resolve.LogResolver;
import io.whence.testkit.Directories;
import io.whence.testkit.ManualClock;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Regression tests for the leader log, based on bugs that users reported in other projects. */
class LeaderLogRegressionTest {
  private static final long NOW = 1_700_000_000_000L;
  private static final long HOUR = 3_600_000;

  private final ManualClock clock = new ManualClock(NOW);

  @TempDir Path directory;

  @Test
  void latestOffset_excludesRecordsThatAreNotYetFsynced() {
    try (ManualClockLog log = open()) {
      for (int i = 0; i < 10; i++) {
        log.append(NOW);
      }
      log.pauseDisk();
      CompletableFuture<OffsetRange> pending = log.append(NOW + 1, NOW + 2, NOW + 3);

      assertThat(resolve(log, new Latest()).offset()).isEqualTo(10);
      assertThat(resolve(log, new AtOrAfter(NOW + 1)).outcome()).isEqualTo(Outcome.AFTER_END);
      assertThat(pending).isNotDone();

      log.resumeDisk();
      assertThat(resolve(log, new Latest()).offset()).isEqualTo(13);
      assertThat(resolve(log, new AtOrAfter(NOW + 1)).offset()).isEqualTo(10);
      assertThat(pending).isCompletedWithValue(new OffsetRange(10, 13));
    }
  }

  @Test
  void allRecordsExpired_earliestOffsetEqualsLatestOffset() {
    try (ManualClockLog log = open("retention.ms", HOUR)) {
      for (int i = 0; i < 10; i++) {
        log.append(NOW);
      }

      log.retainAfter(HOUR + 1);

      assertThat(resolve(log, new Earliest()).offset()).isEqualTo(10);
      assertThat(resolve(log, new Latest()).offset()).isEqualTo(10);
      Resolution result = resolve(log, new AtOrAfter(0));
      assertThat(result.outcome()).isEqualTo(Outcome.EMPTY);
      assertThat(result.bounds().endOffset()).isEqualTo(10);
      assertThat(result.affectedByDeletion()).isTrue();
    }
  }

  @Test
  void lookup_timestampAfterLastRecord_returnsLogEndOffset() {
    try (ManualClockLog log = open()) {
      for (int i = 0; i < 10; i++) {
        log.append(NOW);
      }
      Resolution result = resolve(log, new AtOrAfter(NOW + 1));
      log.append(NOW + 1);

      assertThat(result.outcome()).isEqualTo(Outcome.AFTER_END);
      assertThat(result.bounds().endOffset()).isEqualTo(10);
      assertThat(resolve(log, new AtOrAfter(NOW + 1)).offset()).isEqualTo(10);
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
      assertThat(resolve(log, new AtOrAfter(NOW + 1)).offset()).isEqualTo(1);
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
      assertThat(resolve(log, new AtOrAfter(NOW)).offset()).isZero();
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
    Path copy =
        crashDirectory.resolve(
            directory.getFileName()); // Keep the directory name, because the index files use it to
    // identify their partition.
    try (ManualClockLog log = open("segment.bytes", 1 << 20)) {
      for (int i = 0; i < 100; i++) {
        log.append(NOW + i);
      }
      Directories.copy(directory, copy); // Copying an open log simulates a crash.
    }
    corruptByte(SegmentNames.path(copy, 0, SegmentNames.LOG), 200);

    try (ManualClockLog log = new ManualClockLog(copy, clock)) {
      assertThat(log.log().snapshot().damages()).isEmpty();
      assertThat(resolve(log, new Latest()).offset()).isEqualTo(100);
      assertThat(resolve(log, new AtOrAfter(NOW + 99)).offset()).isEqualTo(99);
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
        assertThatThrownBy(() -> resolve(log, new AtOrAfter(NOW)))
            .isInstanceOf(WhenceException.class);
        log.append(NOW + 10 + attempt);
      }
    }
  }

  @Test
  void logAppendTimeTopic_ignoresFutureProducerTimestamp() {
    long in2099 = 4_070_908_800_000L;
    try (ManualClockLog log = open("message.timestamp.type", "LogAppendTime")) {
      log.append(in2099, in2099 + 1);

      Resolution result = resolve(log, new AtOrAfter(NOW - 1000));
      assertThat(result.offset()).isZero();
      assertThat(Objects.requireNonNull(result.record()).timestampMs()).isEqualTo(NOW);
      assertThat(resolve(log, new AtOrAfter(NOW + 1)).outcome()).isEqualTo(Outcome.AFTER_END);
      TimestampHealth times = log.log().snapshot().segments().get(0).timestamps();
      assertThat(times.minTimestampMs()).hasValue(NOW);
      assertThat(times.maxTimestampMs()).hasValue(NOW);
    }
  }

  @Test
  void append_timestampInNanoseconds_failsWithErrorIdentifyingTheRecord() {
    try (ManualClockLog log = open()) {
      CompletableFuture<OffsetRange> append = log.append(NOW, 1_700_000_000_000_000_000L);

      assertThat(append).isCompletedExceptionally();
      assertThatThrownBy(append::join)
          .isInstanceOf(CompletionException.class)
          .cause()
          .isInstanceOfSatisfying(
              WhenceException.class,
              failure -> {
                assertThat(failure.reason()).isEqualTo(ErrorReason.INVALID_TIMESTAMP);
                assertThat(failure.metadata()).containsEntry("record_index", "1");
              });
      assertThat(resolve(log, new Latest()).offset()).isZero();
    }
    try (ManualClockLog log = open("message.timestamp.after.max.ms", Long.MAX_VALUE)) {
      log.append(NOW, 1_700_000_000_000_000_000L);
      assertThat(resolve(log, new AtOrAfter(NOW + 1)).offset()).isEqualTo(1);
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
  void sizeBasedRoll_fillsSegmentToExactlySegmentBytes() {
    long size;
    try (ManualClockLog log = open()) {
      log.append(NOW);
      size = log.log().snapshot().sizeBytes();
    }
    try (ManualClockLog log = open(directory.resolve("full"), "segment.bytes", 10 * size)) {
      for (int i = 0; i < 11; i++) {
        log.append(NOW);
      }
      assertThat(log.baseOffsets()).containsExactly(0L, 10L);
    }
    try (ManualClockLog log = open(directory.resolve("short"), "segment.bytes", 10 * size - 1)) {
      for (int i = 0; i < 11; i++) {
        log.append(NOW);
      }
      assertThat(log.baseOffsets()).containsExactly(0L, 9L);
    }
  }

  private ManualClockLog open(Object... settings) {
    return settings.length > 0 && settings[0] instanceof Path otherDirectory
        ? new ManualClockLog(
            createDirectory(otherDirectory),
            clock,
            Arrays.copyOfRange(settings, 1, settings.length))
        : new ManualClockLog(directory, clock, withSmallSegments(settings));
  }

  private static Object[] withSmallSegments(Object[] settings) {
    Object[] all = Arrays.copyOf(new Object[] {"segment.bytes", 1024}, settings.length + 2);
    System.arraycopy(settings, 0, all, 2, settings.length);
    return all;
  }

  private static Path createDirectory(Path otherDirectory) {
    try {
      return Files.createDirectories(otherDirectory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Resolution resolve(ManualClockLog log, Position position) {
    return new LogResolver().resolve(log.log().snapshot(), position, READ_UNCOMMITTED, NONE);
  }

  private static void corruptByte(Path file, long position) throws IOException {
    try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
      bytes.seek(position);
      int old = bytes.read();
      bytes.seek(position);
      bytes.write(old ^ 0x55);
    }
  }
}
