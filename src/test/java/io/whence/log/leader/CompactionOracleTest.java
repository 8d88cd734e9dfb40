package io.whence.log.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.testkit.Seeds;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compacts random logs repeatedly and compares them with a model. */
class CompactionOracleTest {
  private static final long SEED = Seeds.seed();
  private static final int LOGS = 8;

  @TempDir private Path directory;

  @Test
  void randomLogs_matchReferenceModelAfterEachCompactionAndReopen() {
    long removed = 0;
    for (int i = 0; i < LOGS; i++) {
      removed += checkLog(i);
    }
    assertThat(removed).isGreaterThan(LOGS);
  }

  private long checkLog(int number) {
    Random random = new Random(SEED * 31 + number);
    int segmentBytes = 1024 + random.nextInt(4000);
    int interval = List.of(0, 100, 500, 4096).get(random.nextInt(4));
    long removed = 0;
    Path path = directory.resolve(String.valueOf(number));
    try (CompactedLog log =
        new CompactedLog(
            path, random, "segment.bytes", segmentBytes, "index.interval.bytes", interval)) {
      log.fixture.checkpointBytes = 500;
      for (int round = 0; round < 4; round++) {
        log.appendRandom(random.nextInt(70));
        removed += log.compact(keeper(random, log));
        log.assertExact();
        reopenRandomly(random, log.fixture);
        log.assertExact();
        assertCompactionConverges(log);
      }
      assertThat(log.fixture.warnings).as("seed %s log %s", SEED, number).isEmpty();
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError("seed " + SEED + " log " + number, e);
    }
    return removed;
  }

  private static void reopenRandomly(Random random, LeaderLogFixture fixture) {
    switch (random.nextInt(3)) {
      case 0 -> fixture.load();
      case 1 -> fixture.reopen();
      default -> {}
    }
  }

  private static LongPredicate keeper(Random random, CompactedLog log) {
    long seed = random.nextLong();
    double retainedFraction = List.of(0.0, 0.02, 0.3, 0.5, 0.95, 1.0).get(random.nextInt(6));
    if (random.nextInt(4) == 0) {
      return latestOfKey(log);
    }
    return offset -> new Random(seed + offset * 7919).nextDouble() < retainedFraction;
  }

  /** Keeps the latest record of each key, unless it is a tombstone. */
  private static LongPredicate latestOfKey(CompactedLog log) {
    Map<String, Long> latest = new HashMap<>();
    log.contents.forEach((offset, text) -> latest.put(keyOf(text), offset));
    Map<Long, String> texts = Map.copyOf(log.contents);
    return offset -> {
      String text = texts.get(offset);
      return !text.contains("]null") && latest.get(keyOf(text)) == offset;
    };
  }

  private static String keyOf(String text) {
    return text.substring(text.indexOf(' '), Math.max(text.indexOf(']'), text.indexOf(' ')));
  }

  /** Asserts that repeated compaction that removes nothing eventually stops rewriting. */
  private static void assertCompactionConverges(CompactedLog log) {
    List<Long> before;
    int deletions;
    int tries = 0;
    do {
      before = log.fixture.baseOffsets();
      deletions = log.fixture.deletions.size();
      assertThat(log.compact(offset -> true)).isZero();
      assertThat(tries++).isLessThan(5);
    } while (log.fixture.deletions.size() > deletions);
    assertThat(log.fixture.baseOffsets()).isEqualTo(before);
    log.assertExact();
  }
}
