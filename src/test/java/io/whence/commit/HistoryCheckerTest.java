package io.whence.commit;

import static io.whence.commit.Entries.allowing;
import static io.whence.commit.Entries.entry;
import static io.whence.commit.GroupsDir.START_MS;
import static io.whence.commit.GroupsDir.TOPIC;
import static io.whence.commit.GroupsDir.request;
import static org.assertj.core.api.Assertions.assertThat;

import io.whence.commit.RecordedOp.Request;
import io.whence.commit.RecordedOp.Response;
import io.whence.commit.format.LoggedChange;
import io.whence.commit.format.OffsetsTopic;
import io.whence.commit.local.GroupOptions;
import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The checker accepts a valid history and detects each kind of violation. */
class HistoryCheckerTest {
  private static final int COMMIT_FIVE = 0;
  private static final int READ_FIVE = 1;
  private static final int COMMIT_SEVEN = 2;
  private static final int REJECTED_SIX = 3;
  private static final int READ_SEVEN = 4;
  private static final int REQUEST = 5;
  private static final int REPLAY = 6;
  private static final int DRY_RUN = 7;
  private static final int DELETE = 8;
  private static final int DELETE_UNKNOWN = 9;
  private static final int READ_NOTHING = 10;

  private static SequentialGroups model;
  private static List<RecordedOp> recorded;
  private static List<LoggedChange> written;
  private final List<RecordedOp> ops = new ArrayList<>();
  private final List<LoggedChange> log = new ArrayList<>();

  @BeforeAll
  static void recordValidHistory(@TempDir Path path) {
    try (GroupsDir dir = GroupsDir.open(path).withTopic(TOPIC, 1, 100)) {
      CommitTraffic traffic = new CommitTraffic(START_MS, List.of("g"));
      dir.reopen(
          new GroupOptions(traffic, Duration.ofDays(7), 9, Duration.ofHours(1), 9, 9, 9_999));
      model = new SequentialGroups(dir.source.topic(TOPIC).topicId().orElseThrow(), 1, 100);
      requests().forEach(request -> traffic.call(dir.offsets, request));
      recorded = traffic.recorded();
      int partition = OffsetsTopic.partitionFor("g", OffsetsTopic.PARTITION_COUNT);
      written =
          LoggedChange.read(
              dir.source.snapshot(new TopicPartition(OffsetsTopic.NAME, partition)), START_MS);
    }
  }

  private static List<Request> requests() {
    CommitRequest named = request("g", "id", allowing(entry(0, 3), true, false));
    CommitRequest dry =
        new CommitRequest(
            "g", List.of(entry(0, 50)), "", false, true, "tester", ChangeCause.COMMIT);
    return List.of(
        new RecordedOp.Commit(request("g", entry(0, 5))),
        new RecordedOp.Read("g"),
        new RecordedOp.Commit(request("g", entry(0, 7))),
        new RecordedOp.Commit(request("g", entry(0, 6))),
        new RecordedOp.Read("g"),
        new RecordedOp.Commit(named),
        new RecordedOp.Commit(named),
        new RecordedOp.Commit(dry),
        new RecordedOp.Delete("g", List.of(new TopicPartition(TOPIC, 0))),
        new RecordedOp.DeleteGroup("g"),
        new RecordedOp.Read("g"),
        // Both commits are rejected, so only their start and end times determine their order.
        new RecordedOp.Commit(request("g", "one", entry(0, 500))),
        new RecordedOp.Commit(request("g", "two", entry(0, 500))));
  }

  @BeforeEach
  void copyTheHistory() {
    ops.addAll(recorded);
    log.addAll(written);
  }

  private List<String> violations() {
    return HistoryChecker.violations(model, START_MS, ops, log);
  }

  private String violation() {
    assertThat(violations()).hasSize(1);
    return violations().get(0);
  }

  /** Asserts that the checker blames a call whose logged change differs from the model's. */
  private void assertWrongWrite(int index) {
    assertThat(violation()).startsWith(ops.get(index) + " wrote ");
  }

  /** Asserts that the checker blames a call whose response fits no state. */
  private void assertImpossibleResponse(int index) {
    assertThat(violation()).startsWith("no state from ").contains(" produces " + ops.get(index));
  }

  private void replaceResponse(int index, Response response) {
    RecordedOp op = ops.get(index);
    ops.set(index, new RecordedOp(op.id(), op.call(), op.end(), op.request(), response));
  }

  /** Makes a call concurrent with all other calls. */
  private void makeConcurrent(int index) {
    RecordedOp op = ops.get(index);
    ops.set(index, new RecordedOp(op.id(), 0, Long.MAX_VALUE, op.request(), op.response()));
  }

  @Test
  void validHistory_hasNoViolations() {
    assertThat(ops).hasSize(13);
    assertThat(log).hasSize(6);
    assertThat(violations()).isEmpty();
  }

  @Test
  void validHistoryWithOverlappingCalls_hasNoViolations() {
    for (int i = 0; i < ops.size(); i++) {
      makeConcurrent(i);
      assertThat(violations()).isEmpty();
    }
  }

  @Test
  void commitMissingFromLog_isAViolation() {
    log.remove(1);
    assertWrongWrite(REQUEST);
  }

  @Test
  void lastRequestMissingFromLog_isAViolation() {
    log.remove(log.size() - 1);
    assertImpossibleResponse(ops.size() - 1);
  }

  @Test
  void commitLoggedTwice_isAViolation() {
    log.add(1, log.get(0));
    assertThat(violation()).isEqualTo("written twice: " + log.get(0));
  }

  @Test
  void requestIdAppliedTwice_isAViolation() {
    LoggedChange first = log.get(2);
    log.add(
        3,
        new LoggedChange(
            first.position() + 2, ops.get(REPLAY).id(), "g", first.offsets(), first.requestId()));
    replaceResponse(REPLAY, ops.get(REQUEST).response());
    assertWrongWrite(REPLAY);
  }

  @Test
  void retryWithDifferentResult_isAViolation() {
    replaceResponse(
        REPLAY,
        new RecordedOp.Results(
            List.of(new RecordedOp.Verdict(CommitOutcome.COMMITTED, 5, 3, "")), true));
    assertImpossibleResponse(REPLAY);
  }

  @Test
  void commitsSwappedInLog_isAViolation() {
    Collections.swap(log, 0, 1);
    assertWrongWrite(COMMIT_SEVEN);
  }

  @Test
  void logOrderContradictsCallOrder_isAViolation() {
    Collections.swap(log, log.size() - 2, log.size() - 1);
    assertThat(violation())
        .isEqualTo(ops.get(ops.size() - 1) + " is change 4, but began at state 6");
  }

  @Test
  void staleRead_isAViolation() {
    Response five = ops.get(READ_FIVE).response();
    replaceResponse(READ_SEVEN, five);
    assertImpossibleResponse(READ_SEVEN);
  }

  @Test
  void nonMonotonicReads_areAViolation() {
    // Either read alone is valid while the commit of 7 is in flight.
    makeConcurrent(COMMIT_SEVEN);
    Response five = ops.get(READ_FIVE).response();
    Response seven = ops.get(READ_SEVEN).response();
    RecordedOp first = ops.get(READ_FIVE);
    ops.remove(REJECTED_SIX);
    replaceResponse(READ_SEVEN - 1, five);
    assertThat(violations()).isEmpty();
    ops.set(
        READ_FIVE, new RecordedOp(first.id(), first.call(), first.end(), first.request(), seven));
    assertImpossibleResponse(READ_SEVEN - 1);
  }

  @Test
  void readReturnsDeletedOffset_isAViolation() {
    replaceResponse(READ_NOTHING, ops.get(READ_SEVEN).response());
    assertImpossibleResponse(READ_NOTHING);
  }

  @Test
  void commitRejectedForWrongReason_isAViolation() {
    replaceResponse(
        REJECTED_SIX,
        new RecordedOp.Results(
            List.of(new RecordedOp.Verdict(CommitOutcome.FAILED, 7, 7, "CONFLICT")), false));
    assertImpossibleResponse(REJECTED_SIX);
  }

  @Test
  void emptyReadWhileGroupStillHasOffsets_isAViolation() {
    replaceResponse(READ_SEVEN, new RecordedOp.Seen(Map.of()));
    // The read fits only after the deletion, which contradicts the commit that follows the read.
    assertThat(violation()).isEqualTo(ops.get(REQUEST) + " is change 2, but began at state 4");
  }

  @Test
  void failedCommitPresentInLog_isAViolation() {
    replaceResponse(COMMIT_SEVEN, new RecordedOp.DiskFailed());
    assertWrongWrite(COMMIT_SEVEN);
  }

  @Test
  void dryRunPresentInLog_isAViolation() {
    LoggedChange last = log.get(3);
    log.add(
        3, new LoggedChange(last.position(), ops.get(DRY_RUN).id(), "g", log.get(1).offsets(), ""));
    assertWrongWrite(DRY_RUN);
  }

  @Test
  void uniqueRequestIdRejectedAsReused_isAViolation() {
    replaceResponse(REPLAY, new RecordedOp.Rejected(ErrorReason.REQUEST_ID_REUSED));
    assertThat(violation()).isEqualTo("no other request used the ID of " + ops.get(REPLAY));
  }

  @Test
  void deletionReportsWrongOffset_isAViolation() {
    replaceResponse(DELETE, new RecordedOp.Deleted(List.of(7L)));
    assertWrongWrite(DELETE);
    replaceResponse(DELETE, new RecordedOp.Deleted(List.of(3L)));
    assertThat(violations()).isEmpty();
    replaceResponse(DELETE_UNKNOWN, new RecordedOp.DeletedAll(1));
    assertImpossibleResponse(DELETE_UNKNOWN);
  }

  @Test
  void wrongOffsetInLog_isAViolation() {
    LoggedChange five = log.get(COMMIT_FIVE);
    log.set(
        0,
        new LoggedChange(
            five.position(), five.op(), five.group(), log.get(1).offsets(), five.requestId()));
    assertWrongWrite(COMMIT_FIVE);
  }
}
