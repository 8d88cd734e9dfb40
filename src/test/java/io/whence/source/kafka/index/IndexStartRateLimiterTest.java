package io.whence.source.kafka.index;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class IndexStartRateLimiterTest {
  @Test
  void indexingThousandsOfPartitions_startsAnInitialBurstThenContinuesAtAFixedRate() {
    IndexStartRateLimiter pacer = new IndexStartRateLimiter(0);
    assertThat(pacer.acquire(6_000, 0)).isEqualTo(256);
    assertThat(pacer.acquire(6_000, 0)).isZero();
    assertThat(pacer.acquire(5, Duration.ofSeconds(1).toNanos())).isEqualTo(5);
    assertThat(pacer.acquire(6_000, Duration.ofSeconds(1).toNanos())).isEqualTo(15);
    assertThat(pacer.acquire(6_000, Duration.ofDays(1).toNanos())).isEqualTo(256);
  }
}
