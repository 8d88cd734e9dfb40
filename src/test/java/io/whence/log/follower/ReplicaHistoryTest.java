package io.whence.log.follower;

import static io.whence.model.IsolationLevel.READ_COMMITTED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whence.log.LogSnapshot;
import io.whence.log.SegmentView;
import io.whence.log.preload.PreloadOptions;
import io.whence.model.Cancellation;
import io.whence.model.OffsetRange;
import io.whence.resolve.LogResolver;
import io.whence.resolve.ReplicaOracle;
import io.whence.testkit.BatchBuilder;
import io.whence.testkit.BudgetedReplicas;
import io.whence.testkit.GeneratedPartition;
import io.whence.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that neither a replica's memory nor its fetcher depends on the length of its history. */
class ReplicaHistoryTest {
  private static final int ABORTS = 100_000;

  /** The ranges of the aborted transactions alone would take at least 1.6 MB. */
  private static final PreloadOptions SMALL_HEAP =
      new PreloadOptions(2 << 20, PreloadOptions.Mode.ALL, 0, 1_500_000);

  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(ints = {5, ABORTS})
  void manyAbortedTransactions_leaveTheHeapWithTheirSegments(int producers) throws IOException {
    long end;
    try (BudgetedReplicas replicas = new BudgetedReplicas(directory, SMALL_HEAP, Runnable::run)) {
      FollowedLog log = replicas.open(0);
      for (int aborts = 0; aborts < ABORTS; aborts += 500) {
        appendTransactions(log, 500, producers);
        replicas.runPasses();
      }
      end = log.position().nextOffset();
      assertWholeAndSmall(replicas);
    }

    try (BudgetedReplicas replicas = new BudgetedReplicas(directory, SMALL_HEAP, Runnable::run)) {
      replicas.open(0).applyLeaderOffsets(new LeaderOffsets(0, end, end));

      assertThat(replicas.disk.readBytes())
          .as("no sealed segment is scanned")
          .isLessThan(replicas.log(0).snapshot().sizeBytes() / 10);
      replicas.runPasses();
      assertWholeAndSmall(replicas);
    }
  }

  /** Appends aborted transactions of one record, each around a record outside any transaction. */
  private static void appendTransactions(FollowedLog log, int count, int producers)
      throws IOException {
    List<byte[]> batches = new ArrayList<>();
    long offset = log.position().nextOffset();
    for (int i = 0; i < count; i++, offset += 3) {
      long producer = offset / 3 % producers;
      batches.add(
          BatchBuilder.batch(offset).producer(producer, 0).transactional().record(offset).build());
      batches.add(BatchBuilder.batch(offset + 1).record(offset + 1).build());
      batches.add(BatchBuilder.abort(offset + 2, producer, 0, offset + 2));
    }
    log.append(
        Follower.joined(batches.toArray(byte[][]::new)), new LeaderOffsets(0, offset, offset));
  }

  private static void assertWholeAndSmall(BudgetedReplicas replicas) {
    LogSnapshot log = replicas.log(0).snapshot();
    assertThat(replicas.warnings).isEmpty();
    assertThat(log.firstOffset()).isZero();
    assertThat(log.transactions().sizeInBytes()).isLessThan(20_000);
    assertThat(replicas.memory.sealer().pinnedBytes()).isLessThan(SMALL_HEAP.memoryBytes() / 2);
    OffsetRange all = new OffsetRange(0, log.highWatermark());
    assertThat(new LogResolver().countRecords(log, all, READ_COMMITTED, Cancellation.NONE))
        .isEqualTo(ABORTS);
    assertThat(log.read(30_000, 5_000, Long.MAX_VALUE, READ_COMMITTED, Cancellation.NONE))
        .hasSize(5_000)
        .allMatch(record -> record.stamp().offset() % 3 == 1);
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void mergeWaitingForTheDisk_delaysNoAppendAtTheMemoryLimit() throws IOException {
    GeneratedPartition leader = new GeneratedPartition(Seeds.seed(), 40_000, true);
    PreloadOptions options = new PreloadOptions(60_000, PreloadOptions.Mode.ALL, 0, 1 << 20);
    CompletableFuture<Void> merging = new CompletableFuture<>();
    CompletableFuture<Void> diskReady = new CompletableFuture<>();
    // With one background thread, which the merge occupies, the appends must seal by themselves.
    ExecutorService background = Executors.newSingleThreadExecutor();
    try (BudgetedReplicas replicas = new BudgetedReplicas(directory, options, background)) {
      // The small segments of this log take the summaries above a quarter of their limit.
      leader.feed(replicas.open(2, 1024), 9_000);
      replicas.runPasses();
      FollowedLog log = replicas.open(0);
      Thread writer = Thread.currentThread();
      replicas.disk.beforeForce =
          () -> {
            if (Thread.currentThread() != writer && hasCleanedFile(log) && merging.complete(null)) {
              diskReady.join();
            }
          };
      while (!merging.isDone()) {
        assertThat(log.position().nextOffset()).as("a merge starts early").isLessThan(20_000);
        leader.feed(log, 300);
        replicas.runPasses();
        CompletableFuture.anyOf(merging, CompletableFuture.runAsync(() -> {}, background)).join();
      }
      long storedBefore = storedSegments(log);

      try {
        leader.feedAll(log);
        leader.feedAll(replicas.open(1));

        assertThat(storedSegments(log)).isGreaterThan(storedBefore + 3);
        assertThat(replicas.memory.sealer().pinnedBytes()).isLessThan(60_000);
      } finally {
        diskReady.complete(null);
      }
      await().until(() -> !hasCleanedFile(log));
      ReplicaOracle.assertExact(log, leader, Seeds.random());
    } finally {
      background.shutdown();
    }
  }

  private static long storedSegments(FollowedLog log) {
    return log.snapshot().views().stream().filter(SegmentView::isStored).count();
  }

  private static boolean hasCleanedFile(FollowedLog log) {
    try (Stream<Path> files = Files.list(log.directory())) {
      return files.anyMatch(file -> file.toString().endsWith(".cleaned"));
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }
}
