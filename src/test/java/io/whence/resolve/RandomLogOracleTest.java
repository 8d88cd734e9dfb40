package io.whence.resolve;

import io.whence.testkit.Tags;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares every kind of answer with a brute-force scan, over logs that were made up. */
class RandomLogOracleTest {
  @Test
  void randomLogs_everyQuestion_equalBruteForce() {
    check(500);
  }

  @Test
  @Tag(Tags.ENDURANCE)
  void manyRandomLogs_everyQuestion_equalBruteForce() {
    check(2_000);
  }

  private static void check(int logs) {
    RandomLogs.check(
        "RandomLogOracleTest",
        logs,
        50,
        (log, snapshot, seed) -> new RandomQueries(snapshot, log.oracle(), log, seed).askAll());
  }
}
