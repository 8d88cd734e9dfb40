package io.whence.lag;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.testkit.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogEndsTest {
  private static final long T = 1_700_000_000_000L;

  private final LogEnds ends = new LogEnds(LogEnds.CAPACITY);

  @ParameterizedTest
  @CsvSource({"30000, 0", "2000, 30000"})
  void waitsOfTheLastHour_matchTheFirstSampleOfEachRecord(long intervalMs, long maxErrorMs) {
    Random random = Seeds.random();
    List<Long> seenAtMs = new ArrayList<>();
    long nowMs = T;
    ends.add(nowMs, 0);
    while (nowMs < T + 3 * 3_600_000) {
      nowMs += intervalMs;
      seenAtMs.addAll(Collections.nCopies(random.nextInt(8), nowMs));
      ends.add(nowMs, seenAtMs.size());
    }

    assertThat(ends.waitMs(0, nowMs)).isEqualTo(LogEnds.UNKNOWN);
    for (int offset = 0; offset < seenAtMs.size(); offset++) {
      long trueMs = nowMs - seenAtMs.get(offset);
      long waitMs = ends.waitMs(offset, nowMs);
      if (trueMs <= 3_600_000 || waitMs != LogEnds.UNKNOWN) {
        assertThat(waitMs).as("offset %d", offset).isBetween(trueMs - maxErrorMs, trueMs);
      }
    }
  }

  @Test
  void truncation_restartsTheWait_andAGapMakesItUnknown() {
    long[] samples = {10, 20, 30, 20, 30};
    for (int i = 0; i < samples.length; i++) {
      ends.add(T + 30_000L * i, samples[i]);
    }
    assertThat(ends.waitMs(15, T + 120_000)).isEqualTo(90_000);
    assertThat(ends.waitMs(25, T + 120_000)).isZero();

    ends.add(T + 3_600_000, 40);
    assertThat(ends.waitMs(35, T + 3_600_000)).isEqualTo(LogEnds.UNKNOWN);
  }
}
