package io.whence.log.preload;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.log.LogSnapshot;
import io.whence.log.SegmentInfo;
import io.whence.log.SegmentView;
import io.whence.log.TimelineSearch;
import io.whence.log.leader.LeaderLogFixture;
import io.whence.testkit.Seeds;
import io.whence.testkit.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 120, unit = TimeUnit.SECONDS)
class PreloadTest extends PreloadFixture {
  @Test
  void startup_largeMemoryBudget_loadsAllTimeIndexesAndReportsProgress()
      throws InterruptedException {
    LeaderLogFixture log = closedLog("a", 30, 1000);

    Preload preload = open(loadAllOptions(1 << 20));

    PreloadStatus status = preload.status();
    assertThat(status.initialLoadFinished()).isTrue();
    assertThat(status.loadedCount()).isEqualTo(30);
    assertThat(status.unloadedCount()).isZero();
    assertThat(status.loadedBytes()).isEqualTo(bytesInMemory(logs) + activeBlockIndexBytes());
    assertThat(preload.warning()).isEmpty();
    assertThat(events).contains("progressed s 29/29").hasSizeLessThan(40);
    log.disk.resetReadBytes();
    log.assertExact();
    closeAll();
  }

  @Test
  void startup_smallMemoryBudget_loadsOnlyNewestTimeIndexesAcrossAllLogs()
      throws InterruptedException {
    LeaderLogFixture older = closedLog("a", 10, 1000);
    LeaderLogFixture newer = closedLog("b", 10, 1_000_000);
    open(loadAllOptions(1 << 20));
    long timelineBytes = older.snapshot().segments().get(0).timelineBytes();
    long budget = bytesInMemory(logs) - 4 * timelineBytes;
    closeAll();

    Preload preload = open(loadAllOptions(budgetForTimelines(budget)));

    assertThat(loadedBases(newer)).isEqualTo(newer.baseOffsets());
    List<Long> bases = older.baseOffsets();
    int loaded = loadedBases(older).size();
    assertThat(loaded).isBetween(4, 7);
    assertThat(loadedBases(older)).isEqualTo(bases.subList(bases.size() - loaded, bases.size()));
    assertThat(preload.status().unloadedCount()).isEqualTo(10 - loaded);
    assertThat(preload.warning().orElseThrow()).startsWith(10 - loaded + " of 20 segments");
    assertThat(bytesInMemory(logs)).isLessThanOrEqualTo(budget);
    older.assertExact();
    closeAll();
  }

  @Test
  void memoryPressure_evictsOldestTimeIndexesAndReloadsThemWhenMemoryIsFree()
      throws InterruptedException {
    LeaderLogFixture log = closedLog("a", 10, 1000);
    open(loadAllOptions(1 << 20));
    long neededBytes = bytesInMemory(logs);
    closeAll();
    Preload preload = open(loadAllOptions(budgetForTimelines(neededBytes)));
    List<Long> before = loadedBases(log);
    assertThat(before).hasSize(10);

    while (log.baseOffsets().size() < 14) {
      log.append(5000, 5001, 5002);
    }
    while (preload.runPass(NOW_MS)) {}

    assertThat(loadedBases(log)).doesNotContain(0L).containsAll(log.baseOffsets().subList(8, 14));
    assertThat(events).contains("dropped 0");
    assertThat(bytesInMemory(logs)).isLessThanOrEqualTo(neededBytes);
    log.assertExact();

    log.trim(log.baseOffsets().get(7));
    while (preload.runPass(NOW_MS)) {}

    assertThat(loadedBases(log)).isEqualTo(log.baseOffsets());
    assertThat(preload.status().unloadedCount()).isZero();
    log.assertExact();
    closeAll();
  }

  @Test
  void embeddedLogWithLargeSegments_sealsEarlyAndKeepsItsNewestRecordsInMemory()
      throws InterruptedException {
    LeaderLogFixture log = LeaderLogFixture.open(directory.resolve("a"));
    log.close();
    logs.add(log);
    Preload preload = open(loadAllOptions(60_000));
    Random random = Seeds.random();
    for (int batch = 0; batch < 60; batch++) {
      log.append(random.longs(1000, batch * 5_000L, (batch + 1) * 5_000L).toArray());
    }
    preload.runPass(NOW_MS);

    assertThat(bytesInMemory(logs) + activeBlockIndexBytes()).isLessThanOrEqualTo(60_000);
    assertThat(log.snapshot().views())
        .extracting(view -> view.timeline().isPresent())
        .startsWith(false)
        .endsWith(true, true);
    log.assertExact();
    closeAll();
  }

  @Test
  void lazyMode_loadsTimeIndexOnlyAfterLookupNeedsIt() throws InterruptedException {
    LeaderLogFixture log = closedLog("a", 10, 1000);

    Preload preload = open(new PreloadOptions(1 << 20, PreloadOptions.Mode.LAZY, 0));

    assertThat(loadedBases(log)).hasSize(1);
    assertThat(preload.status().initialLoadFinished()).isTrue();
    assertThat(preload.warning()).isEmpty();
    SegmentView segment = log.snapshot().views().get(4);
    long ms = segment.index().timestamps().minMs();
    assertThat(search(log, ms)).isEqualTo(TimelineSearch.Result.NOT_LOADED);
    preload.runPass(NOW_MS);
    assertThat(search(log, ms)).isEqualTo(TimelineSearch.Result.FOUND);
    assertThat(loadedBases(log)).hasSize(2);
    closeAll();
  }

  @Test
  void preloadModeRecent_startupWaitsOnlyForIndexesOfRecentSegments() throws InterruptedException {
    LeaderLogFixture old = closedLog("a", 5, 1000);
    LeaderLogFixture recent = closedLog("b", 5, Duration.ofDays(3).toMillis());

    Preload preload =
        open(
            new PreloadOptions(1 << 20, PreloadOptions.Mode.RECENT, Duration.ofDays(1).toMillis()));

    assertThat(loadedBases(recent)).hasSize(5);
    assertThat(loadedBases(old)).as("only the active segment").hasSize(1);
    assertThat(preload.status().initialLoadFinished()).isTrue();
    while (preload.runPass(NOW_MS)) {}
    assertThat(loadedBases(old)).hasSize(5);
    closeAll();
  }

  @Test
  void preloadModeRecent_futureTimestampInOneLog_stillLoadsRecentSegmentsOfOtherLogs()
      throws InterruptedException {
    long nowMs = Duration.ofDays(3).toMillis() + 1_000;
    LeaderLogFixture recent = closedLog("b", 5, Duration.ofDays(3).toMillis());
    LeaderLogFixture future = closedLog("f", 3, Duration.ofDays(30_000).toMillis());
    PreloadOptions options =
        new PreloadOptions(1 << 20, PreloadOptions.Mode.RECENT, Duration.ofDays(1).toMillis());

    open(options, nowMs);

    assertThat(loadedBases(recent)).hasSize(5);
    assertThat(loadedBases(future)).hasSize(3);
    closeAll();
  }

  @Test
  void reserveMemory_countsAgainstPreloadMemoryBudget() throws InterruptedException {
    LeaderLogFixture log = closedLog("a", 6, 1000);
    Preload preload = open(loadAllOptions(1 << 20));
    long loadedBytes = preload.status().loadedBytes();

    assertThat(preload.reserve((1 << 20) - loadedBytes / 2)).isFalse();
    assertThat(preload.reserve(1000)).isTrue();
    preload.runPass(NOW_MS);

    assertThat(preload.status().loadedBytes()).isEqualTo(loadedBytes + 1000);
    assertThat(loadedBases(log)).hasSize(6);
    closeAll();
  }

  @Test
  void missingTimeIndexFiles_areRebuiltAfterStartupUnlessSegmentIsCorrupt()
      throws IOException, InterruptedException {
    LeaderLogFixture log = closedLog("a", 6, 1000);
    List<Long> bases = log.snapshot().segments().stream().map(SegmentInfo::baseOffset).toList();
    Files.delete(log.file(bases.get(1), ".timeline"));
    Files.delete(log.file(bases.get(2), ".timeline"));
    byte[] bytes = Files.readAllBytes(log.file(bases.get(2), ".log"));
    bytes[100] ^= 1;
    Files.write(log.file(bases.get(2), ".log"), bytes);

    Preload preload = open(loadAllOptions(1 << 20));

    assertThat(preload.status().unloadedCount())
        .as("startup does not wait for a scan")
        .isEqualTo(2);
    assertThat(preload.warning()).isPresent();
    preload.runPass(NOW_MS);
    preload.runPass(NOW_MS);
    assertThat(events)
        .contains("rebuilt " + log.file(bases.get(1), ".log").getFileName())
        .contains("loaded " + bases.get(1))
        .containsOnlyOnce("failed " + bases.get(2) + " DAMAGED_LOG");
    assertThat(log.file(bases.get(1), ".timeline")).exists();
    assertThat(preload.status().failedCount()).isEqualTo(1);
    assertThat(loadedBases(log)).hasSize(5).doesNotContain(bases.get(2));
    closeAll();
  }

  @Test
  void timeIndexLoad_transientDiskFailure_isRetriedAfterBackoff()
      throws IOException, InterruptedException {
    LeaderLogFixture log = closedLog("a", 3, 1000);
    Files.delete(log.file(0, ".timeline"));
    Preload preload = open(loadAllOptions(1 << 20));
    log.disk.failsReads = true;
    preload.runPass(NOW_MS);
    assertThat(events).contains("failed 0 STORAGE_ERROR");
    log.disk.failsReads = false;
    preload.runPass(NOW_MS);
    assertThat(loadedBases(log)).as("not retried during the backoff").doesNotContain(0L);

    for (int i = 0; i < 10; i++) {
      preload.runPass(NOW_MS);
    }

    assertThat(loadedBases(log)).hasSize(3);
    assertThat(preload.status().failedCount()).isZero();
    closeAll();
  }

  @Test
  @Tag(Tags.SLOW)
  void randomAppendsAndDeletions_preloadedIndexesNeverExceedMemoryBudget()
      throws InterruptedException {
    Random random = Seeds.random();
    for (String name : List.of("a", "b", "c")) {
      LeaderLogFixture testLog =
          LeaderLogFixture.open(
              directory.resolve(name), "segment.bytes", 1024, "retention.bytes", 20_000);
      testLog.append(1);
      testLog.close();
      logs.add(testLog);
    }
    long budget = 30_000;
    Preload preload = open(loadAllOptions(budget));
    for (int i = 0; i < 300; i++) {
      LeaderLogFixture log = logs.get(random.nextInt(logs.size()));
      applyRandomChange(log, random);
      preload.runPass(NOW_MS);
      assertThat(bytesInMemory(logs)).as("round %d", i).isLessThanOrEqualTo(budget);
      assertNewestFirst();
      if (i % 20 == 0) {
        log.assertExact();
      }
    }
    assertThat(events).anyMatch(event -> event.startsWith("dropped"));
    assertThat(events).anyMatch(event -> event.startsWith("loaded"));
    for (LeaderLogFixture log : logs) {
      log.reopen().assertExact();
    }
    closeAll();
  }

  private static void applyRandomChange(LeaderLogFixture log, Random random) {
    switch (random.nextInt(12)) {
      case 0 -> {
        LogSnapshot snapshot = log.snapshot();
        int visible = (int) (snapshot.highWatermark() - snapshot.logStartOffset());
        log.trim(snapshot.logStartOffset() + random.nextInt(visible + 1));
      }
      case 1 -> log.retain();
      default -> {
        for (int i = random.nextInt(12); i >= 0; i--) {
          log.append(times(random));
        }
      }
    }
  }

  private static long[] times(Random random) {
    return random.longs(1 + random.nextInt(30), 0, 1_000_000).toArray();
  }

  /** No unloaded segment may be newer than a loaded one. */
  private void assertNewestFirst() {
    long newestUnloaded =
        sealed()
            .filter(info -> !info.preloaded())
            .mapToLong(info -> info.timestamps().maxMs())
            .max()
            .orElse(Long.MIN_VALUE);
    assertThat(
            sealed()
                .filter(SegmentInfo::preloaded)
                .allMatch(info -> info.timestamps().maxMs() >= newestUnloaded))
        .isTrue();
  }

  private Stream<SegmentInfo> sealed() {
    return logs.stream()
        .flatMap(log -> log.snapshot().segments().stream())
        .filter(info -> !info.active());
  }

  @Test
  void lookups_whileTimeIndexesAreEvictedAndReloaded_returnCorrectResults() throws Exception {
    LeaderLogFixture log = closedLog("a", 20, 1000);
    open(loadAllOptions(1 << 20));
    List<SegmentView> views = log.snapshot().views();
    AtomicBoolean done = new AtomicBoolean();
    ExecutorService pool = Executors.newFixedThreadPool(2);
    try {
      Future<Integer> drops =
          pool.submit(
              () -> {
                Random random = new Random(1);
                int count = 0;
                while (!done.get()) {
                  SegmentView view = views.get(random.nextInt(views.size() - 1));
                  if (view.slot().evict()) {
                    count++;
                  } else {
                    view.slot().set(Optional.of(view.slot().stored().load().orElseThrow()));
                  }
                }
                return count;
              });
      for (int i = 0; i < 15; i++) {
        log.assertExact();
      }
      done.set(true);
      assertThat(drops.get(60, TimeUnit.SECONDS)).isPositive();
    } finally {
      done.set(true);
      pool.shutdownNow();
    }
    closeAll();
  }

  @Test
  @Tag(Tags.ENDURANCE)
  void startup_moreThan1000Segments_readsOnlyBatchHeadersAndActiveSegment()
      throws InterruptedException {
    LeaderLogFixture log = closedLog("a", 1010, 1000);

    log.disk.resetReadBytes();
    Preload preload = open(loadAllOptions(64 << 20));

    assertThat(preload.status().loadedCount()).isEqualTo(1010);
    assertThat(log.disk.readBytes()).isLessThanOrEqualTo(1010 * 61L + 1024);
    closeAll();
  }
}
