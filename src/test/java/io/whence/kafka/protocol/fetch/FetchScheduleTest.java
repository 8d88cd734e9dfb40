package io.whence.kafka.protocol.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FetchScheduleTest {
  private long idleMs = 1_000;
  private final FetchSchedule schedule = new FetchSchedule(() -> idleMs);

  @Test
  void backoff_endsAtItsTime() {
    schedule.backOffUntil(100);
    assertThat(schedule.remainingBackoffMs(40)).isEqualTo(60);
    assertThat(schedule.remainingBackoffMs(140)).isZero();
  }

  @Test
  void idleInterval_followsThePauseAndCountsFromTheRequest() {
    schedule.onRegularResponse(0, 505, () -> true);
    assertThat(schedule.regularDelayMs(500)).isEqualTo(5);
    assertThat(schedule.regularDelayMs(505)).isEqualTo(FetchSchedule.DEMAND_POLL_MS);
    assertThat(schedule.regularDelayMs(999)).isEqualTo(1);
    assertThat(schedule.regularDelayMs(1_000)).isZero();
  }

  @Test
  void demandOrBacklog_endsTheIdleInterval() {
    schedule.onRegularResponse(0, 5, () -> true);
    idleMs = 0;
    assertThat(schedule.regularDelayMs(5)).isZero();
    idleMs = 1_000;
    schedule.onRegularResponse(5, 10, () -> false);
    assertThat(schedule.regularDelayMs(10)).isZero();
  }

  @Test
  void expeditedFetch_runsOnceDuringAPauseAndDoesNotExtendIt() {
    schedule.onRegularResponse(0, 40, () -> false);
    schedule.requestExpeditedFetch();
    assertThat(schedule.takeExpeditedFetch(10)).isTrue();
    assertThat(schedule.takeExpeditedFetch(10)).isFalse();
    schedule.onExpeditedResponse(60);
    assertThat(schedule.regularDelayMs(40)).isZero();
  }

  @Test
  void afterTheIdleInterval_onlyOneExpeditedFetchPrecedesTheRegularOne() {
    schedule.onRegularResponse(0, 5, () -> true);
    schedule.requestExpeditedFetch();
    assertThat(schedule.takeExpeditedFetch(1_000)).isTrue();
    schedule.requestExpeditedFetch();
    assertThat(schedule.takeExpeditedFetch(1_001)).isFalse();
  }
}
