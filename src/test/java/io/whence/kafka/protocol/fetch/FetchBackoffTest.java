package io.whence.kafka.protocol.fetch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FetchBackoffTest {
  @ParameterizedTest
  @CsvSource({
    "-1,0,0",
    "0,0,0",
    "1,90,110",
    "2,180,220",
    "7,5760,7040",
    "8,9000,10000",
    "31,9000,10000",
    "2147483647,9000,10000"
  })
  void retryDelay_doublesUpToMaximum(int retry, long minMs, long maxMs) {
    for (int sample = 0; sample < 5; sample++) {
      assertThat(FetchBackoff.DEFAULT.millis(retry)).isBetween(minMs, maxMs);
    }
  }

  @Test
  void repeatedRetryDelays_varyBecauseOfJitter() {
    long distinctDelays =
        IntStream.range(0, 100).mapToLong(i -> FetchBackoff.DEFAULT.millis(7)).distinct().count();

    assertThat(distinctDelays).isGreaterThan(50);
  }

  @ParameterizedTest
  @CsvSource({"1,1000", "2,2000", "6,32000", "7,60000", "100,60000"})
  void rejectedLogins_delayDoublesUpToOneMinute(int rejections, long millis) {
    assertThat(FetchBackoff.DEFAULT.loginMillis(rejections)).isEqualTo(millis);
  }

  @Test
  void invalidDurations_areRejected() {
    Duration oneSecond = Duration.ofSeconds(1);

    assertThatThrownBy(() -> new FetchBackoff(oneSecond, Duration.ofMillis(999), oneSecond))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> new FetchBackoff(Duration.ZERO, oneSecond, oneSecond))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
