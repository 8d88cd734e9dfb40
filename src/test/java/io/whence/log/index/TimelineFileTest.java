package io.whence.log.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.log.LogSnapshot;
import io.whence.log.SegmentView;
import io.whence.log.file.AtomicFile;
import io.whence.log.leader.LeaderLogFixture;
import io.whence.model.Cancellation;
import io.whence.testkit.OracleRecord;
import io.whence.timeline.SegmentTimeline;
import io.whence.timeline.TimelineHit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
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
      List<Long> timeline = recordsOf(expected.views().get(0).timeline().orElseThrow());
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
            .ifPresent(loaded -> assertThat(recordsOf(loaded)).isEqualTo(timeline));
        assertThat(recordsOf(loadOrRebuild(testLog))).isEqualTo(timeline);
        assertThat(
                TimelineFile.forLocalSegment(directory, 0, 100)
                    .read(summary -> true)
                    .flatMap(TimelineFile.Contents::timeline)
                    .map(TimelineFileTest::recordsOf))
            .contains(timeline);
      }
      testLog.assertExact();
    }
  }

  private static SegmentTimeline loadOrRebuild(LeaderLogFixture testLog) throws IOException {
    StoredTimeline stored = testLog.snapshot().segment(0).slot().stored();
    if (stored.load().isEmpty()) {
      assertThat(stored.state()).isEqualTo(StoredTimeline.State.MISSING);
      stored.rebuild(Cancellation.NONE);
    }
    return stored.load().orElseThrow();
  }

  /** Returns each record's offset and timestamp. */
  private static List<Long> recordsOf(SegmentTimeline timeline) {
    List<Long> values = new ArrayList<>();
    TimelineHit hit = new TimelineHit();
    for (long offset = 0; timeline.firstFrom(offset, hit); offset = hit.offset() + 1) {
      values.addAll(List.of(hit.offset(), hit.timestampMs()));
    }
    return values;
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
      loadOrRebuild(testLog);
      assertThat(testLog.file(0, ".timeline")).exists();
      testLog.reopen().assertExact();
      assertThat(testLog.snapshot().views().get(0).timeline()).isPresent();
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
      List<Long> validRecords = recordsOf(view.timeline().orElseThrow());
      TimelineFile file = TimelineFile.forLocalSegment(directory, 0, 100);
      BlocksSummary blocks = file.read(summary -> false).orElseThrow().summary().blocks();
      SegmentTimeline otherTimeline = testLog.snapshot().views().get(1).timeline().orElseThrow();
      for (SegmentTimeline invalid : List.of(SegmentTimeline.EMPTY, otherTimeline)) {
        file.write(view.index(), blocks, invalid, 0, AtomicFile.Sync.NONE);

        assertThat(file.read(summary -> true).orElseThrow().timeline()).isEmpty();
        assertThat(recordsOf(loadOrRebuild(testLog))).isEqualTo(validRecords);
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
                    reportedSizes.add(summary.layout().orElseThrow().memoryBytes());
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
