package io.whence.reset;

import io.whence.log.LogSnapshot;
import io.whence.model.IsolationLevel;
import io.whence.resolve.RandomLog;
import io.whence.resolve.RandomLogs;
import io.whence.testkit.Tags;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares plans with a brute-force scan, over random logs and offsets. */
class ResetOracleTest {
  private static final int MIN_PLANS = 100;

  @Test
  @Tag(Tags.SLOW)
  void planResetOnRandomLogs_matchesBruteForceResultForEveryResetTarget() {
    RandomLogs.check("ResetOracleTest", 100, MIN_PLANS, ResetOracleTest::check);
  }

  @Test
  @Tag(Tags.ENDURANCE)
  void planResetOnManyRandomLogs_matchesBruteForceResultForEveryResetTarget() {
    RandomLogs.check("ResetOracleTest", 1_000, MIN_PLANS, ResetOracleTest::check);
  }

  private static long check(RandomLog log, LogSnapshot snapshot, long seed) {
    long checked = 0;
    for (IsolationLevel isolation : IsolationLevel.values()) {
      checked += new RandomResets(log, snapshot, isolation, seed).checkAll();
    }
    return checked;
  }
}
