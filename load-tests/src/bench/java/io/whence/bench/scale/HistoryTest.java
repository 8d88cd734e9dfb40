package io.whence.bench.scale;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LongSummaryStatistics;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class HistoryTest {
  private static final long END_MS = 1_800_000_000_000L;
  private static final int PARTITION = 7;

  @ParameterizedTest
  @EnumSource(names = {"SERVER", "SINGLE_RECORDS", "LATE_RECORDS"})
  void anyTime_expectedResultsEqualAFullScan(Row.Kind kind) {
    History history = History.of(new Row(3_000_000, 12, "1g", kind), END_MS);
    long[] timestamps = timestamps(history);
    for (int step = 1; step <= 40; step++) {
      long fromMs = history.timeAt(step / 40.0);
      LongSummaryStatistics inside =
          offsets(timestamps, ms -> ms >= fromMs && ms < fromMs + History.WINDOW_MS);
      long end = inside.getMax() + 1;

      assertThat(history.firstAtOrAfter(PARTITION, fromMs))
          .isEqualTo(offsets(timestamps, ms -> ms >= fromMs).getMin());
      assertThat(history.lastAtOrBefore(PARTITION, fromMs))
          .isEqualTo(offsets(timestamps, ms -> ms <= fromMs).getMax());
      assertThat(history.window(PARTITION, fromMs))
          .isEqualTo(
              new History.Window(inside.getMin(), end, end - inside.getMin() - inside.getCount()));
    }
  }

  @Test
  void lateRow_threePercentOfTheRecordsAreUpToTwoHoursLate() {
    History history = History.of(Row.named("late"), END_MS);
    LongSummaryStatistics late = new LongSummaryStatistics();
    long maxMs = 0;
    for (long ms : timestamps(history)) {
      maxMs = Math.max(maxMs, ms);
      if (maxMs - ms > 100) {
        late.accept(maxMs - ms);
      }
    }

    assertThat(100.0 * late.getCount() / history.records()).isBetween(2.8, 3.2);
    assertThat(late.getMax()).isBetween(7_100_000L, 7_200_100L);
  }

  private static long[] timestamps(History history) {
    return LongStream.range(0, history.records())
        .map(offset -> history.timestampMs(PARTITION, offset))
        .toArray();
  }

  private static LongSummaryStatistics offsets(long[] timestamps, LongPredicate matches) {
    return LongStream.range(0, timestamps.length)
        .filter(offset -> matches.test(timestamps[(int) offset]))
        .summaryStatistics();
  }
}
