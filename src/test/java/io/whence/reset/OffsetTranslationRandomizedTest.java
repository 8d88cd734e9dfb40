package io.whence.reset;

import io.whence.log.LogSnapshot;
import io.whence.model.IsolationLevel;
import io.whence.resolve.RandomLog;
import io.whence.resolve.RandomLogs;
import org.junit.jupiter.api.Test;

/**
 * Plans resets from random logs to shuffled mirrors of them. The planned offset must not skip any
 * record that the group has not consumed.
 */
class OffsetTranslationRandomizedTest {
  private static final int LOGS = 600;
  private static final int MIN_PLANS = 10;

  @Test
  void translateGroupOffsetToMirroredTopic_randomLogs_neverSkipsAnUnreadRecord() {
    RandomLogs.check(
        "OffsetTranslationRandomizedTest", LOGS, MIN_PLANS, OffsetTranslationRandomizedTest::check);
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
