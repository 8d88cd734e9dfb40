package io.whence.log.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.whence.log.LogSnapshot;
import io.whence.log.SegmentInfo;
import io.whence.log.file.FaultyDisk;
import io.whence.log.file.SegmentNames;
import io.whence.log.segment.LogEnvironment;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CompactionTest {
  @TempDir private Path directory;

  private CompactedLog open(Object... settings) {
    Object[] all = Stream.concat(Stream.of("segment.bytes", 1024), Stream.of(settings)).toArray();
    return new CompactedLog(directory, new Random(5), all);
  }

  @Test
  void compact_onlyActiveSegmentExists_removesNothing() {
    try (CompactedLog log = open()) {
      assertThat(log.compact(offset -> false)).isZero();
      log.appendRandom(1);
      assertThat(log.compact(offset -> false)).isZero();
      log.assertExact();
    }
  }

  @Test
  void compact_removingAllRecords_leavesOneEmptyBatchSpanningTheOffsets() throws IOException {
    try (CompactedLog log = open()) {
      log.appendRandom(60);
      long active = last(log.fixture.baseOffsets());

      assertThat(log.compact(offset -> false)).isEqualTo(active);

      log.assertExact();
      assertThat(log.fixture.baseOffsets()).containsExactly(0L, active);
      assertThat(Files.size(log.fixture.file(0, ".log"))).isEqualTo(61);
      assertThat(log.fixture.snapshot().logStartOffset()).isZero();
      Files.delete(log.fixture.file(0, ".blockindex"));
      log.fixture.load();
      log.assertExact();
      assertThat(log.fixture.snapshot().logStartOffset()).isZero();
      assertThat(log.fixture.warnings).isEmpty();
    }
  }

  @Test
  void compact_batchWithAllRecordsRetained_isCopiedUnchanged() throws IOException {
    try (CompactedLog log = open("index.interval.bytes", 0)) {
      log.appendRandom(30);
      log.compact(offset -> true);
      byte[] before = Files.readAllBytes(log.fixture.file(0, ".log"));
      log.appendRandom(30);

      log.compact(offset -> offset >= 2);

      byte[] after = Files.readAllBytes(log.fixture.file(0, ".log"));
      int tail = Math.min(before.length, after.length) / 2;
      byte[] tailBytes = new byte[tail];
      System.arraycopy(before, before.length - tail, tailBytes, 0, tail);
      assertThat(after).containsSubsequence(tailBytes);
      log.assertExact();
    }
  }

  @Test
  void compact_nothingToRemoveOrMerge_rewritesNoSegment() throws IOException {
    try (CompactedLog log = open()) {
      log.appendRandom(60);
      log.compact(offset -> offset % 3 == 0);
      log.compact(offset -> true);
      Object file = Files.readAttributes(log.fixture.file(0, ".log"), "*").get("fileKey");
      int deletions = log.fixture.deletions.size();

      assertThat(log.compact(offset -> true)).isZero();

      assertThat(log.fixture.deletions).hasSize(deletions);
      assertThat(Files.readAttributes(log.fixture.file(0, ".log"), "*").get("fileKey"))
          .isEqualTo(file);
    }
  }

  @Test
  void compact_smallSegments_mergesThemUpToSegmentBytes() {
    try (CompactedLog log = open()) {
      log.appendRandom(200);
      int before = log.fixture.baseOffsets().size();

      log.compact(offset -> offset % 20 == 0);
      log.compact(offset -> true);

      List<SegmentInfo> segments = log.fixture.snapshot().segments();
      assertThat(segments.size()).isLessThan(before / 3);
      for (int i = 0; i + 2 < segments.size(); i++) {
        assertThat(segments.get(i).sizeBytes()).isLessThanOrEqualTo(1024);
        assertThat(segments.get(i).nextOffset()).isEqualTo(segments.get(i + 1).baseOffset());
        assertThat(segments.get(i).sizeBytes() + segments.get(i + 1).sizeBytes())
            .isGreaterThan(1024 - 61);
      }
      log.assertExact();
    }
  }

  @Test
  void compact_writesIndexFilesSoThatRecoveryDoesNotScanInactiveSegments() throws IOException {
    try (CompactedLog log = open()) {
      log.appendRandom(60);
      log.compact(offset -> offset % 2 == 0);
      for (long base : log.fixture.baseOffsets().subList(0, log.fixture.baseOffsets().size() - 1)) {
        assertThat(log.fixture.file(base, ".index")).exists();
        assertThat(log.fixture.file(base, ".timeindex")).exists();
        assertThat(log.fixture.file(base, ".blockindex")).exists();
      }
      log.fixture.close();
      log.fixture.disk.resetReadBytes();
      log.fixture.load();
      // Recovery reads at most one 61-byte batch header per segment, plus the active segment.
      assertThat(log.fixture.disk.readBytes())
          .isLessThan(61L * log.fixture.baseOffsets().size() + 1024);
      log.assertExact();
    }
  }

  @Test
  void snapshotTakenBeforeCompaction_staysReadableUntilItsFilesAreDeleted() throws IOException {
    try (CompactedLog log = open()) {
      log.appendRandom(60);
      LogSnapshot old = log.fixture.snapshot();
      Map<Long, String> before = new TreeMap<>(log.contents);

      log.compact(offset -> offset % 5 == 0);
      assertThat(CompactedLog.read(old)).isEqualTo(before);
      LogSnapshot between = log.fixture.snapshot();
      Map<Long, String> kept = new TreeMap<>(log.contents);
      // The second compaction reuses the file names while the segments that the first one replaced
      // still await deletion.
      log.compact(offset -> offset % 10 == 0);

      assertThat(CompactedLog.read(old)).isEqualTo(before);
      assertThat(CompactedLog.read(between)).isEqualTo(kept);
      log.assertExact();
      for (LogEnvironment.Deletion deletion : log.fixture.deletions) {
        deletion.run();
      }
      assertThat(leftovers()).isEmpty();
      log.assertExact();
      log.fixture.load();
      log.assertExact();
    }
  }

  @Test
  void logStartOffsetAdvancesDuringCompaction_remainingSegmentsStayIntact() throws IOException {
    try (CompactedLog log = open()) {
      log.appendRandom(60);
      long third = log.fixture.baseOffsets().get(2);

      log.fixture
          .log()
          .compact(
              (batch, record) -> {
                if (record.offset() == third) {
                  log.fixture.trim(third);
                }
                return false;
              });

      assertThat(leftovers().stream().filter(name -> !name.endsWith(".deleted"))).isEmpty();
      assertThat(log.fixture.snapshot().logStartOffset()).isEqualTo(third);
      assertThat(CompactedLog.read(log.fixture.snapshot()))
          .containsAllEntriesOf(log.contents.tailMap(last(log.fixture.baseOffsets())));
      log.fixture.load();
      assertThat(log.fixture.snapshot().damages()).isEmpty();
    }
  }

  @Test
  void compact_diskWriteFails_leavesLogUnchanged() throws IOException {
    try (CompactedLog log = open()) {
      log.appendRandom(60);
      for (Runnable fault :
          List.<Runnable>of(
              () -> log.fixture.disk.failWrite(FaultyDisk.FULL),
              () -> log.fixture.disk.failForce("Input/output error"))) {
        fault.run();

        assertThatThrownBy(() -> log.fixture.log().compact((batch, record) -> false))
            .isInstanceOf(IOException.class);

        assertThat(leftovers()).isEmpty();
        log.assertExact();
      }
      log.compact(offset -> offset % 4 == 0);
      log.fixture.load();
      log.assertExact();
    }
  }

  @Test
  void compact_renameToSwapFileFails_leavesLogUnchanged() throws IOException {
    try (CompactedLog log = open()) {
      log.appendRandom(60);
      Path obstacle = Files.createDirectory(log.fixture.file(0, ".log.swap"));

      assertThatThrownBy(() -> log.fixture.log().compact((batch, record) -> false))
          .isInstanceOf(IOException.class);

      Files.delete(obstacle);
      assertThat(leftovers()).isEmpty();
      log.assertExact();
      log.compact(offset -> offset % 4 == 0);
      log.fixture.load();
      log.assertExact();
    }
  }

  @Test
  void compact_failsAfterSwapIsCommitted_recoveryCompletesTheSwap() throws IOException {
    try (CompactedLog log = open()) {
      log.appendRandom(60);
      Path obstacle = log.fixture.file(0, ".timeindex");
      Files.delete(obstacle);
      Files.createDirectory(obstacle);
      Files.createFile(obstacle.resolve("file"));

      log.compact(offset -> offset % 4 == 0);

      assertThat(log.fixture.warnings).isNotEmpty().allMatch(text -> text.contains("compaction"));
      log.assertExact();
      assertThatThrownBy(() -> log.fixture.log().compact((batch, record) -> false))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("restart the server");
      Files.delete(obstacle.resolve("file"));
      Files.delete(obstacle);
      log.fixture.load();
      log.assertExact();
      assertThat(leftovers()).isEmpty();
      log.compact(offset -> offset % 8 == 0);
      log.assertExact();
    }
  }

  @Test
  void compact_recordFilterThrows_leavesLogUnchanged() throws IOException {
    try (CompactedLog log = open()) {
      log.appendRandom(20);
      assertThatThrownBy(
              () ->
                  log.fixture
                      .log()
                      .compact(
                          (batch, record) -> {
                            throw new IllegalStateException("keeper failed");
                          }))
          .hasMessage("keeper failed");
      assertThat(leftovers()).isEmpty();
      log.assertExact();
    }
  }

  @Test
  void closeDuringCompaction_cancelsCompactionAndLeavesNoTemporaryFiles() throws IOException {
    CompactedLog log = open();
    log.appendRandom(60);

    WhenceException failure =
        catchThrowableOfType(
            WhenceException.class,
            () ->
                log.fixture
                    .log()
                    .compact(
                        (batch, record) -> {
                          log.fixture.close();
                          return false;
                        }));

    assertThat(failure.reason()).isEqualTo(ErrorReason.DRAINING);
    assertThatThrownBy(() -> log.fixture.log().compact((batch, record) -> false))
        .isInstanceOf(WhenceException.class);
    assertThat(leftovers()).isEmpty();
    log.fixture.load();
    log.assertExact();
    log.close();
  }

  @Test
  void compact_knownCorruptSegment_skipsItAndAllLaterSegments() throws IOException {
    try (CompactedLog log = open()) {
      log.appendRandom(100);
      List<Long> bases = log.fixture.baseOffsets();
      log.fixture.close();
      corruptSegment(bases.get(3));
      Files.delete(log.fixture.file(bases.get(3), ".blockindex"));
      log.fixture.recoveryPoint = last(bases);
      log.fixture.load();

      log.fixture.log().compact((batch, record) -> false);

      assertThat(log.fixture.baseOffsets())
          .startsWith(0L, bases.get(3), bases.get(4))
          .endsWith(last(bases));
      log.fixture.load();
      assertThat(log.fixture.snapshot().damages()).hasSize(1);
    }
  }

  @Test
  void compact_detectsCorruptSegment_failsWithDamagedLogErrorAndLeavesLogUnchanged()
      throws IOException {
    try (CompactedLog log = open()) {
      log.appendRandom(60);
      List<Long> bases = log.fixture.baseOffsets();
      corruptSegment(bases.get(1));

      WhenceException failure =
          catchThrowableOfType(
              WhenceException.class, () -> log.fixture.log().compact((batch, record) -> false));

      assertThat(failure.reason()).isEqualTo(ErrorReason.DAMAGED_LOG);
      assertThat(failure.metadata())
          .containsEntry("path", log.fixture.file(bases.get(1), ".log").toString());
      assertThat(leftovers()).isEmpty();
      assertThat(log.fixture.baseOffsets()).isEqualTo(bases);
    }
  }

  private void corruptSegment(long baseOffset) throws IOException {
    Path path = SegmentNames.path(directory, baseOffset, ".log");
    byte[] log = Files.readAllBytes(path);
    log[log.length / 2] ^= 1;
    Files.write(path, log);
  }

  private List<String> leftovers() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.matches(".*(cleaned|swap|deleted)"))
          .toList();
    }
  }

  private static long last(List<Long> offsets) {
    return offsets.get(offsets.size() - 1);
  }
}
