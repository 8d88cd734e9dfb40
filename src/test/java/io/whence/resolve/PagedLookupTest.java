package io.whence.resolve;

import static io.whence.model.Cancellation.NONE;
import static io.whence.testkit.GeneratedPartition.timeOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.whence.log.LogSnapshot;
import io.whence.log.SegmentView;
import io.whence.log.follower.FollowedLog;
import io.whence.log.index.BlockIndexCache;
import io.whence.log.index.OutdatedFiles;
import io.whence.log.index.TimelineSlot;
import io.whence.log.preload.PreloadOptions;
import io.whence.model.IsolationLevel;
import io.whence.model.Origin;
import io.whence.model.Position;
import io.whence.model.TimeBuckets;
import io.whence.model.TimeWindow;
import io.whence.testkit.BudgetedReplicas;
import io.whence.testkit.GeneratedPartition;
import io.whence.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Counts the reads of lookups in a replica with late records and aborts, whose sealed segments are
 * all on disk.
 */
class PagedLookupTest {
  private static final int OFFSETS = 30_000;
  private static final int SEGMENT_BYTES = 150_000;
  private static final int PAGE_BYTES = 4096;
  private static final GeneratedPartition LEADER =
      new GeneratedPartition(Seeds.seed(), OFFSETS, true);

  /** Loads no timeline until a lookup has needed it and a pass runs. */
  private static final PreloadOptions LAZY =
      new PreloadOptions(1 << 30, PreloadOptions.Mode.LAZY, 0);

  @TempDir private Path directory;
  private final Random random = Seeds.random();
  private final LogResolver resolver = new LogResolver();

  private BudgetedReplicas onDisk(long cacheBytes) throws IOException {
    try (BudgetedReplicas writer = new BudgetedReplicas(directory, 1 << 30, Runnable::run)) {
      LEADER.feedAll(writer.open(0, SEGMENT_BYTES));
    }
    return reopen(cacheBytes);
  }

  private BudgetedReplicas reopen(long cacheBytes) throws IOException {
    BudgetedReplicas replicas =
        new BudgetedReplicas(directory, LAZY, new BlockIndexCache(cacheBytes), Runnable::run);
    replicas.open(0, SEGMENT_BYTES).applyLeaderOffsets(LEADER.offsets(0, LEADER.endOffset()));
    replicas.runPasses();
    return replicas;
  }

  /** Runs a lookup on a new thread, which has no pages from earlier lookups. */
  private static long reads(BudgetedReplicas replicas, Runnable lookup) {
    replicas.disk.resetReadBytes();
    CompletableFuture.runAsync(lookup, task -> new Thread(task).start()).join();
    return replicas.disk.readCount();
  }

  private long oldOffset(LogSnapshot log) {
    return random.nextLong(1000, log.segment(log.segmentCount() - 2).index().baseOffset());
  }

  @ParameterizedTest
  @EnumSource
  void oldLookup_readsOnePage(IsolationLevel isolation) throws IOException {
    try (BudgetedReplicas replicas = onDisk(1 << 20)) {
      LogSnapshot log = replicas.log(0).snapshot();
      deleteLogsAndBlockIndexes();
      LongSummaryStatistics reads = new LongSummaryStatistics();
      for (int i = 0; i < 100; i++) {
        long offset = oldOffset(log);
        // Only the latest records of the first offsets are before this time.
        long lateMs = timeOf(offset) - 9_990_000;
        for (Runnable lookup :
            List.<Runnable>of(
                () -> resolve(log, new Position.AtOrAfter(timeOf(offset)), isolation),
                () -> resolver.resolve(log, new Position.AtOrBefore(lateMs), isolation, NONE),
                () -> resolver.resolve(log, new Position.AllAfter(lateMs), isolation, NONE),
                () -> resolve(log, new Position.Earliest(), isolation),
                () -> resolver.resolveOffset(log, offset, isolation, NONE),
                () -> resolver.summarizeUnread(log, offset, isolation, NONE))) {
          reads.accept(reads(replicas, lookup));
          assertThat(replicas.disk.readBytes()).isLessThanOrEqualTo(2 * PAGE_BYTES);
        }
      }
      // A result can be the first record of the next page.
      assertThat(reads.getMax()).isBetween(1L, 2L);
      assertThat(reads.getAverage()).isBetween(0.75, 1.02);
    }
  }

  private void resolve(LogSnapshot log, Position position, IsolationLevel isolation) {
    assertThat(resolver.resolve(log, position, isolation, NONE).origin())
        .isEqualTo(Origin.LOG_SCAN);
  }

  @ParameterizedTest
  @EnumSource
  void shortWindowAmongLateRecords_readsAboutOnePagePerLaterSegment(IsolationLevel isolation)
      throws IOException {
    try (BudgetedReplicas replicas = onDisk(1 << 20)) {
      LogSnapshot log = replicas.log(0).snapshot();
      deleteLogsAndBlockIndexes();
      for (int i = 0; i < 100; i++) {
        long fromMs = timeOf(oldOffset(log));
        TimeWindow window = new TimeWindow(fromMs, fromMs + 5_000);
        TimeBuckets buckets = new TimeBuckets(fromMs, window.toMs(), 1_000);

        assertThat(reads(replicas, () -> resolver.resolveWindow(log, window, isolation, NONE)))
            .isBetween(1L, log.segmentCount() + 4L);
        assertThat(replicas.disk.readBytes()).isLessThan(100_000);
        assertThat(reads(replicas, () -> resolver.histogram(log, buckets, isolation, NONE)))
            .isBetween(1L, log.segmentCount() + 3L);
      }
    }
  }

  private void deleteLogsAndBlockIndexes() throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve("t-0"))) {
      for (Path file : files.filter(f -> f.toString().matches(".*\\.(log|blockindex)")).toList()) {
        Files.delete(file);
      }
    }
  }

  @Test
  void directoriesBeyondTheirLimit_costTheOldestSegmentsASecondRead() throws IOException {
    long cacheBytes = 8_000;
    try (BudgetedReplicas replicas = onDisk(cacheBytes)) {
      LogSnapshot log = replicas.log(0).snapshot();
      List<Long> reads =
          log.views().subList(0, log.segmentCount() - 1).stream()
              .map(view -> view.index().baseOffset())
              .map(
                  base ->
                      reads(
                          replicas,
                          () ->
                              resolver.resolveOffset(
                                  log, base, IsolationLevel.READ_UNCOMMITTED, NONE)))
              .toList();

      assertThat(reads).startsWith(2L).endsWith(1L).containsOnly(1L, 2L);
      assertThat(replicas.preload.status().files().directoryBytes())
          .isBetween(1L, cacheBytes * 3 / 4);
      assertThat(replicas.preload.status().files().unloadedDirectories()).isPositive();
      assertThat(log.firstOffset()).isZero();
      ReplicaOracle.assertExact(replicas.log(0), LEADER, random);
      assertThat(
              replicas.memory.blocks().cachedBytes()
                  + replicas.preload.status().files().directoryBytes())
          .isLessThanOrEqualTo(cacheBytes);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"flipped", "truncated", "deleted", "swapped"})
  void filesCorruptedWhileOpen_giveExactResultsAndAreRebuilt(String corruption) throws IOException {
    try (BudgetedReplicas replicas = onDisk(1 << 20)) {
      FollowedLog log = replicas.log(0);
      List<Path> files = OutdatedFiles.timelineFiles(log.directory()).subList(0, 6);
      for (int i = 0; i < files.size(); i++) {
        byte[] bytes = Files.readAllBytes(files.get(i));
        switch (corruption) {
          case "flipped" -> {
            for (int position = 0; position < bytes.length; position += 500) {
              bytes[position] ^= 1;
            }
            Files.write(files.get(i), bytes);
          }
          case "truncated" -> Files.write(files.get(i), new byte[100]);
          case "deleted" -> Files.delete(files.get(i));
          default ->
              Files.write(
                  files.get(i),
                  Files.readAllBytes(
                      files
                          .get(i)
                          .resolveSibling(
                              "%020d.timeline"
                                  .formatted(log.snapshot().segment(4).index().baseOffset()))));
        }
      }

      ReplicaOracle.assertExact(log, LEADER, random);
      Stream.concat(log.snapshot().views().stream(), log.snapshot().storedCommittedViews().stream())
          .map(SegmentView::slot)
          .forEach(TimelineSlot::requestLoad);
      replicas.runPasses();
      replicas.runPasses();

      assertThat(replicas.warnings).hasSize(files.size()).allMatch(w -> w.startsWith("rebuilt"));
      assertThat(replicas.preload.status().unloadedCount()).isZero();
      ReplicaOracle.assertExact(log, LEADER, random);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void outdatedFiles_openWithoutAScanAndGiveExactResultsBeforeAndAfterConversion(int version)
      throws IOException {
    onDisk(1 << 20).close();
    OutdatedFiles.downgrade(directory.resolve("t-0"), version);

    try (BudgetedReplicas replicas =
        new BudgetedReplicas(directory, LAZY, new BlockIndexCache(1 << 20), Runnable::run)) {
      FollowedLog log = replicas.open(0, SEGMENT_BYTES);
      log.applyLeaderOffsets(LEADER.offsets(0, LEADER.endOffset()));

      assertThat(log.position().nextOffset()).isEqualTo(LEADER.endOffset());
      assertThat(replicas.disk.readBytes()).isLessThan(3L * SEGMENT_BYTES);
      ReplicaOracle.assertExact(log, LEADER, random);
      replicas.runPasses();
      assertThat(replicas.preload.status().files().pendingRebuilds()).isZero();
      assertThat(replicas.warnings).isEmpty();
      ReplicaOracle.assertExact(log, LEADER, random);
    }
    for (Path file : OutdatedFiles.timelineFiles(directory.resolve("t-0"))) {
      assertThat(OutdatedFiles.versionOf(file)).as("%s", file).isEqualTo(3);
    }
  }
}
