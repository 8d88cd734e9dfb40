package io.whence.service.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.whence.grpc.GrpcCalls;
import io.whence.grpc.RecordedResponses;
import io.whence.log.LogSnapshot;
import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.resolve.LogResolver;
import io.whence.service.call.Caller;
import io.whence.service.call.Connection;
import io.whence.service.encoding.EncodedMessage;
import io.whence.testkit.ProbedSource;
import io.whence.v1.EarliestPosition;
import io.whence.v1.Outcome;
import io.whence.v1.Position;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.ResolveWindowRequest;
import io.whence.v1.ResolveWindowResponse;
import io.whence.v1.TimePoint;
import io.whence.v1.TimestampAnswer;
import io.whence.v1.TimestampQuery;
import io.whence.v1.WindowAnswer;
import io.whence.v1.WindowQuery;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the provisional results that a lookup computes while the leaders confirm the log ends. */
class ProvisionalResultsTest extends TimestampLookupFixture {
  private static final long T = 1_690_000_000_000L;

  private final CompletableFuture<Void> roundTrip = new CompletableFuture<>();
  private final List<TopicPartition> confirmed = new ArrayList<>();
  private final LogSnapshot[] replicas = new LogSnapshot[3];
  private Map<TopicPartition, WhenceException> failures = Map.of();
  private ProbedSource leader;

  @BeforeEach
  void follow() throws IOException {
    leader = new ProbedSource(directory.resolve("leader"), T + 10);
    leader.createTopic("real", replicas.length);
    for (int partition = 0; partition < replicas.length; partition++) {
      replicate(partition, T + 1);
    }
    logs.put("followed", replicas.length, partition -> replicas[partition]);
    logs.put("wide", 1_000, partition -> replicas[partition % replicas.length]);
    logs.stalenessMs(0);
    logs.roundTrip = roundTrip;
    logs.follow(
        partitions -> {
          confirmed.addAll(partitions);
          return failures;
        });
  }

  @AfterEach
  void closeLeader() throws IOException {
    leader.close();
    assertThat(many.callsInFlight()).isZero();
  }

  private void replicate(int partition, long timestampMs) {
    leader.append("real", partition, timestampMs);
    replicas[partition] = leader.logs("real").snapshot(partition);
  }

  private static TimestampQuery atOrBefore(String topic, int... partitions) {
    return query(topic, partitions).toBuilder()
        .setPosition(Position.newBuilder().setAtOrBefore(TimePoint.newBuilder().setEpochMs(T + 5)))
        .build();
  }

  private void send(RecordedResponses client, TimestampQuery... queries) {
    ResolveTimestampRequest request = request(queries);
    GrpcCalls.sliced(
        many, client, scope -> new TimestampLookup(new LogResolver(), request, scope, workspaces));
    loop.runLoop();
  }

  @Test
  void replicasUnchangedDuringLogEndCheck_lookupsRunOnceOnTheEventLoop() {
    GrpcCalls.sliced(many, answers, scope -> call(request(atOrBefore("wide")), scope));
    loop.runLoop();
    assertThat(resolver.fromMemory).isEqualTo(1_000);
    assertThat(answers.status()).as("before the confirmation").isNull();

    roundTrip.complete(null);
    loop.runLoop();

    assertThat(partitions()).hasSize(1_000);
    assertThat(resolver.fromMemory).isEqualTo(1_000);
  }

  @Test
  void replicaChangesDuringLogEndCheck_lookupsOnThatReplicaAreRepeated() {
    send(answers, query("followed", 1, 0), atOrBefore("followed", 1, 2));

    replicate(0, T + 2);
    replicate(1, T + 2);
    roundTrip.complete(null);
    loop.runLoop();

    assertThat(confirmed).extracting(TopicPartition::partition).containsExactly(1, 2);
    assertThat(response().getResults(0).getAnswersList())
        .extracting(answer -> answer.getBounds().getEndOffset())
        .containsExactly(2L, 1L);
    assertThat(response().getResults(1).getAnswersList())
        .extracting(TimestampAnswer::getOffset)
        .containsExactly(1L, 0L);
  }

  @Test
  void failedLogEndCheck_failsOnlyResultsThatDependOnTheLogEnd() {
    send(answers, query("followed", 1), atOrBefore("followed"));

    failConfirmation(1);
    loop.runLoop();

    assertThat(reasons(response(), 0)).containsExactly("");
    assertThat(reasons(response(), 1)).containsExactly("", "ERROR_REASON_LEADER_UNAVAILABLE", "");
  }

  private void failConfirmation(int partition) {
    failures =
        Map.of(
            new TopicPartition("followed", partition),
            WhenceException.of(ErrorReason.LEADER_UNAVAILABLE, "no leader"));
    roundTrip.complete(null);
  }

  @Test
  void lookupAfterLogEndCheck_reportsReplicaStaleness() {
    logs.stalenessMs(7);
    send(answers, atOrBefore("followed"));

    roundTrip.complete(null);
    loop.runLoop();

    assertThat(response().getResults(0).getAnswersList())
        .extracting(TimestampAnswer::getStalenessMs)
        .containsOnly(7L);
  }

  @Test
  void partitionTruncatedDuringLookup_logEndIsStillCheckedWithLeader() {
    // The snapshot used to predict confirmations has a record, but the lookup's snapshot is empty.
    List<LogSnapshot> truncated = new ArrayList<>(List.of(replicas[0], inMemory));
    logs.put("truncated", 1, partition -> truncated.size() > 1 ? truncated.remove(0) : inMemory);
    send(answers, atOrBefore("followed", 0), query("truncated"));

    roundTrip.complete(null);
    loop.runLoop();

    assertThat(confirmed).contains(new TopicPartition("truncated", 0));
    assertThat(response().getResults(1).getAnswers(0).getOutcome())
        .isEqualTo(Outcome.OUTCOME_EMPTY);
  }

  @Test
  void tooManyCallsWaitingForLeader_excessCallsRunOnWorkersAndReturnTheSameResponse() {
    Context connection =
        Context.current().withValue(GrpcCalls.CALLER, new Caller(null, new Connection()));
    List<RecordedResponses> clients = Stream.generate(RecordedResponses::new).limit(40).toList();
    clients.forEach(client -> connection.run(() -> send(client, atOrBefore("wide"))));

    assertThat(logs.confirmations).as("the other calls have not contacted a leader").isEqualTo(17);
    roundTrip.complete(null);
    loop.runLoop();
    assertThat(clients).filteredOn(client -> client.completed).hasSize(17);
    loop.runAll();

    assertThat(clients).extracting(RecordedResponses::status).containsOnly("OK");
    assertThat(clients)
        .extracting(client -> client.messages.get(0))
        .containsOnly(clients.get(0).messages.get(0));
    connection.run(() -> send(answers, atOrBefore("wide")));
    assertThat(answers.status()).as("the budget is free again").isEqualTo("OK");
  }

  @Test
  void cancellationDuringLogEndCheck_endsTheCallWithoutWaitingForTheLeader() {
    try (Context.CancellableContext client = Context.current().withCancellation()) {
      client.run(() -> send(answers, atOrBefore("wide")));
      client.cancel(null);
      loop.runLoop();
    }

    assertThat(answers.status()).isEqualTo("DEADLINE_EXCEEDED");
    roundTrip.complete(null);
  }

  @Test
  void partitionListedSeveralTimes_usesOneSnapshotAcrossBatches() {
    List<LogSnapshot> growing = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      replicate(0, T + 1);
      growing.add(replicas[0]);
    }
    logs.put("growing", 2, partition -> growing.remove(0));

    send(answers, query("growing", new int[40]));
    RecordedResponses twoQueries = new RecordedResponses();
    send(twoQueries, query("growing"), query("growing"));

    assertThat(endOffsets(0)).hasSize(40).containsOnly(endOffsets(0).get(0));
    answers.messages.set(0, twoQueries.messages.get(0));
    assertThat(endOffsets(0)).isEqualTo(endOffsets(1));
  }

  private List<Long> endOffsets(int query) {
    return response().getResults(query).getAnswersList().stream()
        .map(answer -> answer.getBounds().getEndOffset())
        .toList();
  }

  @Test
  void lookupThatNeedsFileIo_movesToAWorkerWithoutRepeatingTheLogEndCheck() {
    logs.put("files", 1, partition -> onDisk);
    TimestampQuery earliest =
        query("files").toBuilder()
            .setPosition(Position.newBuilder().setEarliest(EarliestPosition.getDefaultInstance()))
            .build();
    GrpcCalls.sliced(many, answers, scope -> call(request(atOrBefore("wide"), earliest), scope));
    loop.runLoop();
    assertThat(loop.work).isEmpty();

    roundTrip.complete(null);
    loop.runAll();

    assertThat(partitions()).hasSize(1_001);
    assertThat(resolver.fromFiles).isEqualTo(1);
    assertThat(logs.confirmations).isEqualTo(1);
  }

  @Test
  void lookupOf5000Partitions_checksLogEndsOnAWorkerInsteadOfTheEventLoop() {
    logs.put("huge", 5_000, partition -> replicas[0]);
    send(answers, atOrBefore("huge"));
    assertThat(logs.confirmations).isZero();

    roundTrip.complete(null);
    loop.runAll();

    assertThat(partitions()).hasSize(5_000);
  }

  @Test
  void windowLookup_reflectsAppendsAndFailuresDuringTheLogEndCheck() throws IOException {
    WindowQuery query =
        WindowQuery.newBuilder()
            .setTopic("followed")
            .setFrom(TimePoint.newBuilder().setEpochMs(T))
            .setTo(TimePoint.newBuilder().setEpochMs(T + 5))
            .build();
    CompletableFuture<EncodedMessage> call =
        many.call(
                GrpcCalls.operations(new LogResolver()).resolveWindow,
                ResolveWindowRequest.newBuilder().addQueries(query).build(),
                GrpcCalls.context())
            .subscribeAsCompletionStage();
    loop.runAll();

    replicate(1, T + 2);
    failConfirmation(2);
    loop.runAll();

    List<WindowAnswer> windows =
        ResolveWindowResponse.parseFrom(call.getNow(null).buffer()).getResults(0).getAnswersList();
    assertThat(windows).extracting(WindowAnswer::getRecordCount).containsExactly(1L, 2L, 0L);
    assertThat(windows).extracting(WindowAnswer::hasError).containsExactly(false, false, true);
  }
}
