package io.whence.log.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.log.LogSnapshot;
import io.whence.log.SegmentView;
import io.whence.log.TestLogs;
import io.whence.log.leader.LeaderLogFixture;
import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.model.Origin;
import io.whence.model.TimeWindow;
import io.whence.model.WindowResolution;
import io.whence.resolve.LogResolver;
import io.whence.resolve.WrittenLog;
import io.whence.testkit.OracleRecord;
import io.whence.timeline.LegacyTimelines;
import io.whence.timeline.SegmentTimeline;
import io.whence.timeline.SegmentTimelineBuilder;
import io.whence.timeline.TimelineFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimelineFileTest {
  @TempDir Path directory;

  /** Opens a log of several segments, all below the recovery point. */
  private LeaderLogFixture open() {
    LeaderLogFixture testLog =
        LeaderLogFixture.open(directory, "segment.bytes", 2048, "index.interval.bytes", 100);
    Random random = new Random(5);
    for (int i = 0; i < 60; i++) {
      testLog.append(random.nextInt(500), random.nextInt(500));
    }
    testLog.recoveryPoint = testLog.snapshot().highWatermark();
    return testLog.reopen();
  }

  @Test
  void reopen_loadsTimeIndexesOfInactiveSegmentsWithoutReadingBlockIndexFiles() throws IOException {
    try (LeaderLogFixture testLog = open()) {
      testLog.disk.resetReadBytes();
      testLog.reopen();

      int segments = testLog.baseOffsets().size();
      assertThat(segments).isGreaterThan(3);
      assertThat(testLog.disk.readBytes())
          .as("only batch headers are read")
          .isLessThanOrEqualTo(segments * 61L);
      assertThat(testLog.snapshot().views()).allMatch(view -> view.timeline().isPresent());
      assertThat(testLog.memory.blocks().cachedBytes()).as("no block index is loaded").isZero();
      testLog.assertExact();
    }
  }

  @Test
  void corruptTimelineFile_isRebuiltWithoutChangingLookupResults() throws IOException {
    try (LeaderLogFixture testLog = open()) {
      Path file = testLog.file(0, ".timeline");
      byte[] validBytes = Files.readAllBytes(file);
      byte[] otherSegmentBytes =
          Files.readAllBytes(testLog.file(testLog.baseOffsets().get(1), ".timeline"));
      LogSnapshot expected = testLog.snapshot();
      byte[] timeline = bytesOf(expected.views().get(0).timeline().orElseThrow());
      for (byte[] invalid : corruptVariants(validBytes, otherSegmentBytes)) {
        testLog.close();
        Files.write(file, invalid);
        testLog.load();

        assertSameSummaries(testLog.snapshot(), expected);
        testLog
            .snapshot()
            .views()
            .get(0)
            .timeline()
            .ifPresent(loaded -> assertThat(bytesOf(loaded)).isEqualTo(timeline));
        assertThat(bytesOf(filesOf(testLog).readTimeline())).isEqualTo(timeline);
        assertThat(Files.readAllBytes(file)).isEqualTo(validBytes);
      }
      testLog.assertExact();
    }
  }

  private static IndexFiles filesOf(LeaderLogFixture testLog) {
    return ((StoredBlocks) testLog.snapshot().views().get(0).index().blocks()).files();
  }

  private static byte[] bytesOf(SegmentTimeline timeline) {
    byte[] bytes = new byte[(int) TimelineFormat.writtenBytes(timeline)];
    TimelineFormat.write(timeline, ByteBuffer.wrap(bytes));
    return bytes;
  }

  private static void assertSameSummaries(LogSnapshot log, LogSnapshot expected) {
    assertThat(log.segments())
        .usingRecursiveFieldByFieldElementComparatorIgnoringFields("preloaded", "timelineBytes")
        .isEqualTo(expected.segments());
    assertThat(log.damages()).isEmpty();
  }

  private static List<byte[]> corruptVariants(byte[] validBytes, byte[] otherSegmentBytes) {
    List<byte[]> invalid = new ArrayList<>(List.of(new byte[0], otherSegmentBytes));
    invalid.add(Arrays.copyOf(validBytes, validBytes.length - 1));
    invalid.add(Arrays.copyOf(validBytes, 100));
    for (int i = 0; i < validBytes.length; i += 5) {
      byte[] flipped = validBytes.clone();
      flipped[i] ^= 1 << (i % 8);
      invalid.add(flipped);
    }
    return invalid;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void open_timelineFilesMissing_doesNotScanInactiveSegments(boolean crashed) throws IOException {
    try (LeaderLogFixture testLog = open()) {
      if (!crashed) {
        testLog.close();
      }
      for (long base : testLog.baseOffsets()) {
        Files.deleteIfExists(testLog.file(base, ".timeline"));
      }
      long activeBytes = last(testLog.snapshot().segments()).sizeBytes();
      testLog.disk.resetReadBytes();
      testLog.load();

      assertThat(testLog.disk.readBytes())
          .isLessThanOrEqualTo(2 * activeBytes + 61L * testLog.baseOffsets().size());
      testLog.assertExact();
      filesOf(testLog).readTimeline();
      assertThat(testLog.file(0, ".timeline")).exists();
      testLog.reopen().assertExact();
      assertThat(testLog.snapshot().views().get(0).timeline()).isPresent();
    }
  }

  @ParameterizedTest
  @CsvSource({"0:5 1:5 2:7, true", "0:5 1:5 4:7, true", "0:5 2:5 4:7, false"})
  void countRecords_legacyFileFormat_scansLogOnlyIfOffsetGapIsBetweenEqualTimestamps(
      String records, boolean fromMemory) throws IOException {
    try (TestLogs.Loaded loaded = new WrittenLog(directory).write(records).load()) {
      SegmentView view = loaded.log().segment(0);
      TimelineFile file = TimelineFile.forLocalSegment(directory, 0, 1);
      file.write(
          view.index(),
          BlocksSummary.of(view.index().blocks().load(), 0),
          LegacyTimelines.staircasesOnly(view.timeline().orElseThrow()),
          0);
      SegmentTimeline read = file.read(summary -> true).orElseThrow().timeline().orElseThrow();
      view.slot().set(Optional.of(read));

      WindowResolution window =
          new LogResolver()
              .resolveWindow(
                  loaded.log(),
                  new TimeWindow(5, 6),
                  IsolationLevel.READ_UNCOMMITTED,
                  Cancellation.NONE);
      assertThat(window.recordCount()).isEqualTo(2);
      assertThat(window.origin()).isEqualTo(fromMemory ? Origin.MEMORY : Origin.LOG_SCAN);
      SegmentTimelineBuilder resumed = new SegmentTimelineBuilder(read);
      resumed.addRecord(9, 9);
      assertThat(resumed.build().packed().isComplete()).isEqualTo(fromMemory);
    }
  }

  private static <T> T last(List<T> list) {
    return list.get(list.size() - 1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"older", "missing", "damaged"})
  void recovery_staleMissingOrCorruptTimelineFileOfActiveSegment_isRebuilt(String kind)
      throws IOException {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory, "index.interval.bytes", 100)) {
      testLog.checkpointBytes = 500;
      testLog.load();
      Random random = new Random(8);
      for (int i = 0; i < 20; i++) {
        testLog.append(random.nextInt(500), random.nextInt(500));
      }
      Path timeline = testLog.file(0, ".timeline");
      Path older = directory.resolve("older");
      Files.copy(timeline, older);
      for (int i = 0; i < 20; i++) {
        testLog.append(random.nextInt(500), random.nextInt(500));
      }
      switch (kind) {
        case "older" -> Files.copy(older, timeline, StandardCopyOption.REPLACE_EXISTING);
        case "missing" -> Files.delete(timeline);
        default -> Files.write(timeline, Arrays.copyOf(Files.readAllBytes(timeline), 300));
      }
      Files.delete(older);
      testLog.load();

      assertThat(testLog.snapshot().views().get(0).timeline()).isPresent();
      testLog.assertExact();
      testLog.append(3, 2, 1);
      testLog.reopen().assertExact();
    }
  }

  @Test
  void corruptionFoundWhileRebuildingActiveSegmentTimeline_isReported() throws IOException {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory)) {
      for (int i = 0; i < 20; i++) {
        testLog.append(1000 + i);
      }
      testLog.recoveryPoint = 20;
      testLog.close();
      Files.delete(testLog.file(0, ".timeline"));
      byte[] log = Files.readAllBytes(testLog.file(0, ".log"));
      log[log.length / 2] ^= 1;
      Files.write(testLog.file(0, ".log"), log);
      testLog.load();

      assertThat(testLog.snapshot().damages()).hasSize(1);
    }
  }

  @Test
  void sealedSegment_missingBlockIndex_isRebuilt() throws IOException {
    try (LeaderLogFixture testLog = open()) {
      testLog.close();
      Files.delete(testLog.file(0, ".blockindex"));
      testLog.load();

      assertThat(testLog.file(0, ".blockindex")).exists();
      testLog.assertExact();
    }
  }

  @Test
  void indexFilesOfAnotherLog_areIgnored(@TempDir Path otherDirectory) throws IOException {
    try (LeaderLogFixture testLog = open();
        LeaderLogFixture otherLog =
            LeaderLogFixture.open(
                otherDirectory, "segment.bytes", 2048, "index.interval.bytes", 100)) {
      while (otherLog.baseOffsets().size() < 3) {
        otherLog.append(7, 7, 7);
      }
      testLog.close();
      for (String suffix : List.of(".timeline", ".blockindex")) {
        Files.copy(
            otherLog.file(0, suffix), testLog.file(0, suffix), StandardCopyOption.REPLACE_EXISTING);
      }
      List<OracleRecord> records = List.copyOf(testLog.records);
      testLog.load();

      LeaderLogFixture.assertExact(testLog.snapshot(), records);
      testLog.reopen().assertExact();
    }
  }

  @Test
  void recovery_logStartOffsetAdvanceLostInCrash_earlierRecordsAreReadableAgain()
      throws IOException {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory)) {
      testLog.append(9, 1, 5);
      testLog.append(3, 7);
      testLog.append(2, 8);
      testLog.trim(4);
      testLog.close();
      assertThat(testLog.file(0, ".timeline")).exists();
      testLog.storedStart = 0;
      testLog.load().assertExact();

      testLog.trim(2);
      testLog.reopen().assertExact();
      testLog.append(4, 4);
      testLog.reopen().assertExact();
    }
  }

  @Test
  void timelineFileWithRecordsOfAnotherSegment_isIgnoredAndRebuilt() throws IOException {
    try (LeaderLogFixture testLog = open()) {
      SegmentView view = testLog.snapshot().views().get(0);
      byte[] validBytes = bytesOf(view.timeline().orElseThrow());
      TimelineFile file = TimelineFile.forLocalSegment(directory, 0, 100);
      BlocksSummary blocks = file.read(summary -> false).orElseThrow().summary().blocks();
      SegmentTimeline otherTimeline = testLog.snapshot().views().get(1).timeline().orElseThrow();
      for (SegmentTimeline invalid : List.of(SegmentTimeline.EMPTY, otherTimeline)) {
        file.write(view.index(), blocks, invalid, 0);

        assertThat(file.read(summary -> true).orElseThrow().timeline()).isEmpty();
        assertThat(bytesOf(filesOf(testLog).readTimeline())).isEqualTo(validBytes);
      }
    }
  }

  @Test
  void read_onlySummaryRequested_returnsSummaryWithoutLoadingIndexData() throws IOException {
    try (LeaderLogFixture testLog = open()) {
      TimelineFile file = TimelineFile.forLocalSegment(directory, 0, 100);
      List<Long> reportedSizes = new ArrayList<>();

      TimelineFile.Contents contents =
          file.read(
                  summary -> {
                    reportedSizes.add(summary.memoryBytes());
                    return false;
                  })
              .orElseThrow();

      assertThat(contents.timeline()).isEmpty();
      SegmentView view = testLog.snapshot().views().get(0);
      assertThat(reportedSizes).containsExactly(view.slot().sizeInBytes());
      assertThat(contents.summary().index().hasSameSummary(view.index())).isTrue();
      assertThat(contents.summary().blocks().count()).isEqualTo(view.index().blocks().blockCount());
    }
  }
}
