package io.whence.commit.reset;

import io.whence.log.LogSnapshot;
import io.whence.model.IsolationLevel;
import io.whence.resolve.RandomLog;
import io.whence.resolve.RandomLogs;
import org.junit.jupiter.api.Test;

/**
 * Moves groups from random logs to shuffled mirrors. No unread record may precede the planned
 * offset.
 */
class SourceGroupOracleTest {
  private static final int LOGS = 600;
  private static final int LEAST_PLANS = 10;

  @Test
  void randomLogs_nothingUnreadIsSkipped() {
    RandomLogs.check("SourceGroupOracleTest", LOGS, LEAST_PLANS, SourceGroupOracleTest::check);
  }

  private static long check(RandomLog log, LogSnapshot snapshot, long seed) {
    long checked = 0;
    for (IsolationLevel isolation : IsolationLevel.values()) {
      try (MirroredLog mirror = new MirroredLog(log, snapshot, isolation, seed)) {
        checked += mirror.checkAll();
      }
    }
    return checked;
  }
}
