package io.whence.resolve;

import io.whence.testkit.Tags;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares every kind of query with a brute-force scan, on generated logs. */
class RandomLogOracleTest {
  @Test
  void randomLogs_everyQuery_equalsBruteForce() {
    check(500);
  }

  @Test
  @Tag(Tags.ENDURANCE)
  void manyRandomLogs_everyQuery_equalsBruteForce() {
    check(2_000);
  }

  private static void check(int logs) {
    RandomLogs.check(
        "RandomLogOracleTest",
        logs,
        50,
        (log, snapshot, seed) -> new RandomQueries(snapshot, log.oracle(), log, seed).checkAll());
  }
}
