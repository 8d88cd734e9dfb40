package io.whence.resolve;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.testkit.Directories;
import io.whence.testkit.Seeds;
import io.whence.testkit.Tags;
import java.nio.file.Path;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Applies random replication steps to a replica. After each step, it compares every kind of query
 * with a brute-force scan of the leader's log. {@link RandomLogs} describes how to set the seed and
 * select a log.
 */
class FollowedLogOracleTest {

  private static final int ONLY_LOG = Integer.getInteger("whence.oracle.log", -1);
  private static final int THREADS = 2;

  private final ConcurrentLinkedQueue<String> failures = new ConcurrentLinkedQueue<>();
  private final AtomicLong queryCount = new AtomicLong();
  private long baseSeed;

  @Test
  @Tag(Tags.SLOW)
  void randomReplication_allLookupResultsMatchBruteForceScan() {
    int logs = Integer.getInteger("whence.oracle.followed", 50);
    baseSeed = Seeds.seed();

    IntStream.range(0, THREADS).parallel().forEach(thread -> followLogs(thread, logs));

    assertThat(failures).isEmpty();
    assertThat(queryCount.get()).isGreaterThan(ONLY_LOG < 0 ? 500L * logs : 0);
  }

  @Test
  void replicaReopenedWithHigherLogStartThenFullyTruncated_lookupsMatchBruteForceScan() {
    baseSeed = 8_219_515_365_240L;
    follow(1420);

    assertThat(failures).isEmpty();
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
    RandomLog generatedLog = new RandomLogGenerator(seed).generate();
    Path directory = Directories.temporary("whence-followed");
    try {
      queryCount.addAndGet(new ReplicationSimulation(generatedLog, directory, seed).run());
    } catch (AssertionError | RuntimeException e) {
      failures.add("seed " + baseSeed + " log " + index + ": " + e + "\n" + generatedLog);
    } finally {
      Directories.delete(directory);
    }
  }
}
