package io.whence.log.follower;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.whence.log.file.SegmentNames;
import io.whence.log.index.BlockIndexFile;
import io.whence.log.index.TimelineFile;
import io.whence.log.preload.PreloadOptions;
import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.model.Origin;
import io.whence.model.Position;
import io.whence.model.Resolution;
import io.whence.model.TimeWindow;
import io.whence.resolve.LogResolver;
import io.whence.resolve.ReplicaOracle;
import io.whence.testkit.BudgetedReplicas;
import io.whence.testkit.GeneratedPartition;
import io.whence.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class ReplicaMemoryTest {
  private static final int BUDGET_BYTES = 600_000;
  private static final Executor STALLED = task -> {};
  private static final GeneratedPartition LEADER =
      new GeneratedPartition(Seeds.seed(), 40_000, true);

  @TempDir private Path directory;
  private final Random random = Seeds.random();

  @Test
  void catchUpFasterThanTheBackgroundWork_staysWithinTheBudget() throws IOException {
    int budgetBytes = BUDGET_BYTES / 2;
    try (BudgetedReplicas replicas = new BudgetedReplicas(directory, budgetBytes, STALLED)) {
      for (int partition = 0; partition < 8; partition++) {
        replicas.open(partition);
      }
      for (int step = 0; LEADER.feed(replicas.log(step % 8), 300); step++) {
        assertThat(replicas.indexBytes()).isLessThanOrEqualTo(budgetBytes);
      }

      assertThat(replicas.memory.sealer().grownBytes()).isGreaterThan(5L * budgetBytes);
      ReplicaOracle.assertExact(replicas.log(0), LEADER, random);
    }
  }

  @Test
  void manyActiveSegmentsFromALargerBudget_areSealedWhileOpening() throws IOException {
    try (BudgetedReplicas replicas = new BudgetedReplicas(directory, 1 << 30, STALLED)) {
      for (int partition = 0; partition < 8; partition++) {
        LEADER.feedAll(replicas.open(partition));
      }
    }
    try (BudgetedReplicas replicas = new BudgetedReplicas(directory, BUDGET_BYTES, STALLED)) {
      for (int partition = 0; partition < 8; partition++) {
        assertThat(replicas.open(partition).position().nextOffset()).isEqualTo(LEADER.endOffset());
        assertThat(replicas.indexBytes()).isLessThanOrEqualTo(BUDGET_BYTES);
      }
    }
  }

  @Test
  void backfill_countsTowardTheBudget() throws IOException {
    try (BudgetedReplicas replicas = new BudgetedReplicas(directory, 150_000, STALLED)) {
      FollowedLog log = replicas.open(0);
      LeaderOffsets leader = LEADER.offsets(0, LEADER.endOffset());
      log.restartAt(39_000);
      log.append(LEADER.fetch(39_000, LEADER.endOffset()), leader);
      BackfillLog backfill = BackfillLog.open(log, 0, Long.MAX_VALUE);
      while (!backfill.isComplete()) {
        backfill.append(LEADER.fetch(backfill.nextOffset(), backfill.nextOffset() + 300), leader);
        assertThat(replicas.memory.sealer().pinnedBytes()).isLessThan(100_000);
      }

      assertThat(log.prepend(backfill)).isTrue();

      assertThat(log.snapshot().segmentCount()).isGreaterThan(5);
      assertThat(replicas.indexBytes()).isLessThan(150_000);
      assertThat(replicas.memory.sealer().logCount()).isOne();
      ReplicaOracle.assertExact(log, LEADER, random);
    }
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void sealWaitingForTheDisk_delaysNoAppendOrDeletion() throws IOException {
    CompletableFuture<Void> forcing = new CompletableFuture<>();
    CompletableFuture<Void> diskReady = new CompletableFuture<>();
    try (BudgetedReplicas replicas =
        new BudgetedReplicas(directory, 1 << 30, task -> new Thread(task).start())) {
      FollowedLog log = replicas.open(0, 100_000);
      replicas.disk.beforeForce =
          () -> {
            forcing.complete(null);
            diskReady.join();
          };
      LEADER.feed(log, 10_000);
      forcing.join();

      LEADER.feedAll(log);
      log.advanceLogStartOffset(20_000);
      ReplicaOracle.assertExact(log, LEADER, random);

      diskReady.complete(null);
      await()
          .until(
              () -> log.snapshot().views().stream().filter(view -> !view.isStored()).count() == 1);
      assertThat(SegmentNames.path(log.directory(), 0, TimelineFile.SUFFIX)).doesNotExist();
      assertThat(replicas.warnings).isEmpty();
    }
  }

  @Test
  void replicaThatCannotSeal_stopsAtTheLimitWhileOthersContinue() throws IOException {
    try (BudgetedReplicas replicas = new BudgetedReplicas(directory, BUDGET_BYTES, Runnable::run)) {
      FollowedLog failing = replicas.open(0);

      LEADER.feed(failing, 500);
      Files.move(failing.directory(), directory.resolve("unmounted"));

      assertThatThrownBy(() -> LEADER.feedAll(failing)).isInstanceOf(IOException.class);
      LEADER.feedAll(replicas.open(1));

      assertThat(replicas.indexBytes()).isLessThanOrEqualTo(BUDGET_BYTES);
      assertThat(replicas.warnings)
          .isNotEmpty()
          .allMatch(text -> text.startsWith("could not write indexes"));
      failing.abandon();
    }
  }

  @Test
  void summariesBeyondTheirLimit_shortenTheLargestLogAndStopBackfills() throws IOException {
    PreloadOptions options = new PreloadOptions(1 << 30, PreloadOptions.Mode.ALL, 0, 80_000);
    try (BudgetedReplicas replicas = new BudgetedReplicas(directory, options, Runnable::run)) {
      FollowedLog small = replicas.open(0, 10_000);
      LEADER.feed(small, 2_000);
      replicas.runPasses();
      assertThat(small.hasMemoryForBackfill()).isTrue();
      FollowedLog large = replicas.open(1, 10_000);
      LEADER.feedAll(large);

      replicas.runPasses();
      replicas.runPasses();

      assertThat(replicas.preload.status().summaryBytes()).isLessThanOrEqualTo(80_000);
      assertThat(replicas.warnings).containsExactly("shrunk");
      assertThat(large.hasMemoryForBackfill()).isFalse();
      assertThat(small.firstOffset()).isZero();
      assertThat(large.snapshot().logStartOffset()).isZero();
      assertThatThrownBy(() -> resolve(large, new Position.AtOrAfter(0)))
          .hasMessageContaining("has not replicated");
      assertThat(resolve(large, new Position.AtOrAfter(GeneratedPartition.timeOf(39_000))).offset())
          .isBetween(39_000L, 39_200L);
    }
  }

  @Test
  void manySmallSegments_areMergedBeforeAnyIsDropped() throws IOException {
    PreloadOptions options = new PreloadOptions(60_000, PreloadOptions.Mode.ALL, 0, 40_000);
    try (BudgetedReplicas replicas = new BudgetedReplicas(directory, options, Runnable::run)) {
      FollowedLog log = replicas.open(0);
      while (LEADER.feed(log, 300)) {
        replicas.runPasses();
      }

      assertThat(log.snapshot().segmentCount()).isLessThan(10);
      assertThat(log.firstOffset()).isZero();
      assertThat(replicas.warnings).isEmpty();
      ReplicaOracle.assertExact(log, LEADER, random);
    }
  }

  @Test
  void lookupFromDisk_loadsOnlyTheBlockIndexesThatItSearches() throws IOException {
    try (BudgetedReplicas replicas = new BudgetedReplicas(directory, 0, Runnable::run)) {
      FollowedLog log = replicas.open(0, 20_000);
      new GeneratedPartition(1, 40_000, false).feedAll(log);
      replicas.runPasses();
      for (int segment = 0; segment < 5; segment++) {
        Files.delete(
            SegmentNames.path(
                log.directory(),
                log.snapshot().segment(segment).index().baseOffset(),
                BlockIndexFile.SUFFIX));
      }

      for (Position position :
          List.of(
              new Position.AtOrAfter(GeneratedPartition.timeOf(30_000)),
              new Position.MaxTimestamp())) {
        assertThat(
                new LogResolver()
                    .resolveFromLog(
                        log.snapshot(),
                        position,
                        IsolationLevel.READ_UNCOMMITTED,
                        Cancellation.NONE)
                    .offset())
            .isGreaterThanOrEqualTo(30_000);
      }
      assertThat(replicas.warnings).as("rebuilt indexes").isEmpty();
    }
  }

  @Test
  void emptyWindowNextToAnEvictedSegment_doesNotCountAsInMemory() throws IOException {
    try (BudgetedReplicas replicas = new BudgetedReplicas(directory, 1 << 30, Runnable::run)) {
      FollowedLog log = replicas.open(0, 10_000);
      LEADER.feed(log, 2_000);
      TimeWindow beforeStart = new TimeWindow(0, 1);
      assertThat(
              LogResolver.isInMemory(log.snapshot(), beforeStart, IsolationLevel.READ_UNCOMMITTED))
          .isTrue();

      log.snapshot().segment(0).slot().evict();

      assertThat(
              LogResolver.isInMemory(log.snapshot(), beforeStart, IsolationLevel.READ_UNCOMMITTED))
          .isFalse();
    }
  }

  @Test
  void evictedCommittedTimelines_areLoadedAgainEvenWithoutTheirFiles() throws IOException {
    try (BudgetedReplicas replicas = new BudgetedReplicas(directory, 1 << 30, Runnable::run)) {
      FollowedLog log = replicas.open(0, 100_000);
      LEADER.feedAll(log);
      log.advanceLogStartOffset(500);
      log.snapshot().storedCommittedViews().forEach(view -> view.slot().evict());
      Files.delete(SegmentNames.path(log.directory(), 0, SegmentNames.COMMITTED));

      replicas.runPasses();

      assertThat(log.snapshot().storedCommittedViews())
          .hasSizeGreaterThan(5)
          .allMatch(view -> view.timeline().isPresent());
      assertThat(resolve(log, new Position.Earliest()).origin()).isEqualTo(Origin.MEMORY);
      ReplicaOracle.assertExact(log, LEADER, random);
    }
  }

  @Test
  void killAmongManyPartitions_leavesLittleToScan() throws IOException {
    try (BudgetedReplicas replicas = new BudgetedReplicas(directory, 1 << 30, Runnable::run)) {
      IntStream.range(0, 1000).forEach(i -> replicas.memory.sealer().register(step -> {}));
      FollowedLog log = replicas.open(0);
      new GeneratedPartition(1, 40_000, false).feedAll(log);
      log.abandon();
      replicas.disk.resetReadBytes();

      replicas.open(0);

      assertThat(replicas.disk.readBytes()).isLessThan(log.snapshot().sizeBytes() / 6);
    }
  }

  private static Resolution resolve(FollowedLog log, Position position) {
    return new LogResolver()
        .resolve(log.snapshot(), position, IsolationLevel.READ_COMMITTED, Cancellation.NONE);
  }
}
