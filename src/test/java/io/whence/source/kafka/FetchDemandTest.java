package io.whence.source.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.log.LogWatch;
import io.whence.source.Replication.Demand;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class FetchDemandTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final AtomicLong nanos = new AtomicLong(-5);
  private final FetchDemand demand = idleDemand(MINUTE, Duration.ofMillis(300));

  private FetchDemand idleDemand(Duration maxStaleness, Duration interval) {
    FetchDemand created =
        new FetchDemand(
            new KafkaOptions.Timing(MINUTE, MINUTE, maxStaleness, MINUTE, interval), nanos::get);
    assertThat(created.fetchIntervalMs(20)).as("at startup").isZero();
    advance(MINUTE);
    return created;
  }

  private void advance(Duration time) {
    nanos.addAndGet(time.toNanos());
  }

  @Test
  void query_restoresTheFullRateForThirtySeconds() {
    assertThat(demand.fetchIntervalMs(5_000)).isEqualTo(300);

    demand.recordQuery(Demand.READS_REPLICA);
    advance(Duration.ofSeconds(30));
    assertThat(demand.fetchIntervalMs(5_000)).isZero();

    advance(Duration.ofMillis(1));
    assertThat(demand.fetchIntervalMs(5_000)).isEqualTo(300);
  }

  @Test
  void queryThatFailsIfStale_restoresTheFullRatePermanently() {
    demand.recordQuery(Demand.FAILS_IF_STALE);
    demand.recordQuery(Demand.READS_REPLICA);
    advance(Duration.ofDays(400));

    assertThat(demand.fetchIntervalMs(5_000)).isZero();
  }

  @Test
  void confirmingQueries_spaceFetchesByPartitionCountUpToTheIdleInterval() {
    demand.recordQuery(Demand.CONFIRMS);

    assertThat(demand.fetchIntervalMs(20)).isZero();
    assertThat(demand.fetchIntervalMs(5_000)).isEqualTo(200);
    assertThat(demand.fetchIntervalMs(50_000)).isEqualTo(300);

    demand.recordQuery(Demand.READS_REPLICA);
    assertThat(demand.fetchIntervalMs(5_000)).isZero();
  }

  @Test
  void watches_keepTheFullRateUntilTheLastOneCloses() {
    AtomicInteger closes = new AtomicInteger();
    LogWatch first = demand.track(closes::incrementAndGet);
    LogWatch second = demand.track(closes::incrementAndGet);

    first.close();
    first.close();
    advance(MINUTE);
    assertThat(demand.fetchIntervalMs(5_000)).isZero();

    second.close();
    advance(MINUTE);
    assertThat(demand.fetchIntervalMs(5_000)).isEqualTo(300);
    assertThat(closes).hasValue(3);
  }

  @Test
  void idleInterval_isDisabledByZeroAndLimitedByMaxStaleness() {
    assertThat(idleDemand(MINUTE, Duration.ZERO).fetchIntervalMs(5_000)).isZero();
    assertThat(idleDemand(Duration.ofMillis(400), Duration.ofSeconds(1)).fetchIntervalMs(5_000))
        .isEqualTo(100);
  }
}
