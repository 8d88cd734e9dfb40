package io.whence.service.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.commit.Commits;
import io.whence.commit.Group;
import io.whence.commit.GroupKind;
import io.whence.commit.GroupState;
import io.whence.commit.Membership;
import io.whence.grpc.GrpcCalls;
import io.whence.lag.LagMonitors;
import io.whence.lag.LagPollResult;
import io.whence.lag.LagRule;
import io.whence.lag.Lags;
import io.whence.lag.TopicLag;
import io.whence.lag.Verdict;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.remote.FakeBrokers;
import io.whence.remote.UnindexedSource;
import io.whence.service.call.CallLimits;
import io.whence.service.call.CallListener;
import io.whence.service.call.OpenSources;
import io.whence.source.SourceCatalog;
import io.whence.testkit.BatchBuilder;
import io.whence.testkit.ManualClock;
import io.whence.v1.GetGroupLagRequest;
import io.whence.v1.GroupLag;
import io.whence.v1.GroupQuery;
import io.whence.v1.LagHealth;
import io.whence.v1.LagSample;
import io.whence.v1.LagTrend;
import io.whence.v1.TopicPartitions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the trends, history and cache of successive lag polls and calls, on unindexed partitions.
 */
class LagProgressTest {
  private static final long T = 1_700_000_000_000L;

  private final ManualClock clock = new ManualClock(T + 5_000);
  private final FakeBrokers broker = FakeBrokers.ordered(T, 100);
  private UnindexedSource source = new UnindexedSource(broker, 2, null);
  private final KnownGroups groups = new KnownGroups();
  private final LagMonitors monitors = new LagMonitors(clock);

  private void commit(String group, int partition, long offset) {
    groups.commit(group, "t", partition, Commits.offset(offset));
  }

  private GroupLag call(GroupQuery.Builder query) {
    var scope =
        GrpcCalls.scope(
            "GetGroupLag",
            clock.millis(),
            new OpenSources(new SourceCatalog(List.of(source)), Map.of(source.name(), groups)),
            new CallLimits(10, 1, 1, 1, 1, Duration.ofHours(1)),
            CallListener.NOOP);
    var request =
        GetGroupLagRequest.newBuilder()
            .addQueries(query)
            .setIncludeHistory(true)
            .setIncludeMembers(true);
    return new LagHandler(monitors)
        .handle(request.build(), scope)
        .await()
        .indefinitely()
        .getResults(0);
  }

  private GroupLag call() {
    return call(GroupQuery.newBuilder().setGroup("g"));
  }

  private LagPollResult poll() {
    return Lags.survey(source, monitors.of(source.name()), groups).poll(Cancellation.NONE);
  }

  @Test
  void getGroupLag_acrossSeveralCommits_estimatesCatchUpTimeFromSlowestPartition() {
    clock.advance(3_600_000);
    commit("g", 0, 0);
    commit("g", 1, 0);
    GroupLag first = call();
    GroupLag last = first;
    for (int i = 1; i <= 5; i++) {
      clock.advance(10_000);
      commit("g", 0, 100 * i);
      commit("g", 1, 20 * i);
      last = call();
    }

    assertThat(first.getSum().getTrend()).isEqualTo(LagTrend.LAG_TREND_UNSPECIFIED);
    assertThat(first.getSum().hasCatchUpMs()).isFalse();
    assertThat(last.getPartitions(0).getCatchUpMs()).isEqualTo(50_000);
    assertThat(last.getPartitions(0).getTrendWindowMs()).isEqualTo(40_000);
    assertThat(last.getSum().getTrend()).isEqualTo(LagTrend.LAG_TREND_CATCHING_UP);
    assertThat(last.getSum().getCatchUpMs()).isEqualTo(450_000);
  }

  @Test
  void getGroupLag_afterManyBackgroundPolls_returnsTrendAndOneHourOfHistory() {
    commit("g", 0, 400);
    for (int i = 0; i < 200; i++) {
      var unused = poll();
      clock.advance(30_000);
    }

    GroupLag lag = call();

    assertThat(lag.getSum().getTrend()).isEqualTo(LagTrend.LAG_TREND_STALLED);
    List<LagSample> samples = lag.getHistory(0).getSamplesList();
    assertThat(samples.stream().map(sample -> clock.millis() - sample.getTimeMs()))
        .hasSizeBetween(55, 60)
        .isSortedAccordingTo((a, b) -> Long.compare(b, a))
        .endsWith(30_000L, 0L)
        .first()
        .satisfies(ageMs -> assertThat(ageMs).isBetween(3_300_000L, 3_600_000L));
    assertThat(samples)
        .allMatch(sample -> sample.getOffsetLag() == 600)
        .allMatch(sample -> sample.getMaxStalenessMs() == sample.getTimeMs() - (T + 400));
  }

  @Test
  void callThatSeesAnOutdatedCommit_changesNeitherTrendNorVerdict() {
    commit("g", 0, 400);
    for (int i = 0; i < 22; i++) {
      var unused = poll();
      clock.advance(30_000);
    }
    commit("g", 0, 300);
    assertThat(call().getSum().getTrend()).isEqualTo(LagTrend.LAG_TREND_UNSPECIFIED);
    commit("g", 0, 400);
    clock.advance(2_000);

    assertThat(call().getSum().getTrend()).isEqualTo(LagTrend.LAG_TREND_STALLED);
    assertThat(poll().lags().get(0).verdicts()).containsEntry(LagRule.STOPPED, Verdict.VIOLATED);
  }

  @Test
  void partitionWithoutCommit_stopsDecidingTheStatusOnceItHasProvedIdle() {
    var offsets = new TreeMap<>(Map.of("t", new TreeMap<>(Map.of(0, Commits.offset(1_000)))));
    groups.put(Group.of("g", new GroupState(GroupKind.CLASSIC, 1, -1), new TreeMap<>(offsets)));
    var member =
        new Membership.Member(
            "m", "app", "host", List.of(new TopicPartition("t", 0), new TopicPartition("t", 1)));
    groups.setMembership(
        "g", new Membership(GroupKind.CLASSIC, Membership.State.STABLE, List.of(member)));
    assertThat(call().getSum().getHealth()).isEqualTo(LagHealth.LAG_HEALTH_NO_COMMIT);
    for (int i = 0; i < 22; i++) {
      var unused = poll();
      clock.advance(30_000);
    }

    assertThat(call().getSum().getHealth()).isEqualTo(LagHealth.LAG_HEALTH_HEALTHY);
    assertThat(call().getSum().getUncommittedBacklogOffsets()).isEqualTo(1_000);
  }

  @Test
  void topicThatTheGroupLeft_isMarkedAndDecidesNoStatus() {
    commit("g", 0, 400);
    var member = new Membership.Member("m", "app", "host", List.of(new TopicPartition("other", 0)));
    groups.setMembership(
        "g", new Membership(GroupKind.CLASSIC, Membership.State.STABLE, List.of(member)));

    GroupLag lag =
        call(
            GroupQuery.newBuilder()
                .setGroup("g")
                .addTopics(TopicPartitions.newBuilder().setTopic("t")));

    assertThat(lag.getPartitions(0).getUnsubscribed()).isTrue();
    assertThat(lag.getSum().getOffsetLag()).isEqualTo(600);
    assertThat(lag.getSum().getHealth()).isEqualTo(LagHealth.LAG_HEALTH_UNSPECIFIED);
  }

  @Test
  void getGroupLag_forSubsetOfPartitions_addsNoSampleToLagHistory() {
    commit("g", 0, 400);
    commit("g", 1, 400);
    var unused = call();
    clock.advance(10_000);

    GroupLag lag =
        call(
            GroupQuery.newBuilder()
                .setGroup("g")
                .addTopics(TopicPartitions.newBuilder().setTopic("t").addPartitions(0)));

    assertThat(lag.getHistory(0).getSamplesList())
        .extracting(LagSample::getOffsetLag)
        .containsExactly(1_200L);
  }

  @Test
  void smallScanBudget_timeLagIsComputedOverSeveralPollsAndThenCached() {
    for (int i = 0; i < 9; i++) {
      commit("g" + i, 0, 100 * i);
      commit("same-as-g" + i, 0, 100 * i);
    }
    broker.scanBytes = 50_000; // The budget covers three fetches per poll.

    assertThat(List.of(poll(), poll(), poll()))
        .extracting(LagPollResult::unknownPartitions)
        .containsExactly(12, 6, 0);
    broker.fetchedBytes = 0;
    List<TopicLag> lags = poll().lags();

    assertThat(broker.fetchedBytes).isZero();
    assertThat(lags)
        .hasSize(18)
        .allMatch(lag -> lag.timeLagMs().orElseThrow() == 4_000 + lag.offsetLag().orElseThrow());
    assertThat(source.requestedIndexes).isEmpty();
  }

  @Test
  void onePartitionExceedsScanBudget_topicTimeLagIsUnknown() {
    commit("g", 0, 1_000);
    commit("g", 1, 400);
    broker.scanBytes = 0;

    assertThat(poll().lags().get(0).timeLagMs()).isEmpty();
  }

  @Test
  void listenerIsEvictedBetweenCalls_topicIsStoppedWithoutPolls() {
    commit("g", 0, 400);
    groups.setMembership("g", Lags.listeners("t", "other"));
    var query =
        GroupQuery.newBuilder().setGroup("g").addTopics(TopicPartitions.newBuilder().setTopic("t"));
    for (int i = 0; i < 20; i++) {
      assertThat(call(query).getPartitions(0).getUnsubscribed()).isFalse();
      groups.setMembership("g", Lags.listeners("other"));
      clock.advance(30_000);
    }

    assertThat(call(query).getSum().getHealth()).isEqualTo(LagHealth.LAG_HEALTH_STOPPED);
  }

  @Test
  void jobWithoutMembersCommitsEveryThreeMinutes_isStoppedOnlyOnceItsCommitsEnd() {
    groups.setMembership("g", new Membership(GroupKind.SIMPLE, Membership.State.EMPTY, List.of()));
    for (int i = 0; i < 60; i++) {
      commit("g", 0, i / 6);
      assertThat(call().getSum().getHealth()).isNotEqualTo(LagHealth.LAG_HEALTH_STOPPED);
      clock.advance(30_000);
    }
    clock.advance(180_000);

    assertThat(call().getSum().getHealth()).isEqualTo(LagHealth.LAG_HEALTH_STOPPED);
  }

  private void commitBeforeTransaction(boolean aborted) {
    byte[] records = BatchBuilder.batch(0).producer(7, 0).transactional().records(T, T).build();
    byte[] marker = aborted ? BatchBuilder.abort(2, 7, 0, T) : BatchBuilder.commit(2, 7, 0, T);
    source = new UnindexedSource(new FakeBrokers(List.of(List.of(records, marker)), 0), 1, null);
    commit("g", 0, 0);
    clock.advance(3_600_000);
  }

  @ParameterizedTest
  @CsvSource({"true, LAG_HEALTH_HEALTHY", "false, LAG_HEALTH_STUCK"})
  void runningGroupBeforeATransaction_isStuckWithoutPollsUnlessItWasAborted(
      boolean aborted, LagHealth expected) {
    commitBeforeTransaction(aborted);
    groups.setMembership("g", Lags.listeners("t"));
    assertThat(call().getSum().getHealth()).isEqualTo(LagHealth.LAG_HEALTH_MEASURING);

    for (int i = 0; i < 2; i++) {
      clock.advance(600_000);
      assertThat(call().getSum().getHealth()).isEqualTo(expected);
    }
  }

  @ParameterizedTest
  @CsvSource({"true, LAG_HEALTH_HEALTHY", "false, LAG_HEALTH_STOPPED"})
  void emptyGroupBeforeATransaction_isStoppedInOneCallUnlessItWasAborted(
      boolean aborted, LagHealth expected) {
    commitBeforeTransaction(aborted);
    groups.setMembership("g", new Membership(GroupKind.CLASSIC, Membership.State.EMPTY, List.of()));

    assertThat(call().getSum().getHealth()).isEqualTo(expected);
  }

  @Test
  void offsetsExpireWithUnreadRecords_oneWarningGivesTheLastOffsets() {
    commit("g", 0, 400);
    commit("g", 1, 1_000);
    commit("caught-up", 0, 1_000);
    assertThat(vanishedOffsets()).isEmpty();
    groups.put(Group.empty("g"));
    groups.put(Group.empty("caught-up"));

    assertThat(vanishedOffsets(unavailable("source", "prod"))).isEmpty();
    assertThat(vanishedOffsets(unavailable("group", "g"))).isEmpty();
    assertThat(vanishedOffsets(unavailable("group", "other")))
        .singleElement()
        .asString()
        .contains("group 'g'", "topic 't'", "offsets.retention.minutes", "{0=400, 1=1000}");
    assertThat(vanishedOffsets()).isEmpty();
  }

  private List<String> vanishedOffsets(WhenceException... failures) {
    groups.failToList(List.of(failures));
    clock.advance(30_000);
    return poll().vanishedOffsets();
  }

  private static WhenceException unavailable(String key, String value) {
    return WhenceException.of(ErrorReason.LEADER_UNAVAILABLE, "unreachable", key, value);
  }
}
