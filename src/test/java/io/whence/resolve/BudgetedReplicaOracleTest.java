package io.whence.resolve;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.log.LogSnapshot;
import io.whence.log.SegmentView;
import io.whence.log.follower.FollowedLog;
import io.whence.log.follower.LeaderRecords;
import io.whence.log.preload.PreloadOptions;
import io.whence.testkit.BudgetedReplicas;
import io.whence.testkit.GeneratedPartition;
import io.whence.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Changes replicas at random under a budget that forces constant sealing, merging and eviction. */
class BudgetedReplicaOracleTest {
  private static final int PARTITIONS = 3;

  private static final int STEPS = 900;

  @TempDir private Path directory;
  private final Random random = Seeds.random();
  private final Queue<Runnable> background = new ArrayDeque<>();
  private final List<GeneratedPartition> leaders = new ArrayList<>();
  private final List<TreeSet<Long>> compacted = new ArrayList<>();

  /** In the mode {@code LAZY}, every sealed timeline is on disk during the comparisons. */
  @ParameterizedTest
  @CsvSource({"ALL, 200000", "LAZY, 110000"})
  void randomChanges_keepTheBudgetAndExactResults(PreloadOptions.Mode mode, int budgetBytes)
      throws IOException {
    PreloadOptions options = new PreloadOptions(budgetBytes, mode, 0, 160_000);
    try (BudgetedReplicas replicas = new BudgetedReplicas(directory, options, background::add)) {
      for (int partition = 0; partition < PARTITIONS; partition++) {
        leaders.add(new GeneratedPartition(random.nextLong(), 60_000, partition > 0));
        compacted.add(new TreeSet<>());
        replicas.open(partition);
      }
      int maxUnloaded = 0;
      for (int step = 1; step <= STEPS; step++) {
        int partition = random.nextInt(PARTITIONS);
        change(replicas, partition);
        // A budget this small is checked only after 16 KiB of growth.
        assertThat(replicas.indexBytes()).as("step %d", step).isLessThan(budgetBytes + (16 << 10));
        maxUnloaded = Math.max(maxUnloaded, replicas.preload.status().unloadedCount());
        if (step % 40 == 0) {
          evictSealedTimelines(mode, replicas.log(partition).snapshot());
          ReplicaOracle.assertExact(
              replicas.log(partition), leaders.get(partition), compacted.get(partition), random);
        }
      }
      assertThat(maxUnloaded).isPositive();
      assertThat(replicas.warnings).isEmpty();
    }
  }

  private static void evictSealedTimelines(PreloadOptions.Mode mode, LogSnapshot log) {
    if (mode == PreloadOptions.Mode.LAZY) {
      Stream.concat(
              log.views().stream().filter(SegmentView::isStored),
              log.storedCommittedViews().stream())
          .forEach(view -> view.slot().evict());
    }
  }

  private void change(BudgetedReplicas replicas, int partition) throws IOException {
    FollowedLog log = replicas.log(partition);
    long start = log.firstOffset();
    long stable = log.snapshot().lastStableOffset();
    switch (random.nextInt(60)) {
      case 0, 1 -> log.advanceLogStartOffset(start + random.nextLong(1 + (stable - start) / 2));
      case 2 -> compact(log, compacted.get(partition));
      case 3 -> {
        log.close();
        replicas.open(partition);
      }
      case 4 -> {
        log.abandon();
        compacted.get(partition).tailSet(replicas.open(partition).position().nextOffset()).clear();
      }
      case 5 -> {
        log.truncateTo(Math.max(start + 500, stable - random.nextInt(2000)));
        compacted.get(partition).tailSet(log.position().nextOffset()).clear();
      }
      case 6, 7, 8 -> replicas.runPasses();
      case 9, 10, 11, 12 -> Optional.ofNullable(background.poll()).ifPresent(Runnable::run);
      default -> leaders.get(partition).feed(log, 10 + random.nextInt(400));
    }
  }

  private void compact(FollowedLog log, Set<Long> removed) throws IOException {
    long stable = log.snapshot().lastStableOffset();
    log.removeCompactedRecords(
        new LeaderRecords() {
          @Override
          public boolean containsRecord(long offset, long timestampMs) {
            return offset >= stable || random.nextInt(10) > 0 || !removed.add(offset);
          }

          @Override
          public boolean isStillValid() {
            return true;
          }
        });
  }
}
