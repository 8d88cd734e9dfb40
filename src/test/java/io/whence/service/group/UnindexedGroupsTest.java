package io.whence.service.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.commit.Commits;
import io.whence.commit.Group;
import io.whence.grpc.GrpcCalls;
import io.whence.lag.LagMonitors;
import io.whence.lag.LagSurvey;
import io.whence.lag.Lags;
import io.whence.lookup.PeerViews;
import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.model.TopicPartition;
import io.whence.model.UnreadRecords;
import io.whence.remote.FakeBrokers;
import io.whence.remote.ScanLimits;
import io.whence.remote.UnindexedSource;
import io.whence.reset.ResetPlanner;
import io.whence.reset.ResetRequest;
import io.whence.reset.ResetTarget;
import io.whence.service.call.CallLimits;
import io.whence.service.call.CallListener;
import io.whence.service.call.CallScope;
import io.whence.service.call.OpenSources;
import io.whence.source.SourceCatalog;
import io.whence.testkit.BrokerWaits;
import io.whence.v1.GetGroupLagRequest;
import io.whence.v1.GroupLag;
import io.whence.v1.GroupQuery;
import io.whence.v1.ScanOptions;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Lag and reset plans for a partition of 1,000 records that has no replica. */
class UnindexedGroupsTest {
  private static final long T = 1_700_000_000_000L;
  private static final InstantSource CLOCK = () -> Instant.ofEpochMilli(T + 5000);
  private static final Group GROUP =
      Commits.group("g", Map.of("t", Map.of(0, Commits.offset(400))));

  private final FakeBrokers broker = FakeBrokers.ordered(T, 100);
  private final UnindexedSource source = new UnindexedSource(broker, 1, null);

  private GroupLag lag(ScanOptions.Builder scan) {
    KnownGroups groups = new KnownGroups();
    groups.commit("g", "t", 0, Commits.offset(400));
    CallScope scope =
        GrpcCalls.scope(
            "GetGroupLag",
            CLOCK.millis(),
            new OpenSources(new SourceCatalog(List.of(source)), Map.of(source.name(), groups)),
            new CallLimits(10, 1, 1, 1, 1, Duration.ofHours(1)),
            CallListener.NOOP);
    var request =
        GetGroupLagRequest.newBuilder()
            .addQueries(GroupQuery.newBuilder().setGroup("g"))
            .setScan(scan)
            .build();
    return new LagHandler(new LagMonitors(CLOCK))
        .handle(request, scope)
        .await()
        .indefinitely()
        .getResults(0);
  }

  private io.whence.v1.PlannedReset plan(ResetTarget target, ScanLimits limits) {
    var request =
        new ResetRequest(
            GROUP,
            List.of(new TopicPartition("t", 0)),
            true,
            target,
            IsolationLevel.READ_COMMITTED);
    return PlanProtos.planned(
        new ResetPlanner(CLOCK)
            .plan(
                request,
                source,
                limits,
                BrokerWaits.inline(Cancellation.NONE),
                (partition, fault) -> {
                  throw fault;
                },
                PeerViews.NONE)
            .await()
            .indefinitely()
            .get(0));
  }

  @Test
  void lagQueryWithinScanBudget_countsRecordsWithoutIndexingTheTopic() {
    var sum = lag(ScanOptions.newBuilder()).getSum();

    assertThat(sum.getRecordLag()).isEqualTo(600);
    assertThat(sum.getPartitionsFailed()).isZero();
    assertThat(source.requestedIndexes).isEmpty();
  }

  @Test
  void lagQueryExceedsScanBudget_partitionFailsUnlessPartialResultsAreAllowed() {
    for (boolean optIn : List.of(false, true)) {
      GroupLag lag = lag(ScanOptions.newBuilder().setMaxBytes(1).setAllowBounded(optIn));

      assertThat(lag.getPartitions(0).hasRecordLag()).isFalse();
      assertThat(lag.getSum().getOffsetLag()).isEqualTo(600);
      assertThat(lag.getSum().getMaxStalenessMs()).isEqualTo(4600);
      assertThat(lag.getSum().getMaxSpanMs()).isEqualTo(599);
      assertThat(lag.getSum().getPartitionsUncounted()).isEqualTo(1);
      assertThat(lag.getSum().getPartitionsFailed()).isEqualTo(optIn ? 0 : 1);
    }
  }

  @Test
  void lagPoll_reportsTimeLagWithoutCountingRecordsOrIndexingTheTopic() {
    LagSurvey survey = Lags.survey(source, CLOCK, GROUP);

    assertThat(Lags.withoutVerdicts(survey.poll(Cancellation.NONE)))
        .containsExactly(Lags.of("g", "t", 600, UnreadRecords.UNCOUNTED, 4600));
    assertThat(source.requestedIndexes).isEmpty();
  }

  @Test
  void resetPlan_alwaysResolvesTargetOffsetButCountsRecordsOnlyWithinScanBudget() {
    ResetTarget target = new ResetTarget.AtOrAfter(T + 100);
    var uncounted = plan(target, ScanLimits.POLL);

    assertThat(uncounted.getPlannedOffset()).isEqualTo(100);
    assertThat(uncounted.getTimeDistanceMs()).isEqualTo(-300);
    assertThat(uncounted.hasRecordsReplayed()).isFalse();
    assertThat(plan(target, ScanLimits.DEFAULT).getRecordsReplayed()).isEqualTo(300);
    assertThat(source.requestedIndexes).isEqualTo(Map.of("t", T + 100));
  }

  @Test
  void lagPollWithoutScanBudget_stillReportsOffsetLag() {
    broker.scanBytes = 0;
    var found = Lags.survey(source, CLOCK, GROUP).poll(Cancellation.NONE);

    assertThat(Lags.withoutVerdicts(found))
        .containsExactly(Lags.of("g", "t", 600, UnreadRecords.UNCOUNTED, -1));
    assertThat(found.unknownPartitions()).isEqualTo(1);
    assertThat(broker.fetchedBytes).isZero();
  }

  @Test
  void resetToLatest_fetchOfSkippedRecordsTimesOut_returnsPlanWithWarning() {
    broker.unreadableBelow = 900;
    var plan = plan(new ResetTarget.Latest(), ScanLimits.DEFAULT);

    assertThat(plan.getPlannedOffset()).isEqualTo(1000);
    assertThat(plan.hasRecordsSkipped()).isFalse();
    assertThat(plan.getWarnings(0)).contains("timed out");
  }

  @Test
  void resetFromGroupInUnindexedCluster_succeedsOnlyWithinScanBudget() {
    UnindexedSource origin = new UnindexedSource(FakeBrokers.ordered(T - 150, 100), 1, null);
    ResetTarget target = new ResetTarget.OfSourceGroup(origin, GROUP);

    assertThat(plan(target, ScanLimits.POLL).getError().getMessage()).contains("budget");
    assertThat(origin.requestedIndexes).isEqualTo(Map.of("t", T + 250));
    assertThat(plan(target, ScanLimits.DEFAULT).getPlannedOffset()).isEqualTo(250);
  }
}
