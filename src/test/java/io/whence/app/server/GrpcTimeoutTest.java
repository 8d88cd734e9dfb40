package io.whence.app.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

class GrpcTimeoutTest {
  @ParameterizedTest
  @CsvSource({
    "1H, 3600000",
    "2M, 120000",
    "5S, 5000",
    "250m, 250",
    "99000000u, 99000",
    "99000000n, 99"
  })
  void everyGrpcTimeoutUnit_isParsed(String timeout, long millis) {
    long nanos = TimeUnit.MILLISECONDS.toNanos(millis);
    assertThat(GrpcTimeout.hasExpired(timeout, nanos)).isTrue();
    assertThat(GrpcTimeout.hasExpired(timeout, nanos / 2)).isFalse();
  }

  @Test
  void elapsedTimeWithinTenPercentOfTimeout_isTreatedAsExpired() {
    assertThat(GrpcTimeout.hasExpired("10S", TimeUnit.MILLISECONDS.toNanos(9_001))).isTrue();
    assertThat(GrpcTimeout.hasExpired("10S", TimeUnit.MILLISECONDS.toNanos(8_999))).isFalse();
    assertThat(GrpcTimeout.hasExpired("15m", 0)).isTrue();
  }

  @ParameterizedTest
  @NullSource
  @ValueSource(strings = {"", "m", "5", "5x", "-5m", "123456789m", "5 m"})
  void missingOrMalformedTimeout_neverExpires(String timeout) {
    assertThat(GrpcTimeout.hasExpired(timeout, TimeUnit.DAYS.toNanos(300))).isFalse();
  }
}
