package io.whence.log.preload;

import static io.whence.model.Cancellation.NONE;
import static io.whence.model.IsolationLevel.READ_UNCOMMITTED;
import static org.assertj.core.api.Assertions.assertThat;

import io.whence.log.SegmentView;
import io.whence.log.TimelineSearch;
import io.whence.log.index.FirstVersionFiles;
import io.whence.log.leader.LeaderLogFixture;
import io.whence.model.Origin;
import io.whence.resolve.LogResolver;
import io.whence.testkit.RecoveredFailureLog;
import io.whence.testkit.Seeds;
import io.whence.timeline.SegmentTimeline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests how the memory budget is divided between complete and lookup-only timelines, and how
 * version 1 timeline files are upgraded to complete timelines.
 */
class TimelineBudgetAndUpgradeTest extends PreloadFixture {
  private static final int SEGMENTS = 5;

  private final Random random = Seeds.random();

  @AfterEach
  void close() {
    closeAll();
  }

  /**
   * Creates and closes a log with heavy timestamp jitter, which makes the lookup-only timelines
   * much smaller than the complete ones.
   */
  private LeaderLogFixture closedJitteredLog() {
    LeaderLogFixture log = LeaderLogFixture.open(directory.resolve("a"), "segment.bytes", 1 << 16);
    while (log.baseOffsets().size() < SEGMENTS) {
      long first = log.records.size();
      log.append(LongStream.range(first, first + 500).map(i -> i + random.nextInt(5000)).toArray());
    }
    log.close();
    log.recoveryPoint = log.records.size();
    logs.add(log);
    return log;
  }

  private static List<SegmentTimeline> timelines(LeaderLogFixture log) {
    return log.snapshot().views().stream().map(view -> view.timeline().orElseThrow()).toList();
  }

  private static List<Origin> offsetOrigins(LeaderLogFixture log) {
    return log.baseOffsets().stream()
        .map(base -> new LogResolver().resolveOffset(log.snapshot(), base, READ_UNCOMMITTED, NONE))
        .map(result -> result.origin())
        .toList();
  }

  private static void assertTimestampLookupsInMemory(LeaderLogFixture log) {
    for (SegmentView view : log.snapshot().views()) {
      assertThat(search(log, view.index().timestamps().maxMs()))
          .isEqualTo(TimelineSearch.Result.FOUND);
    }
  }

  @Test
  void preload_smallMemoryBudget_loadsNewSegmentIndexesFullyAndOldOnesPartially()
      throws InterruptedException {
    LeaderLogFixture log = closedJitteredLog();
    open(loadAllOptions(1 << 20));
    List<SegmentTimeline> all = timelines(log);
    long budget =
        all.subList(0, 3).stream().mapToLong(SegmentTimeline::lookupSizeInBytes).sum()
            + all.subList(3, SEGMENTS).stream().mapToLong(SegmentTimeline::sizeInBytes).sum();
    closeAll();

    Preload preload = open(loadAllOptions(budgetForTimelines(budget)));

    assertThat(bytesInMemory(logs)).isEqualTo(budget);
    assertTimestampLookupsInMemory(log);
    assertThat(offsetOrigins(log))
        .containsExactly(
            Origin.LOG_SCAN, Origin.LOG_SCAN, Origin.LOG_SCAN, Origin.MEMORY, Origin.MEMORY);
    assertThat(preload.warning().orElseThrow())
        .startsWith("3 of 5 segments across all sources are in memory only for timestamp lookups");
    log.assertExact();
    events.clear();
    preload.runPass(NOW_MS);
    assertThat(events).as("a stable plan loads nothing").isEmpty();

    log.trim(log.baseOffsets().get(2) + 700);
    log.assertExact();
    preload.runPass(NOW_MS);
    assertThat(bytesInMemory(logs)).isLessThanOrEqualTo(budget);
    log.assertExact();
  }

  @Test
  void preload_afterMemoryIsFreed_fullyLoadsPartiallyLoadedIndexesWithoutLogScan()
      throws InterruptedException {
    LeaderLogFixture log = closedJitteredLog();
    open(loadAllOptions(1 << 20));
    long budget = bytesInMemory(logs) - 1;
    closeAll();
    closedLog("b", 1, 1000);
    Preload preload = open(loadAllOptions(budgetForTimelines(budget)));
    assertThat(offsetOrigins(log)).contains(Origin.LOG_SCAN);

    logs.remove(1).close();
    log.trim(log.baseOffsets().get(1));
    log.disk.resetReadBytes();
    preload.runPass(NOW_MS);

    assertThat(offsetOrigins(log)).containsOnly(Origin.MEMORY);
    assertThat(log.disk.readBytes()).isZero();
    assertThat(preload.warning()).isEmpty();
  }

  @Test
  void preload_timeIndexFilesInOldFormat_upgradesThemOnceAndKeepsOriginalFiles()
      throws IOException, InterruptedException {
    LeaderLogFixture log = closedJitteredLog();
    Path file = log.file(0, ".timeline");
    FirstVersionFiles.downgrade(file.getParent());
    byte[] version1Bytes = Files.readAllBytes(file);

    Preload preload = open(loadAllOptions(1 << 20));
    assertTimestampLookupsInMemory(log);
    assertThat(offsetOrigins(log)).startsWith(Origin.LOG_SCAN).endsWith(Origin.MEMORY);
    log.assertExact();
    preload.runPass(NOW_MS);
    assertThat(offsetOrigins(log)).containsOnly(Origin.MEMORY);

    log.disk.resetReadBytes();
    open(loadAllOptions(1 << 20)); // Reopen without closing, as after a crash.
    assertThat(offsetOrigins(log)).containsOnly(Origin.MEMORY);
    assertThat(log.disk.readBytes())
        .as("only batch headers are read")
        .isLessThanOrEqualTo(SEGMENTS * 61L);
    assertThat(file).hasBinaryContent(version1Bytes);
    log.assertExact();

    log.trim(log.baseOffsets().get(1));
    assertThat(log.file(0, ".timeline.upgraded")).doesNotExist();
  }

  @Test
  void preload_upgradedTimelinesCannotBeWritten_logsOneWarningAndServesFromMemory()
      throws Exception {
    LeaderLogFixture log = closedJitteredLog();
    FirstVersionFiles.downgrade(log.file(0, ".timeline").getParent());
    Preload preload = open(loadAllOptions(1 << 20));
    for (long base : log.baseOffsets()) {
      Files.createDirectories(log.file(base, ".timeline.upgraded.tmp").resolve("obstacle"));
    }

    try (RecoveredFailureLog warnings = new RecoveredFailureLog()) {
      preload.runPass(NOW_MS);

      assertThat(warnings.lines())
          .singleElement()
          .asString()
          .contains("cannot store the index", ".timeline");
    }
    assertThat(offsetOrigins(log)).containsOnly(Origin.MEMORY);
    log.assertExact();
  }

  @Test
  void open_upgradedCheckpointCannotBeWritten_logsAWarning() throws Exception {
    LeaderLogFixture log = closedJitteredLog();
    long activeBase = log.baseOffsets().get(SEGMENTS - 1);
    FirstVersionFiles.downgrade(log.file(0, ".timeline").getParent());
    Files.createDirectories(log.file(activeBase, ".timeline.upgraded").resolve("obstacle"));

    try (RecoveredFailureLog warnings = new RecoveredFailureLog()) {
      open(loadAllOptions(1 << 20));

      assertThat(warnings.lines())
          .singleElement()
          .asString()
          .contains("cannot store the index", activeBase + ".log");
    }
    log.assertExact();
  }

  @Test
  void preload_upgradedTimeIndexFileIsTruncatedOrFromAnotherSegment_ignoresFile()
      throws IOException, InterruptedException {
    LeaderLogFixture log = closedJitteredLog();
    FirstVersionFiles.downgrade(log.file(0, ".timeline").getParent());
    open(loadAllOptions(1 << 20)).runPass(NOW_MS);
    Path first = log.file(0, ".timeline.upgraded");
    Path second = log.file(log.baseOffsets().get(1), ".timeline.upgraded");
    closeAll();
    Files.write(first, Files.readAllBytes(second));
    Files.write(second, new byte[10]);

    Preload preload = open(loadAllOptions(1 << 20));
    log.assertExact();
    preload.runPass(NOW_MS);

    assertThat(offsetOrigins(log)).containsOnly(Origin.MEMORY);
    log.assertExact();
  }

  @Test
  void timeIndexFormatUpgrade_corruptSegment_failsWithoutRetryAndKeepsOldIndex()
      throws IOException, InterruptedException {
    LeaderLogFixture log = closedJitteredLog();
    FirstVersionFiles.downgrade(log.file(0, ".timeline").getParent());
    byte[] bytes = Files.readAllBytes(log.file(0, ".log"));
    bytes[100] ^= 1;
    Files.write(log.file(0, ".log"), bytes);

    Preload preload = open(loadAllOptions(1 << 20));
    preload.runPass(NOW_MS);
    preload.runPass(NOW_MS);

    assertThat(events).containsOnlyOnce("failed 0 DAMAGED_LOG");
    assertThat(timelines(log))
        .extracting(SegmentTimeline::isComplete)
        .containsExactly(false, true, true, true, true);
  }
}
