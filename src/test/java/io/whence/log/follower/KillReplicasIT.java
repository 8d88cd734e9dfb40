package io.whence.log.follower;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.log.LogSnapshot;
import io.whence.log.index.SegmentIndex;
import io.whence.log.preload.PreloadOptions;
import io.whence.resolve.ReplicaOracle;
import io.whence.testkit.BudgetedReplicas;
import io.whence.testkit.Directories;
import io.whence.testkit.GeneratedPartition;
import io.whence.testkit.KillHarness;
import io.whence.testkit.Seeds;
import io.whence.testkit.Tags;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Repeatedly kills a process whose replicas seal, merge, trim and split segments all the time. Use
 * {@code -Dwhence.kill.rounds=200} for a long run.
 */
@Tag(Tags.SLOW)
class KillReplicasIT {
  private static final int ROUNDS = Integer.getInteger("whence.kill.rounds", 5);
  private static final int ROUNDS_PER_DIRECTORY = 5;
  private static final int BUDGET_BYTES = 300_000;

  /** Keeps no sealed segment's timeline in memory. */
  private static final int DISK_BUDGET_BYTES = 0;

  @TempDir private Path directory;

  private static List<GeneratedPartition> leaders(long seed) {
    return List.of(
        new GeneratedPartition(seed, 80_000, false), new GeneratedPartition(seed, 80_000, true));
  }

  /** The child process. It prints a partition and its end offset after each write. */
  static final class Replicator {
    public static void main(String[] args) throws Exception {
      List<GeneratedPartition> leaders = leaders(Long.parseLong(args[1]));
      BudgetedReplicas replicas =
          new BudgetedReplicas(
              Path.of(args[0]),
              new PreloadOptions(BUDGET_BYTES, PreloadOptions.Mode.ALL, 0, 60_000),
              Executors.newSingleThreadExecutor());
      for (int partition = 0; partition < leaders.size(); partition++) {
        replicas.open(partition, Integer.parseInt(args[2]));
      }
      System.out.println("ready");
      for (int step = 0; ; step++) {
        FollowedLog log = replicas.log(step % 2);
        long written = append(leaders.get(step % 2), log);
        log.advanceLogStartOffset(written - 10_000);
        System.out.println(step % 2 + " " + written);
      }
    }
  }

  /** Appends records, and returns the offset below which the replica must have written them. */
  private static long append(GeneratedPartition leader, FollowedLog log) throws IOException {
    leader.feed(log, 300);
    // The append buffer can hold only the leader's last records, or the few that follow a roll.
    LogSnapshot snapshot = log.snapshot();
    SegmentIndex active = snapshot.segment(snapshot.segmentCount() - 1).index();
    boolean mayBeBuffered = active.sizeBytes() < BudgetedReplicas.APPEND_BUFFER_BYTES;
    return Math.min(mayBeBuffered ? active.baseOffset() : active.nextOffset(), 79_000);
  }

  @Test
  void crashAfterEachAppend_losesOnlyTheBufferedRecordsAfterARoll() throws IOException {
    GeneratedPartition leader = leaders(1).get(0);
    Path data = directory.resolve("data");
    Path copy = directory.resolve("copy");
    int bufferedAppends = 0;
    try (BudgetedReplicas replicas = new BudgetedReplicas(data, BUDGET_BYTES, Runnable::run)) {
      FollowedLog log = replicas.open(0, 5_000);
      for (int step = 0; step < 30; step++) {
        long written = append(leader, log);
        bufferedAppends += written < log.position().nextOffset() ? 1 : 0;
        Directories.copy(data, copy);
        try (BudgetedReplicas recovered = new BudgetedReplicas(copy, BUDGET_BYTES, Runnable::run)) {
          assertThat(recovered.open(0).position().nextOffset()).isEqualTo(written);
        }
        Directories.delete(copy);
      }
    }
    assertThat(bufferedAppends).isPositive();
  }

  @Test
  void replicas_killedWhileSealing_keepWrittenRecordsAndExactResults() throws IOException {
    Random random = Seeds.random();
    long seed = random.nextLong();
    List<GeneratedPartition> leaders = leaders(seed);
    for (int round = 0; round < ROUNDS; round++) {
      Path data = directory.resolve("data-" + round / ROUNDS_PER_DIRECTORY);
      List<String> args =
          List.of(data.toString(), String.valueOf(seed), round % 2 == 0 ? "1000000" : "20000");
      KillHarness.Round killed =
          new KillHarness(Replicator.class, args, directory.resolve("errors"))
              .killAfterLines(10 + random.nextInt(80), Duration.ofNanos(random.nextInt(5_000_000)));
      assertThat(killed.killed()).isTrue();

      Path copy = directory.resolve("copy"); // The next child must recover the original itself.
      Directories.copy(data, copy);
      int budgetBytes = round % 3 == 0 ? BUDGET_BYTES : DISK_BUDGET_BYTES;
      try (BudgetedReplicas replicas = new BudgetedReplicas(copy, budgetBytes, Runnable::run)) {
        for (int partition = 0; partition < leaders.size(); partition++) {
          FollowedLog log = replicas.open(partition);
          replicas.runPasses();
          assertThat(log.position().nextOffset())
              .isGreaterThanOrEqualTo(writtenEnd(killed, partition));
          assertThat(log.firstOffset())
              .isLessThanOrEqualTo(Math.max(0, log.position().nextOffset() - 10_000));
          ReplicaOracle.assertExact(log, leaders.get(partition), random);
        }
      }
      Directories.delete(copy);
    }
  }

  private static long writtenEnd(KillHarness.Round killed, int partition) {
    return killed.lines().stream()
        .filter(line -> line.startsWith(partition + " "))
        .mapToLong(line -> Long.parseLong(line.substring(2)))
        .max()
        .orElseThrow();
  }
}
