package io.whence.service.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.commit.CommitReply;
import io.whence.commit.CommitRequest;
import io.whence.commit.CommitResult;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import io.whence.service.call.CallListener;
import io.whence.v1.CommitEntry;
import io.whence.v1.CommitOffsetRequest;
import io.whence.v1.CommitOffsetResponse;
import io.whence.v1.CommitOutcome;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class CommitHandlerTest {
  private static final WhenceException FULL =
      WhenceException.of(ErrorReason.STORAGE_FULL, "the disk is full", "path", "/d");
  private static final WhenceException DAMAGED =
      WhenceException.of(ErrorReason.DAMAGED_LOG, "damaged", "path", "/d");

  private final Map<String, Integer> counted = new HashMap<>();
  private final Map<String, CompletableFuture<Void>> disks = new HashMap<>();

  @Test
  void commitToTwoGroups_respondsOnceBothAreDurable() {
    CompletableFuture<CommitOffsetResponse> response = commit(this::accept, twoGroups());
    assertThat(response).isNotDone();
    disk("b").complete(null);
    assertThat(response).isNotDone();
    disk("a").complete(null);
    assertThat(response.join().getResultsList())
        .extracting(result -> result.getGroup() + " " + result.getTopic() + " " + now(result))
        .containsExactly("a t 1", "b t 2", "a u 3");
    assertThat(response.join().getSource()).isEqualTo("only");
    assertThat(response.join().getServerTimeMs()).isEqualTo(ScriptedGroups.NOW_MS);
    assertThat(counted).isEqualTo(Map.of("committed", 3));
  }

  @Test
  void writeFailsForOneGroup_otherGroupIsCommitted() {
    CompletableFuture<CommitOffsetResponse> response = commit(this::accept, twoGroups());
    disk("a").completeExceptionally(FULL);
    disk("b").complete(null);
    assertGroupAOutcome(response, CommitOutcome.COMMIT_OUTCOME_FAILED);
    assertThat(response.join().getResults(0).getError().getReason())
        .isEqualTo(io.whence.v1.ErrorReason.ERROR_REASON_STORAGE_FULL);
    assertThat(response.join().getResults(0).hasOffsetNow()).isFalse();
    assertThat(counted).isEqualTo(Map.of("storage_full", 2, "committed", 1));
  }

  @Test
  void oneGroupRejected_otherGroupIsCommitted() {
    CompletableFuture<CommitOffsetResponse> response =
        commit(
            request -> request.group().equals("a") ? reject(FULL) : accept(request), twoGroups());
    disk("b").complete(null);
    assertGroupAOutcome(response, CommitOutcome.COMMIT_OUTCOME_FAILED);
  }

  @Test
  void oneGroupUnreadable_otherGroupIsCommitted() {
    ScriptedGroups groups =
        new ScriptedGroups(
            Map.of(), request -> request.group().equals("b") ? reject(DAMAGED) : accept(request));
    disk("a").complete(null);

    CommitOffsetResponse response = commit(groups.damage("b"), twoGroups()).join();

    assertThat(response.getResultsList())
        .extracting(io.whence.v1.CommitResult::getOutcome)
        .containsExactly(
            CommitOutcome.COMMIT_OUTCOME_COMMITTED,
            CommitOutcome.COMMIT_OUTCOME_FAILED,
            CommitOutcome.COMMIT_OUTCOME_COMMITTED);
    assertThat(response.getResults(1).getError().getReason())
        .isEqualTo(io.whence.v1.ErrorReason.ERROR_REASON_DAMAGED_LOG);
    assertThat(response.getResults(1).hasOffsetBefore()).isFalse();
    assertThat(response.getResults(1).hasOffsetNow()).isFalse();
  }

  @Test
  void internalErrorInOneGroup_responseOmitsExceptionMessage() {
    CompletableFuture<CommitOffsetResponse> response =
        commit(
            request ->
                request.group().equals("a")
                    ? reject(new IllegalStateException("a secret"))
                    : accept(request),
            twoGroups());
    disk("b").complete(null);
    assertGroupAOutcome(response, CommitOutcome.COMMIT_OUTCOME_FAILED);
    assertThat(response.join().getResults(0).getError().getMessage()).doesNotContain("secret");
    assertThat(counted).isEqualTo(Map.of("internal", 2, "committed", 1));
  }

  @Test
  void allGroupsRejected_failsTheCall() {
    assertThatThrownBy(() -> commit(request -> reject(FULL), twoGroups())).isSameAs(FULL);
    assertThat(counted).isEqualTo(Map.of("storage_full", 3));
  }

  @Test
  void writeFailsForAllGroups_failsTheCall() {
    CompletableFuture<CommitOffsetResponse> response = commit(this::accept, twoGroups());
    disk("a").completeExceptionally(FULL);
    disk("b").completeExceptionally(FULL);
    assertThatThrownBy(response::join).hasCause(FULL);
    assertThat(counted).isEqualTo(Map.of("storage_full", 3));
  }

  @Test
  void oneRejectedGroupAndOneFailedWrite_failTheCall() {
    CompletableFuture<CommitOffsetResponse> response =
        commit(
            request -> request.group().equals("b") ? reject(FULL) : accept(request), twoGroups());
    disk("a").completeExceptionally(FULL);
    assertThatThrownBy(response::join).hasCause(FULL);
  }

  @Test
  void resultsArriveAsynchronously_responseWaitsForAllGroups() {
    Map<String, CompletableFuture<List<CommitResult>>> clusters =
        Map.of("a", new CompletableFuture<>(), "b", new CompletableFuture<>());
    CompletableFuture<CommitOffsetResponse> response =
        commit(request -> CommitReply.deferred(clusters.get(request.group()), false), twoGroups());
    clusters
        .get("a")
        .completeExceptionally(WhenceException.of(ErrorReason.LEADER_UNAVAILABLE, "away"));
    assertThat(response).isNotDone();
    clusters
        .get("b")
        .complete(List.of(new CommitResult(io.whence.commit.CommitOutcome.COMMITTED, -1, 2, null)));
    assertGroupAOutcome(response, CommitOutcome.COMMIT_OUTCOME_FAILED);
    assertThat(counted).isEqualTo(Map.of("leader_unavailable", 2, "committed", 1));
  }

  @ParameterizedTest
  @EnumSource(
      value = ErrorReason.class,
      names = {"LEADER_UNAVAILABLE", "OVERLOADED", "DEADLINE_EXCEEDED", "DRAINING"})
  void unavailableSource_callFailsWithoutReadingOffsets(ErrorReason reason) {
    WhenceException unavailable = WhenceException.of(reason, "away");
    ScriptedGroups groups =
        new ScriptedGroups(
            Map.of(),
            request -> CommitReply.deferred(CompletableFuture.failedFuture(unavailable), false));
    CompletableFuture<CommitOffsetResponse> response = commit(groups, twoGroups());
    assertThatThrownBy(response::join).hasCause(unavailable);
    assertThat(groups.reads).isEmpty();
  }

  @Test
  void dryRun_isNotCountedInMetrics() {
    CompletableFuture<CommitOffsetResponse> response =
        commit(this::accept, twoGroups().toBuilder().setDryRun(true).build());
    disks.values().forEach(disk -> disk.complete(null));
    assertThat(response.join().getResultsCount()).isEqualTo(3);
    assertThat(counted).isEmpty();
  }

  @Test
  void duplicateCommitRequest_isReportedAsReplayedInResponseAndMetrics() {
    CompletableFuture<CommitOffsetResponse> response =
        commit(
            request ->
                new CommitReply(
                    accept(request).results(),
                    request.group().equals("b"),
                    CompletableFuture.completedFuture(null)),
            twoGroups());
    assertThat(response.join().getReplayed()).isTrue();
    assertThat(counted).isEqualTo(Map.of("committed", 2, "replayed", 1));
  }

  @Test
  void commitToSeveralGroups_passesRequestIdAndWriterNameForEachGroup() {
    ScriptedGroups groups = new ScriptedGroups(Map.of(), this::accept);
    var unused =
        CommitHandler.commit(
                twoGroups().toBuilder().setRequestId("r").setWriter("w").build(),
                groups.scope("CommitOffset", CallListener.NOOP))
            .subscribeAsCompletionStage();
    assertThat(groups.requests).extracting(CommitRequest::group).containsExactly("a", "b");
    assertThat(groups.requests).extracting(CommitRequest::requestId).containsOnly("r");
    assertThat(groups.requests).extracting(CommitRequest::writer).containsOnly("w");
  }

  private static void assertGroupAOutcome(
      CompletableFuture<CommitOffsetResponse> response, CommitOutcome expected) {
    assertThat(response.join().getResultsList())
        .extracting(io.whence.v1.CommitResult::getOutcome)
        .containsExactly(expected, CommitOutcome.COMMIT_OUTCOME_COMMITTED, expected);
  }

  private CompletableFuture<CommitOffsetResponse> commit(
      Function<CommitRequest, CommitReply> groups, CommitOffsetRequest request) {
    return commit(new ScriptedGroups(Map.of(), groups), request);
  }

  private CompletableFuture<CommitOffsetResponse> commit(
      ScriptedGroups groups, CommitOffsetRequest request) {
    CallListener counting =
        new CallListener() {
          @Override
          public void onCommits(String result, int count) {
            counted.merge(result, count, Integer::sum);
          }
        };
    return CommitHandler.commit(request, groups.scope("CommitOffset", counting))
        .subscribeAsCompletionStage();
  }

  private CommitReply accept(CommitRequest request) {
    List<CommitResult> results =
        request.entries().stream()
            .map(
                entry ->
                    new CommitResult(
                        io.whence.commit.CommitOutcome.COMMITTED, -1, entry.nextOffset(), null))
            .toList();
    return new CommitReply(results, false, disk(request.group()));
  }

  private CompletableFuture<Void> disk(String group) {
    return disks.computeIfAbsent(group, name -> new CompletableFuture<>());
  }

  private static CommitReply reject(RuntimeException failure) {
    throw failure;
  }

  private static String now(io.whence.v1.CommitResult result) {
    return result.hasOffsetNow() ? String.valueOf(result.getOffsetNow()) : "nothing";
  }

  /** Returns a request with three entries, for groups a, b and a. */
  private static CommitOffsetRequest twoGroups() {
    return CommitOffsetRequest.newBuilder()
        .setGroup("a")
        .addEntries(CommitEntry.newBuilder().setTopic("t").setNextOffset(1))
        .addEntries(CommitEntry.newBuilder().setGroup("b").setTopic("t").setNextOffset(2))
        .addEntries(CommitEntry.newBuilder().setTopic("u").setNextOffset(3))
        .build();
  }
}
