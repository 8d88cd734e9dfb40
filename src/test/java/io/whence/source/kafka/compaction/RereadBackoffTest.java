package io.whence.source.kafka.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RereadBackoffTest {
  /** With the default {@code compaction-check} of five minutes. */
  private static final int INTERVALS_PER_DAY = 288;

  private final RereadBackoff backoff = new RereadBackoff();

  private int rereadsInOneDay(ToIntFunction<RereadBackoff> delay) {
    int rereads = 0;
    for (int at = 0; at < INTERVALS_PER_DAY; at += delay.applyAsInt(backoff)) {
      backoff.recordSuccess(false);
      rereads++;
    }
    return rereads;
  }

  @Test
  void logSizeUnknownAndNothingCompacted_partitionIsRereadNineTimesOnFirstDayAndFiveOnSecond() {
    assertThat(rereadsInOneDay(RereadBackoff::intervals)).isEqualTo(9);
    assertThat(rereadsInOneDay(RereadBackoff::intervals)).isEqualTo(5);
  }

  @Test
  void ongoingWritesAndNothingCompacted_partitionIsRereadSevenTimesOnTheFirstDay() {
    assertThat(rereadsInOneDay(RereadBackoff::intervalsDuringWrites)).isEqualTo(7);
  }

  @Test
  void repeatedFailures_backOffUntilARereadSucceeds() {
    assertThat(IntStream.range(0, 8).map(unused -> backoff.recordFailure()))
        .containsExactly(1, 2, 4, 8, 16, 32, 64, 64);
    backoff.recordSuccess(false);
    assertThat(backoff.recordFailure()).isOne();
  }

  @Test
  void rereadThatFindsRemovedRecords_resetsTheBackoff() {
    rereadsInOneDay(RereadBackoff::intervals);
    backoff.recordSuccess(true);
    assertThat(backoff.intervals()).isOne();
    assertThat(backoff.intervalsDuringWrites()).isEqualTo(12);
  }
}
