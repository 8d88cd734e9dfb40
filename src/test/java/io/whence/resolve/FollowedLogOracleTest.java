package io.whence.resolve;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.testkit.Directories;
import io.whence.testkit.Tags;
import java.nio.file.Path;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * After each step, compares every kind of query on a replica with a brute-force scan of its leader.
 * {@link RandomLogs} describes how to set the seed and the log.
 */
class FollowedLogOracleTest {

  private static final int ONLY_LOG = Integer.getInteger("whence.oracle.log", -1);
  private static final int THREADS = 2;

  private final ConcurrentLinkedQueue<String> failures = new ConcurrentLinkedQueue<>();
  private final AtomicLong questions = new AtomicLong();
  private long baseSeed;

  /** Checks the same logs in every run. The endurance test draws new ones. */
  @Test
  @Tag(Tags.SLOW)
  void replicas_everyQueryAfterEachStep_equalBruteForce() {
    check(Integer.getInteger("whence.oracle.followed", 200), 8_144_995_598_278L);
  }

  @Test
  @Tag(Tags.ENDURANCE)
  void manyReplicas_everyQueryAfterEachStep_equalBruteForce() {
    check(200, System.nanoTime());
  }

  @Test
  void reopenedAboveItsStoredStart_thenTruncatedToEmpty_equalsBruteForce() {
    baseSeed = 8_219_515_365_240L;
    follow(1420);

    assertThat(failures).isEmpty();
  }

  private void check(int logs, long defaultSeed) {
    baseSeed = Long.getLong("whence.oracle.seed", defaultSeed);
    System.out.println("FollowedLogOracleTest seed=" + baseSeed + " logs=" + logs);

    IntStream.range(0, THREADS).parallel().forEach(thread -> followLogs(thread, logs));

    assertThat(failures).isEmpty();
    assertThat(questions.get()).isGreaterThan(ONLY_LOG < 0 ? 500L * logs : 0);
  }

  private void followLogs(int thread, int logs) {
    for (int index = thread; index < logs && failures.isEmpty(); index += THREADS) {
      if (ONLY_LOG < 0 || ONLY_LOG == index) {
        follow(index);
      }
    }
  }

  private void follow(int index) {
    long seed = baseSeed * 31 + index;
    RandomLog made = new RandomLogGenerator(seed).generate();
    Path directory = Directories.temporary("whence-followed");
    try {
      questions.addAndGet(new FollowedTraffic(made, directory, seed).run());
    } catch (AssertionError | RuntimeException e) {
      failures.add("seed " + baseSeed + " log " + index + ": " + e + "\n" + made);
    } finally {
      Directories.delete(directory);
    }
  }
}
