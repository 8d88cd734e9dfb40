package io.whence.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class BandwidthTest {
  private final AtomicLong nanos = new AtomicLong();
  private final Bandwidth bandwidth = new Bandwidth(1_000, nanos::get);

  @Test
  void consecutiveDownloads_accumulateWaitTime() {
    assertThat(bandwidth.recordDownload(2_000)).isEqualTo(2_000);
    assertThat(bandwidth.recordDownload(500)).isEqualTo(2_500);
    assertThat(bandwidth.recordDownload(0)).isZero();
  }

  @Test
  void afterIdlePeriod_burstIsLimitedToHalfASecondOfBandwidth() {
    nanos.set(TimeUnit.HOURS.toNanos(1));
    assertThat(bandwidth.recordDownload(2_000)).isEqualTo(1_500);
  }

  @Test
  void unlimitedBandwidth_neverDelaysReaders() {
    Bandwidth.UNLIMITED.onBrokerThrottle();
    assertThat(Bandwidth.UNLIMITED.bytesPerSecond()).isEqualTo(Long.MAX_VALUE);
    assertThat(Bandwidth.UNLIMITED.recordDownload(Integer.MAX_VALUE)).isZero();
  }

  @Test
  void brokerThrottling_rateIsHalvedAtMostOncePerSecondThenRecoversGradually() {
    Bandwidth shared = new Bandwidth(1_000_000, nanos::get);
    shared.onBrokerThrottle();
    shared.onBrokerThrottle();
    assertThat(shared.recordDownload(500_000)).isEqualTo(1_000);
    nanos.set(TimeUnit.SECONDS.toNanos(1));
    shared.onBrokerThrottle();
    assertThat(shared.bytesPerSecond()).isBetween(250_000L, 255_000L);
    nanos.set(TimeUnit.MINUTES.toNanos(2));
    assertThat(shared.bytesPerSecond()).isBetween(495_000L, 505_000L);
    nanos.set(TimeUnit.DAYS.toNanos(100));
    assertThat(shared.bytesPerSecond()).isEqualTo(1_000_000);
  }
}
