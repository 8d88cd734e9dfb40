package io.whence.service.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.grpc.GrpcCalls;
import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.remote.FakeBrokers;
import io.whence.resolve.LogResolver;
import io.whence.testkit.ProbedSource;
import io.whence.v1.LatestPosition;
import io.whence.v1.Origin;
import io.whence.v1.Outcome;
import io.whence.v1.Position;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.ScanOptions;
import io.whence.v1.TimePoint;
import io.whence.v1.TimestampAnswer;
import io.whence.v1.TimestampQuery;
import io.whence.v1.TimestampType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class FreshnessTest extends TimestampLookupFixture {
  private final List<TopicPartition> confirmed = new ArrayList<>();
  private ProbedSource leader;

  @BeforeEach
  void follow() throws IOException {
    leader = new ProbedSource(directory.resolve("leader"), 1_690_000_000_010L);
    leader.createTopic("real", 2);
    logs.put("followed", 2, partition -> leader.logs("real").snapshot(partition));
    logs.follow(
        partitions -> {
          confirmed.addAll(partitions);
          leader.append("real", 0, 1_690_000_000_005L);
          return Map.of();
        });
  }

  @AfterEach
  void closeLeader() throws IOException {
    leader.close();
  }

  private void send(boolean localOnly, int... partitions) {
    send(request(query("followed", partitions)).toBuilder().setLocalOnly(localOnly).build());
  }

  private void send(ResolveTimestampRequest request) {
    GrpcCalls.sliced(
        runner,
        answers,
        scope -> new TimestampLookup(new LogResolver(), request, scope, workspaces));
  }

  private List<TimestampAnswer> results() {
    return response().getResults(0).getAnswersList();
  }

  @Test
  void noRecordFoundInReplica_catchesUpWithLeaderAndReturnsTheNewRecord() {
    send(false, 1, 0, 0);
    loop.runWork();

    assertThat(confirmed)
        .containsExactlyInAnyOrder(
            new TopicPartition("followed", 1), new TopicPartition("followed", 0));
    assertThat(results().stream().map(TimestampAnswer::getOutcome))
        .containsExactly(Outcome.OUTCOME_EMPTY, Outcome.OUTCOME_FOUND, Outcome.OUTCOME_FOUND);
    assertThat(results().get(1).getBounds().getEndOffset()).isEqualTo(1);
    assertThat(events).containsExactlyInAnyOrder("at_or_after found 2", "at_or_after empty 1");
  }

  @Test
  void noRecordFoundInOnePartition_leaderIsQueriedOnlyForThatPartition() {
    leader.append("real", 1, 1_690_000_000_001L);
    send(false);
    leader.append("real", 1, 1_690_000_000_002L);
    loop.runWork();

    assertThat(confirmed).containsExactly(new TopicPartition("followed", 0));
    assertThat(results())
        .extracting(answer -> answer.getBounds().getEndOffset())
        .containsExactly(1L, 1L);
  }

  @Test
  void recordAppendedDuringLogEndCheck_allQueriesForThePartitionSeeTheNewEndOffset() {
    leader.append("real", 0, 1_690_000_000_001L);
    TimestampQuery latest =
        query("followed", 0).toBuilder()
            .setPosition(Position.newBuilder().setLatest(LatestPosition.getDefaultInstance()))
            .build();
    send(request(query("followed", 0), latest).toBuilder().setColumnar(true).build());
    loop.runWork();

    assertThat(results()).isEmpty();
    assertThat(response().getResultsList())
        .extracting(result -> result.getColumns().getEndOffset(0))
        .containsExactly(2L, 2L);
  }

  @Test
  void zeroMaxStaleness_checksLogEndEvenIfReplicaSyncedUnderAMillisecondAgo() {
    leader.append("real", 0, 1_690_000_000_001L);
    logs.stalenessMs(0);
    send(request(query("followed", 0, Integer.MAX_VALUE)).toBuilder().setMaxStalenessMs(0).build());
    loop.runWork();

    assertThat(confirmed).containsExactly(new TopicPartition("followed", 0));
    assertThat(reasons(response(), 0)).containsExactly("", "ERROR_REASON_UNKNOWN_PARTITION");
  }

  @Test
  void atOrAfterLookup_recordFoundInReplica_doesNotQueryTheLeader() {
    leader.append("real", 0, 1_690_000_000_001L);

    send(false, 0);

    assertThat(loop.work).isEmpty();
    assertThat(confirmed).isEmpty();
    assertThat(results().get(0).getOutcome()).isEqualTo(Outcome.OUTCOME_FOUND);
  }

  @Test
  void atOrBeforeLookup_catchesUpWithLeaderAndReturnsTheNewerMatch() {
    leader.append("real", 0, 1_689_000_000_000L);
    logs.follow(
        partitions -> {
          leader.append("real", 0, 1_689_000_000_001L);
          return Map.of();
        });

    send(
        request(
            TimestampQuery.newBuilder()
                .setTopic("followed")
                .addPartitions(0)
                .setPosition(
                    Position.newBuilder()
                        .setAtOrBefore(TimePoint.newBuilder().setEpochMs(1_690_000_000_000L)))
                .build()));
    loop.runWork();

    assertThat(results().get(0).getOffset()).isEqualTo(1);
  }

  @Test
  void recordFoundInReplicaWithinMaxStaleness_leaderIsNotQueried() {
    leader.append("real", 0, 1_690_000_000_001L);
    logs.stalenessMs(500);

    send(request(query("followed", 0)).toBuilder().setMaxStalenessMs(500).build());
    assertThat(loop.work).isEmpty();
    assertThat(confirmed).isEmpty();
    assertThat(results().get(0).getOutcome()).isEqualTo(Outcome.OUTCOME_FOUND);
  }

  @Test
  void recordFoundInReplicaExceedingMaxStaleness_logEndIsCheckedWithLeader() {
    leader.append("real", 0, 1_690_000_000_001L);
    logs.stalenessMs(500);

    send(request(query("followed", 0)).toBuilder().setMaxStalenessMs(499).build());
    loop.runWork();
    assertThat(confirmed).containsExactly(new TopicPartition("followed", 0));
    assertThat(results().get(0).getOutcome()).isEqualTo(Outcome.OUTCOME_FOUND);
  }

  @Test
  void localOnlyLookup_replicaExceedsMaxStaleness_failsWithLeaderUnavailable() {
    leader.append("real", 0, 1_690_000_000_001L);
    logs.stalenessMs(500);

    send(
        request(query("followed", 0)).toBuilder()
            .setMaxStalenessMs(499)
            .setLocalOnly(true)
            .build());

    assertThat(confirmed).isEmpty();
    assertThat(reasons(response(), 0)).containsExactly("ERROR_REASON_LEADER_UNAVAILABLE");
    assertThat(results().get(0).getError().getMessage()).contains("500 ms", "max_staleness_ms 499");
  }

  @Test
  void oneReplicaCatchingUp_itsPartitionIsServedByTheBrokerAndOthersFromMemory() {
    FakeBrokers broker = addTopicThatIsCatchingUp();

    send(request(query("loading"), query("loading", 1, 1)));
    loop.runWork();

    assertThat(broker.rounds).isEqualTo(3);
    assertThat(results().get(0).getOffset()).isZero();
    assertThat(results().get(0).getOrigin()).isEqualTo(Origin.ORIGIN_MEMORY);
    for (TimestampAnswer answer :
        List.of(results().get(1), response().getResults(1).getAnswers(1))) {
      assertThat(answer.getOffset()).isEqualTo(42);
      assertThat(answer.getOrigin()).isEqualTo(Origin.ORIGIN_BROKER);
      assertThat(answer.getRecord().getTimestampType())
          .isEqualTo(TimestampType.TIMESTAMP_TYPE_CREATE_TIME);
      assertThat(answer.getStalenessMs()).isZero();
    }
  }

  @Test
  void replicaCatchingUpAndBrokerScanExceedsByteBudget_failsWithNotReady() {
    sendWithoutBudget(false);

    assertThat(reasons(response(), 0)).containsExactly("", "ERROR_REASON_NOT_READY");
  }

  @Test
  void brokerScanExceedsByteBudget_partialResultsAllowed_returnsAPartialResult() {
    sendWithoutBudget(true);

    assertThat(results().get(0).hasBounded()).isFalse();
    assertThat(results().get(1).getOffset()).isEqualTo(42);
    assertThat(results().get(1).getBounded().getUnsearched().getEndOffset()).isEqualTo(200);
  }

  private void sendWithoutBudget(boolean allowBounded) {
    addTopicThatIsCatchingUp();
    send(
        request(
                TimestampQuery.newBuilder()
                    .setTopic("loading")
                    .setPosition(
                        Position.newBuilder()
                            .setAtOrBefore(TimePoint.newBuilder().setEpochMs(1_690_000_000_000L)))
                    .build())
            .toBuilder()
            .setScan(ScanOptions.newBuilder().setMaxBytes(0).setAllowBounded(allowBounded))
            .build());
    loop.runWork();
  }

  /** Adds a topic whose second partition has not caught up. */
  private FakeBrokers addTopicThatIsCatchingUp() {
    leader.append("real", 0, 1_690_000_000_007L);
    logs.put(
        "loading",
        2,
        partition -> {
          if (partition == 1) {
            throw WhenceException.of(ErrorReason.NOT_READY, "at offset 3 of 9");
          }
          return leader.logs("real").snapshot(0);
        });
    FakeBrokers broker = FakeBrokers.ordered(1_690_000_000_000L - 42, 20);
    logs.useBrokers(broker);
    return broker;
  }

  @Test
  void localOnlyLookup_usesTheReplicaWithoutQueryingTheLeader() {
    send(true, 0, 1);

    assertThat(loop.work).isEmpty();
    assertThat(confirmed).isEmpty();
    assertThat(results().get(0).getOutcome()).isEqualTo(Outcome.OUTCOME_EMPTY);
  }

  @Test
  void unreachableLeader_failsOnlyItsPartition() {
    logs.follow(
        partitions -> {
          leader.append("real", 0, 1_690_000_000_005L);
          return Map.of(
              new TopicPartition("followed", 1),
              WhenceException.of(ErrorReason.LEADER_UNAVAILABLE, "no leader"));
        });

    send(false);
    loop.runWork();

    assertThat(results().get(0).getOutcome()).isEqualTo(Outcome.OUTCOME_FOUND);
    assertThat(reasons(response(), 0)).containsExactly("", "ERROR_REASON_LEADER_UNAVAILABLE");
  }
}
