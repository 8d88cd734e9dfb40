package io.whence.resolve;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.log.LogSnapshot;
import io.whence.log.TestLogs;
import io.whence.testkit.Directories;
import io.whence.testkit.Seeds;
import java.nio.file.Path;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Generates and checks logs. Reproduce one with {@code -Dwhence.seed=<seed>
 * -Dwhence.oracle.log=<index>}, or check more with {@code -Dwhence.oracle.logs=<count>}. An
 * instance serves one test.
 */
public final class RandomLogs {
  private static final long SEED = Seeds.seed();
  private static final int ONLY_LOG = Integer.getInteger("whence.oracle.log", -1);
  private static final int THREADS = 2;

  private final int count;
  private final Check check;
  private final ConcurrentLinkedQueue<String> failures = new ConcurrentLinkedQueue<>();
  private final AtomicLong queryCount = new AtomicLong();

  private RandomLogs(int count, Check check) {
    this.count = count;
    this.check = check;
  }

  /**
   * Checks many logs and fails at the first mismatch.
   *
   * @param test the test name, printed with the seed
   * @param defaultCount the number of logs, unless the system property overrides it
   * @param minQueries the minimum average number of queries per log
   * @param check called by several threads
   */
  public static void check(String test, int defaultCount, int minQueries, Check check) {
    int count = Integer.getInteger("whence.oracle.logs", defaultCount);
    System.out.println(test + " seed=" + SEED + " logs=" + count);
    RandomLogs logs = new RandomLogs(count, check);

    IntStream.range(0, THREADS).parallel().forEach(logs::checkLogs);

    assertThat(logs.failures).isEmpty();
    assertThat(logs.queryCount.get()).isGreaterThan(ONLY_LOG < 0 ? (long) minQueries * count : 0);
  }

  private void checkLogs(int thread) {
    Path directory = Directories.temporary("whence-oracle");
    try {
      for (int index = thread; index < count && failures.isEmpty(); index += THREADS) {
        if (ONLY_LOG < 0 || ONLY_LOG == index) {
          queryCount.addAndGet(checkLog(directory, index));
        }
      }
    } finally {
      Directories.delete(directory);
    }
  }

  private long checkLog(Path directory, int index) {
    long seed = SEED * 31 + index;
    RandomLog log = new RandomLogGenerator(seed).generate();
    try {
      log.write(directory);
      try (TestLogs.Loaded loaded = load(log, directory, seed)) {
        return check.check(log, loaded.log(), seed);
      }
    } catch (AssertionError | RuntimeException e) {
      failures.add(
          "seed " + SEED + " log " + index + ": " + e + "\n" + firstFrames(e) + "\n" + log);
      return 0;
    }
  }

  private static TestLogs.Loaded load(RandomLog log, Path directory, long seed) {
    // Every eighth log is loaded as an archive. The others vary their block size and high
    // watermark.
    boolean asArchive = log.highWatermark() == log.endOffset() && seed % 8 == 0;
    return asArchive
        ? TestLogs.loadArchive(directory, log.logStartOffset())
        : TestLogs.load(
            directory, log.indexIntervalBytes(), log.effectiveStartOffset(), log.highWatermark());
  }

  private static String firstFrames(Throwable failure) {
    StringBuilder frames = new StringBuilder();
    for (int i = 0; i < Math.min(8, failure.getStackTrace().length); i++) {
      frames.append("  at ").append(failure.getStackTrace()[i]).append('\n');
    }
    return frames.toString();
  }

  /** Checks one log. */
  @FunctionalInterface
  public interface Check {
    /** Checks a log and returns the number of queries. */
    long check(RandomLog log, LogSnapshot snapshot, long seed);
  }
}
