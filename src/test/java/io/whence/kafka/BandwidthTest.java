package io.whence.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class BandwidthTest {
  private final AtomicLong nanos = new AtomicLong();
  private final Bandwidth bandwidth = new Bandwidth(1_000, nanos::get);

  @Test
  void readers_waitForEachOthersBytes() {
    assertThat(bandwidth.charge(2_000)).isEqualTo(2_000);
    assertThat(bandwidth.charge(500)).isEqualTo(2_500);
    assertThat(bandwidth.charge(0)).isZero();
  }

  @Test
  void idleTime_givesAtMostHalfASecondOfCredit() {
    nanos.set(TimeUnit.HOURS.toNanos(1));
    assertThat(bandwidth.charge(2_000)).isEqualTo(1_500);
  }

  @Test
  void unlimited_neverPauses() {
    assertThat(Bandwidth.UNLIMITED.charge(Integer.MAX_VALUE)).isZero();
  }
}
