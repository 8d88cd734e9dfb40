package io.whence.server;

import static io.whence.server.GroupClient.entry;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.rpc.ErrorInfo;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.micrometer.core.instrument.MeterRegistry;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.whence.app.server.GrpcServerHandle;
import io.whence.v1.CommitOffsetRequest;
import io.whence.v1.CommitOffsetResponse;
import io.whence.v1.CommitOutcome;
import io.whence.v1.CommitResult;
import io.whence.v1.ErrorReason;
import io.whence.v1.OffsetResult;
import io.whence.v1.OffsetStatus;
import io.whence.v1.TrimEntry;
import io.whence.v1.TrimLogRequest;
import jakarta.inject.Inject;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests CommitOffset batches over gRPC. */
@QuarkusTest
@TestProfile(ServerTestProfile.class)
class CommitOffsetTest {
  private static final long T = ServerTestProfile.NOW_MS;
  private static int topics;

  @Inject GrpcServerHandle server;
  @Inject MeterRegistry registry;

  private Client client;
  private String topic;
  private GroupClient group;

  @BeforeEach
  void createTopic() {
    client = new Client(server.port());
    topic = "commits-" + topics++;
    client.topic(topic, 3, LongStream.range(0, 10).map(i -> T + i).toArray());
    group = new GroupClient(client, "of-" + topic);
  }

  @AfterEach
  void close() throws InterruptedException {
    client.close();
  }

  @Test
  void nonAtomicBatchWithInvalidEntries_commitsTheValidEntries() {
    CommitOffsetResponse response =
        group.commit(
            group.request(
                entry(topic, 0, 4),
                entry(topic, 1, 99),
                entry("nowhere", 0, 0),
                entry(topic, 9, 0)));
    assertThat(response.getSource()).isEqualTo("embedded");
    assertThat(response.getServerTimeMs()).isEqualTo(T);
    assertThat(response.getResultsList())
        .extracting(result -> result.getError().getReason())
        .containsExactly(
            ErrorReason.ERROR_REASON_UNSPECIFIED,
            ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE,
            ErrorReason.ERROR_REASON_UNKNOWN_TOPIC,
            ErrorReason.ERROR_REASON_UNKNOWN_PARTITION);
    assertThat(group.fetch().getOffsetsList())
        .extracting(OffsetResult::getPartition)
        .containsExactly(0);
  }

  @Test
  void atomicBatch_commitsAllOrNothing() {
    CommitOffsetRequest.Builder request =
        group.request(entry(topic, 0, 4), entry(topic, 1, 99)).setAtomic(true);
    assertThat(group.commit(request).getResultsList())
        .extracting(CommitResult::getOutcome)
        .containsExactly(
            CommitOutcome.COMMIT_OUTCOME_NOT_APPLIED, CommitOutcome.COMMIT_OUTCOME_FAILED);
    assertThat(group.fetch().getExists()).isFalse();
    request.getEntriesBuilder(1).setNextOffset(0);
    assertThat(group.commit(request).getResultsList())
        .extracting(CommitResult::getOutcome)
        .containsOnly(CommitOutcome.COMMIT_OUTCOME_COMMITTED);
    assertThat(group.fetch().getOffsetsCount()).isEqualTo(2);
  }

  @Test
  void atomicBatchOverSeveralGroups_isRejected() {
    assertRejected(
        group
            .request(entry(topic, 0, 4), entry(topic, 0, 4).setGroup("other"))
            .setAtomic(true)
            .build(),
        "atomic: the entries span 2 groups; send one request per group");
  }

  @Test
  void dryRun_reportsOutcomesAndChangesNothing() {
    CommitOffsetRequest.Builder request =
        group.request(entry(topic, 0, 4)).setDryRun(true).setRequestId("dry");
    CommitResult result = group.commit(request).getResults(0);
    assertThat(result.getOutcome()).isEqualTo(CommitOutcome.COMMIT_OUTCOME_COMMITTED);
    assertThat(result.hasOffsetBefore()).isFalse();
    assertThat(result.getOffsetNow()).isEqualTo(4);
    assertThat(group.fetch().getExists()).isFalse();
    assertThat(group.commit(request.setDryRun(false)).getReplayed()).isFalse();
  }

  @Test
  void repeatedIdenticalCommit_isReportedAsUnchanged() {
    group.commit(entry(topic, 0, 4).setMetadata("m"));
    CommitResult again = group.commit(entry(topic, 0, 4).setMetadata("m"));
    assertThat(again.getOutcome()).isEqualTo(CommitOutcome.COMMIT_OUTCOME_UNCHANGED);
    assertThat(again.getOffsetBefore()).isEqualTo(4);
    assertThat(again.getOffsetNow()).isEqualTo(4);
    assertThat(group.fetch(topic, 0).getHistoryCount()).isEqualTo(1);
  }

  @Test
  void retryWithSameRequestId_returnsTheOriginalResult() {
    CommitOffsetRequest.Builder request = group.request(entry(topic, 0, 4)).setRequestId("r-1");
    CommitOffsetResponse first = group.commit(request);
    group.commit(entry(topic, 0, 7));
    CommitOffsetResponse second = group.commit(request);
    assertThat(first.getReplayed()).isFalse();
    assertThat(second.getReplayed()).isTrue();
    assertThat(second.getResultsList()).isEqualTo(first.getResultsList());
    assertThat(group.fetch(topic, 0).getCommitted().getNextOffset()).isEqualTo(7);
  }

  @Test
  void retryOnAnotherConnection_returnsTheOriginalResult() throws InterruptedException {
    CommitOffsetRequest request =
        group.request(entry(topic, 0, 4)).setRequestId("from-anywhere").build();
    CommitOffsetResponse first = client.groups.commitOffset(request);
    try (Client other = new Client(server.port())) {
      CommitOffsetResponse second = other.groups.commitOffset(request);
      assertThat(second.getReplayed()).isTrue();
      assertThat(second.getResultsList()).isEqualTo(first.getResultsList());
    }
  }

  @Test
  void requestIdReusedForDifferentCommit_isRejected() {
    group.commit(group.request(entry(topic, 0, 4)).setRequestId("mine"));
    StatusRuntimeException failure =
        Client.failure(() -> group.commit(group.request(entry(topic, 0, 5)).setRequestId("mine")));
    assertThat(Client.reason(failure)).isEqualTo("REQUEST_ID_REUSED");
    assertThat(failure.getStatus().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
    assertThat(Client.detail(failure, ErrorInfo.class).getMetadataMap())
        .containsEntry("group", "of-" + topic)
        .containsEntry("request_id", "mine");
  }

  @Test
  void multiGroupCommit_requestIdAlreadyUsedByOneGroup_failsOnlyThatGroup() {
    group.commit(group.request(entry(topic, 0, 4)).setRequestId("shared"));
    String other = "other-of-" + topic;
    CommitOffsetResponse response =
        group.commit(
            group
                .request(entry(topic, 0, 5), entry(topic, 1, 0).setGroup(other))
                .setRequestId("shared"));
    assertThat(response.getResults(0).getError().getReason())
        .isEqualTo(ErrorReason.ERROR_REASON_REQUEST_ID_REUSED);
    assertThat(response.getResults(0).getOffsetNow()).isEqualTo(4);
    assertThat(response.getResults(1).getOutcome())
        .isEqualTo(CommitOutcome.COMMIT_OUTCOME_COMMITTED);
    assertThat(response.getResults(1).getGroup()).isEqualTo(other);
  }

  @Test
  void commitForSeveralGroups_returnsResultsInRequestOrder() {
    String other = "other-of-" + topic;
    CommitOffsetResponse response =
        group.commit(
            group.request(
                entry(topic, 1, 0),
                entry(topic, 0, 1).setGroup(other),
                entry(topic, 0, 2),
                entry(topic, 1, 0).setGroup(other)));
    assertThat(response.getResultsList())
        .extracting(r -> r.getGroup() + "/" + r.getPartition() + "=" + r.getOffsetNow())
        .containsExactly(
            "of-" + topic + "/1=0", other + "/0=1", "of-" + topic + "/0=2", other + "/1=0");
    assertThat(new GroupClient(client, other).fetch().getOffsetsCount()).isEqualTo(2);
  }

  @Test
  void commitForThousandPartitions_succeedsInOneCall() {
    String wide = "wide-" + topic;
    client.topic(wide, 1000);
    CommitOffsetRequest.Builder request = group.request();
    IntStream.range(0, 1000).forEach(i -> request.addEntries(entry(wide, 999 - i, 0)));
    List<CommitResult> results = group.commit(request).getResultsList();
    assertThat(results)
        .extracting(CommitResult::getOutcome)
        .containsOnly(CommitOutcome.COMMIT_OUTCOME_COMMITTED);
    assertThat(results)
        .extracting(CommitResult::getPartition)
        .containsExactlyElementsOf(IntStream.range(0, 1000).mapToObj(i -> 999 - i).toList());
    assertThat(group.fetch().getOffsetsList())
        .extracting(OffsetResult::getPartition)
        .containsExactlyElementsOf(IntStream.range(0, 1000).boxed().toList());
  }

  @Test
  void commitWithOlderOrMissingWriterEpoch_isFenced() {
    group.commit(entry(topic, 0, 1).setWriterEpoch(2));
    assertFailed(group.commit(entry(topic, 0, 2).setWriterEpoch(1)), "FENCED");
    assertFailed(group.commit(entry(topic, 0, 2)), "FENCED");
    assertThat(group.commit(entry(topic, 0, 2).setWriterEpoch(3)).getOutcome())
        .isEqualTo(CommitOutcome.COMMIT_OUTCOME_COMMITTED);
    assertThat(group.fetch(topic, 0).getCommitted().getWriterEpoch()).isEqualTo(3);
  }

  @Test
  void negativeOffsetInOneEntry_failsWholeCall() {
    assertRejected(
        group.request(entry(topic, 0, 4), entry(topic, 1, -1)).build(),
        "entries[1].next_offset: -1 is negative");
    assertThat(group.fetch().getExists()).isFalse();
  }

  /** In other tools, a commit that was retried after a newer commit rewound the group. */
  @Test
  void lateRetryOfAnOlderCommit_isRejected() {
    CommitOffsetRequest.Builder late = group.request(entry(topic, 0, 6)).setRequestId("late");
    group.commit(group.request(entry(topic, 0, 8)).setRequestId("newer"));
    CommitResult retry = group.commit(late).getResults(0);
    assertFailed(retry, "REGRESSION");
    assertThat(retry.getOffsetNow()).isEqualTo(8);
    CommitResult explicitRewind = group.commit(entry(topic, 0, 6).setAllowRewind(true));
    assertThat(explicitRewind.getOffsetNow()).isEqualTo(6);
  }

  /** In other tools, committing a lower offset silently rewound the group. */
  @Test
  void commitBelowCurrentOffset_requiresAllowRewind() {
    group.commit(entry(topic, 0, 9));
    CommitResult lower = group.commit(entry(topic, 0, 2));
    assertFailed(lower, "REGRESSION");
    assertThat(lower.getError().getMetadataMap())
        .containsEntry("committed_offset", "9")
        .containsEntry("offset", "2");
    CommitResult wrong = group.commit(entry(topic, 0, 2).setExpectedOffset(8).setAllowRewind(true));
    assertFailed(wrong, "CONFLICT");
    assertThat(wrong.getError().getMetadataMap()).containsEntry("committed_offset", "9");
    CommitResult right = group.commit(entry(topic, 0, 2).setExpectedOffset(9).setAllowRewind(true));
    assertThat(right.getOutcome()).isEqualTo(CommitOutcome.COMMIT_OUTCOME_COMMITTED);
    assertThat(right.getOffsetBefore()).isEqualTo(9);
  }

  /**
   * In other tools, when a timestamp lookup found no record, its result of -1 was committed as the
   * offset.
   */
  @Test
  void commitOfOffsetMinusOne_isRejected() {
    StatusRuntimeException failure = Client.failure(() -> group.commit(entry(topic, 0, -1)));
    assertThat(Client.reason(failure)).isEqualTo("INVALID_ARGUMENT");
    assertThat(failure.getStatus().getDescription()).startsWith("entries[0].next_offset: -1 is ");
    assertThat(group.fetch().getExists()).isFalse();
  }

  /** KAFKA-16371: one oversized metadata string left the rest of its batch pending. */
  @Test
  void commitWithOversizedMetadata_failsOnlyThatPartition() {
    assertFailed(
        group
            .commit(
                group.request(entry(topic, 0, 1).setMetadata("m".repeat(4097)), entry(topic, 1, 0)))
            .getResults(0),
        "METADATA_TOO_LARGE");
    assertThat(group.fetch(topic, 0).getStatus()).isEqualTo(OffsetStatus.OFFSET_STATUS_NO_OFFSET);
    assertThat(group.fetch(topic, 1).getCommitted().getNextOffset()).isZero();
    CommitResult longest = group.commit(entry(topic, 0, 1).setMetadata("é".repeat(4096)));
    assertThat(longest.getOutcome()).isEqualTo(CommitOutcome.COMMIT_OUTCOME_COMMITTED);
  }

  /** KAFKA-12660: failed commits were counted as commits. */
  @Test
  void metrics_distinguishFailedFromSuccessfulCommits() {
    String wide = "wide-" + topic;
    client.topic(wide, 13);
    double committed = commits("committed");
    double tooLarge = commits("metadata_too_large");
    CommitOffsetRequest.Builder request = group.request();
    for (int i = 0; i < 13; i++) {
      request.addEntries(entry(wide, i, 0).setMetadata("m".repeat(i < 10 ? 1 : 5000)));
    }
    group.commit(request);
    assertThat(commits("committed") - committed).isEqualTo(10);
    assertThat(commits("metadata_too_large") - tooLarge).isEqualTo(3);
  }

  /** In other tools, offsets outside the log were accepted. */
  @Test
  void commitOfOutOfRangeOffset_isRejectedUnlessAllowOutOfRangeIsSet() {
    String shortTopic = "short-" + topic;
    client.topic(shortTopic, 1, LongStream.range(T, T + 10).toArray());
    client.log.trimLog(
        TrimLogRequest.newBuilder()
            .addEntries(TrimEntry.newBuilder().setTopic(shortTopic).setBeforeOffset(5))
            .build());
    CommitResult above = group.commit(entry(shortTopic, 0, 11));
    assertFailed(above, "OFFSET_OUT_OF_RANGE");
    assertThat(above.getError().getMetadataMap())
        .containsEntry("offset", "11")
        .containsEntry("log_start_offset", "5")
        .containsEntry("end_offset", "10");
    assertFailed(group.commit(entry(shortTopic, 0, 3)), "OFFSET_OUT_OF_RANGE");
    assertThat(group.commit(entry(shortTopic, 0, 3).setAllowOutOfRange(true)).getOffsetNow())
        .isEqualTo(3);
    assertThat(group.commit(entry(shortTopic, 0, 5)).getOffsetNow()).isEqualTo(5);
    assertThat(group.commit(entry(shortTopic, 0, 10)).getOffsetNow()).isEqualTo(10);
    assertThat(group.commit(entry(shortTopic, 0, 11).setAllowOutOfRange(true)).getOffsetNow())
        .isEqualTo(11);
  }

  private double commits(String result) {
    return registry.counter("whence.commits", "result", result).count();
  }

  private void assertRejected(CommitOffsetRequest request, String start) {
    StatusRuntimeException failure = Client.failure(() -> client.groups.commitOffset(request));
    assertThat(failure.getStatus().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
    assertThat(failure.getStatus().getDescription()).startsWith(start);
  }

  static void assertFailed(CommitResult result, String reason) {
    assertThat(result.getOutcome()).isEqualTo(CommitOutcome.COMMIT_OUTCOME_FAILED);
    assertThat(result.getError().getReason().name()).isEqualTo("ERROR_REASON_" + reason);
  }
}
