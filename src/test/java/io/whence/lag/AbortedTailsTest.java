package io.whence.lag;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.commit.Commits;
import io.whence.commit.Group;
import io.whence.commit.GroupKind;
import io.whence.commit.GroupState;
import io.whence.commit.Membership;
import io.whence.model.Cancellation;
import io.whence.model.TopicPartition;
import io.whence.remote.FakeBrokers;
import io.whence.remote.UnindexedSource;
import io.whence.service.group.KnownGroups;
import io.whence.testkit.BatchBuilder;
import io.whence.testkit.ManualClock;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Polls a running group that stands before a transaction on an idle topic. */
class AbortedTailsTest {
  private static final long T = 1_700_000_000_000L;
  private static final byte[] TRANSACTION =
      BatchBuilder.batch(0).producer(7, 0).transactional().records(T, T).build();

  /** Returns the forecast after half an hour of polls. */
  private static LagForecast forecast(byte[]... batches) {
    var member = new Membership.Member("m", "app", "host", List.of(new TopicPartition("t", 0)));
    Group group =
        Group.of(
            "g",
            new GroupState(GroupKind.CLASSIC, 1, -1),
            new TreeMap<>(Map.of("t", new TreeMap<>(Map.of(0, Commits.offset(0))))));
    var clock = new ManualClock(T);
    var groups = new KnownGroups(group);
    groups.setMembership(
        "g", new Membership(GroupKind.CLASSIC, Membership.State.STABLE, List.of(member)));
    var source = new UnindexedSource(new FakeBrokers(List.of(List.of(batches)), 0), 1, null);
    var survey = Lags.survey(source, new LagMonitor(clock, AllowedDelays.DEFAULT), groups);
    LagForecast forecast = LagForecast.UNKNOWN;
    for (int poll = 0; poll < 60; poll++) {
      clock.advance(30_000);
      forecast = survey.poll(Cancellation.NONE).lags().get(0).forecast();
    }
    return forecast;
  }

  @Test
  void abortedTransaction_groupKeepsUp() {
    LagForecast forecast = forecast(TRANSACTION, BatchBuilder.abort(2, 7, 0, T));

    assertThat(forecast.trend()).isEqualTo(LagTrend.STEADY);
    assertThat(forecast.keepsUp()).isTrue();
  }

  @Test
  void committedTransaction_groupIsStalled() {
    assertThat(forecast(TRANSACTION, BatchBuilder.commit(2, 7, 0, T)).trend())
        .isEqualTo(LagTrend.STALLED);
  }

  @Test
  void openTransactionAfterAnAbortedOne_groupIsStalled() {
    byte[] open = BatchBuilder.batch(3).producer(8, 0).transactional().record(T).build();

    assertThat(forecast(TRANSACTION, BatchBuilder.abort(2, 7, 0, T), open).trend())
        .isEqualTo(LagTrend.STALLED);
  }
}
