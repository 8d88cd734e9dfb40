package io.whence.log.preload;

import static io.whence.model.Cancellation.NONE;
import static io.whence.model.IsolationLevel.READ_UNCOMMITTED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.log.SegmentInfo;
import io.whence.log.index.OutdatedFiles;
import io.whence.log.index.StoredTimeline;
import io.whence.log.leader.LeaderLogFixture;
import io.whence.model.Origin;
import io.whence.resolve.LogResolver;
import io.whence.testkit.RecoveredFailureLog;
import io.whence.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the timeline files of earlier releases, and oversized segments, are converted. */
class TimelineConversionTest extends PreloadFixture {
  private static final int SEGMENTS = 5;

  private final Random random = Seeds.random();

  @AfterEach
  void close() {
    closeAll();
  }

  private LeaderLogFixture closedOutdatedLog(int version) throws IOException {
    LeaderLogFixture log = LeaderLogFixture.open(directory.resolve("a"), "segment.bytes", 1 << 16);
    while (log.baseOffsets().size() < SEGMENTS) {
      long first = log.records.size();
      log.append(LongStream.range(first, first + 500).map(i -> i + random.nextInt(5000)).toArray());
    }
    log.close();
    log.recoveryPoint = log.records.size();
    logs.add(log);
    OutdatedFiles.downgrade(directory.resolve("a"), version);
    return log;
  }

  private static List<Origin> offsetOrigins(LeaderLogFixture log) {
    return log.baseOffsets().stream()
        .map(base -> new LogResolver().resolveOffset(log.snapshot(), base, READ_UNCOMMITTED, NONE))
        .map(result -> result.origin())
        .toList();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void outdatedFiles_areConvertedOnceInTheBackground(int version) throws Exception {
    LeaderLogFixture log = closedOutdatedLog(version);
    Path obsolete = Files.write(log.file(0, ".timeline.upgraded"), new byte[10]);
    long activeBytes = log.snapshot().segments().get(SEGMENTS - 1).sizeBytes();
    log.disk.resetReadBytes();

    Preload preload = open(loadAllOptions(1 << 20));

    assertThat(log.disk.readBytes())
        .as("startup scans only the active segment")
        .isLessThanOrEqualTo(activeBytes + SEGMENTS * 61L);
    assertThat(obsolete).doesNotExist();
    assertThat(preload.status().files().pendingRebuilds()).isEqualTo(SEGMENTS - 1);
    assertThat(offsetOrigins(log)).startsWith(Origin.LOG_SCAN).endsWith(Origin.MEMORY);
    log.assertExact();

    while (preload.runPass(NOW_MS)) {}

    assertThat(offsetOrigins(log)).containsOnly(Origin.MEMORY);
    assertThat(preload.status().files().pendingRebuilds()).isZero();
    assertThat(events)
        .contains("converting 4", "converting 0")
        .noneMatch(e -> e.startsWith("rebuilt"));
    log.close();
    log.disk.resetReadBytes();
    open(loadAllOptions(1 << 20));
    assertThat(offsetOrigins(log)).containsOnly(Origin.MEMORY);
    assertThat(log.disk.readBytes())
        .as("only batch headers are read")
        .isLessThanOrEqualTo(SEGMENTS * 61L);
    log.assertExact();
  }

  @Test
  void convertedFilesCannotBeWritten_warnsOnceAndRetriesLater() throws Exception {
    LeaderLogFixture log = closedOutdatedLog(2);
    Preload preload = open(loadAllOptions(1 << 20));
    Path obstacle = Files.createDirectories(log.file(0, ".timeline.rebuilt.tmp").resolve("x"));

    try (RecoveredFailureLog warnings = new RecoveredFailureLog()) {
      while (preload.runPass(NOW_MS)) {}

      assertThat(warnings.lines()).filteredOn(line -> line.contains("cannot store")).hasSize(1);
    }
    assertThat(offsetOrigins(log)).containsOnlyOnce(Origin.LOG_SCAN);
    log.assertExact();

    Files.delete(obstacle);
    Files.delete(obstacle.getParent());
    for (int pass = 0; pass < 10; pass++) {
      preload.runPass(NOW_MS);
    }
    assertThat(offsetOrigins(log)).containsOnly(Origin.MEMORY);
  }

  @Test
  void manyFilesThatKeepFailing_doNotStopTheConversionOfOlderOnes() throws Exception {
    LeaderLogFixture older = closedOutdatedLog(2);
    LeaderLogFixture newer = closedLog("b", 60, 1_000_000);
    OutdatedFiles.downgrade(directory.resolve("b"), 2);
    Preload preload = open(loadAllOptions(1 << 20));
    for (long base : newer.baseOffsets()) {
      Files.createDirectories(newer.file(base, ".timeline.rebuilt.tmp").resolve("x"));
    }

    for (int pass = 0; pass < 10; pass++) {
      preload.runPass(NOW_MS);
    }

    assertThat(loadedBases(older)).hasSize(SEGMENTS);
    assertThat(preload.status().files().pendingRebuilds()).isEqualTo(59);
  }

  @Test
  void corruptSegment_isNotConvertedAgainAndKeepsItsFile() throws Exception {
    LeaderLogFixture log = closedOutdatedLog(2);
    byte[] bytes = Files.readAllBytes(log.file(0, ".log"));
    bytes[100] ^= 1;
    Files.write(log.file(0, ".log"), bytes);
    Preload preload = open(loadAllOptions(1 << 20));

    for (int pass = 0; pass < 10; pass++) {
      preload.runPass(NOW_MS);
    }

    assertThat(events).containsOnlyOnce("failed 0 DAMAGED_LOG");
    assertThat(loadedBases(log)).isEqualTo(log.baseOffsets().subList(1, SEGMENTS));
    assertThat(OutdatedFiles.versionOf(log.file(0, ".timeline"))).isEqualTo(2);
    assertThat(log.file(0, ".timeline.rebuilt.tmp")).doesNotExist();
  }

  @Test
  void segmentDeletedDuringItsConversion_leavesNoFile() throws Exception {
    LeaderLogFixture log = closedOutdatedLog(2);
    open(loadAllOptions(1 << 20));
    StoredTimeline stored = log.snapshot().segment(0).slot().stored();
    long secondBase = log.baseOffsets().get(1);

    assertThatThrownBy(() -> stored.rebuild(() -> log.trim(secondBase)))
        .isInstanceOf(CancellationException.class);

    assertThat(log.file(0, ".timeline")).doesNotExist();
    assertThat(log.file(0, ".timeline.rebuilt.tmp")).doesNotExist();
    log.assertExact();
  }

  @ParameterizedTest
  @ValueSource(strings = {"current", "outdated", "missing"})
  void activeSegmentTooLargeForTheBudget_isSealedWithoutLoadingItsTimeline(String indexes)
      throws Exception {
    LeaderLogFixture log = LeaderLogFixture.open(directory.resolve("a"));
    logs.add(log);
    for (int batch = 0; batch < 55; batch++) {
      log.append(random.longs(20_000, 0, 1L << 40).toArray());
    }
    log.close();
    if (indexes.equals("outdated")) {
      OutdatedFiles.downgrade(directory.resolve("a"), 2);
    } else if (indexes.equals("missing")) {
      Files.delete(log.file(0, ".timeline"));
      Files.delete(log.file(0, ".blockindex"));
    }

    Preload preload = open(loadAllOptions(1 << 20));

    assertThat(log.snapshot().segments())
        .extracting(SegmentInfo::preloaded)
        .containsExactly(false, true);
    assertThat(preload.sealer().grownBytes()).as("memory ever used").isLessThan(1 << 20);
    while (preload.runPass(NOW_MS)) {}
    assertThat(log.snapshot().segment(0).slot().stored().state())
        .isEqualTo(StoredTimeline.State.READABLE);
    log.disk.resetReadBytes();
    long offset = random.nextInt(log.records.size());
    assertThat(
            new LogResolver()
                .resolveOffset(log.snapshot(), offset, READ_UNCOMMITTED, NONE)
                .record()
                .timestampMs())
        .isEqualTo(log.records.get((int) offset).timestampMs());
    assertThat(log.disk.readBytes()).isBetween(1L, 4096L);
  }
}
