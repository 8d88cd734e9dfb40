package io.whence.server;

import static io.whence.server.MatrixData.PARTITIONS;
import static io.whence.server.MatrixData.RECORDS;
import static io.whence.server.MatrixData.TOPIC;
import static io.whence.server.MatrixData.timeMs;
import static org.assertj.core.api.Assertions.assertThat;

import io.whence.testkit.KafkaRelease.Setup;
import io.whence.v1.ErrorReason;
import io.whence.v1.GetGroupLagRequest;
import io.whence.v1.GroupQuery;
import io.whence.v1.IsolationLevel;
import io.whence.v1.LatestPosition;
import io.whence.v1.ListTopicsRequest;
import io.whence.v1.MaxTimestampPosition;
import io.whence.v1.OffsetQuery;
import io.whence.v1.Origin;
import io.whence.v1.Outcome;
import io.whence.v1.Position;
import io.whence.v1.ResolveOffsetRequest;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.ResolveWindowRequest;
import io.whence.v1.TieredBoundary;
import io.whence.v1.TimePoint;
import io.whence.v1.TimestampAnswer;
import io.whence.v1.TimestampQuery;
import io.whence.v1.WindowQuery;
import java.util.List;
import java.util.function.Function;
import org.awaitility.Awaitility;

/**
 * Checks one source's lookups and lag against the records that {@link MatrixData} wrote, for the
 * broker compatibility table.
 */
record MatrixReads(Client client, String source, MatrixData data) {
  private static final IsolationLevel COMMITTED = IsolationLevel.ISOLATION_LEVEL_READ_COMMITTED;

  static TimePoint at(int second) {
    return TimePoint.newBuilder().setEpochMs(timeMs(second)).build();
  }

  private static Position.Builder atOrAfter(int second) {
    return Position.newBuilder().setAtOrAfter(at(second));
  }

  private static <T> void assertEach(List<T> results, Function<T, ?> value, Object expected) {
    assertThat(results)
        .hasSize(PARTITIONS)
        .allSatisfy(result -> assertThat(value.apply(result)).isEqualTo(expected));
  }

  private List<TimestampAnswer> lookup(String topic, Position.Builder position) {
    var request =
        ResolveTimestampRequest.newBuilder()
            .setSource(source)
            .setIsolationLevel(COMMITTED)
            .addQueries(TimestampQuery.newBuilder().setTopic(topic).setPosition(position));
    return client.resolver.resolveTimestamp(request.build()).getResults(0).getAnswersList();
  }

  private void assertOffset(Position.Builder position, long expected) {
    assertEach(lookup(TOPIC, position), TimestampAnswer::getOffset, expected);
  }

  void resolve() {
    assertEach(
        lookup(TOPIC, atOrAfter(1)),
        answer -> answer.getOrigin() == Origin.ORIGIN_BROKER,
        source.equals("unindexed"));
    positions();
    tieredBoundaries();
  }

  /** Returns whether a lookup near the start of the topic is served from the index. */
  boolean isIndexed() {
    return lookup(TOPIC, atOrAfter(1)).stream()
        .allMatch(answer -> answer.hasRecord() && answer.getOrigin() != Origin.ORIGIN_BROKER);
  }

  void positions() {
    assertOffset(atOrAfter(50), 50);
    assertOffset(atOrAfter(180), 120);
    assertOffset(Position.newBuilder().setAtOrBefore(at(60)), 150);
    assertOffset(Position.newBuilder().setAllAfter(at(60)), 151);
    assertOffset(Position.newBuilder().setMaxTimestamp(MaxTimestampPosition.newBuilder()), 120);
    assertOffset(Position.newBuilder().setLatest(LatestPosition.newBuilder()), data.endOffset());
    assertEach(
        lookup(TOPIC, atOrAfter(600)), TimestampAnswer::getOutcome, Outcome.OUTCOME_AFTER_END);
  }

  private void tieredBoundaries() {
    var local =
        lookup(
            TOPIC,
            Position.newBuilder().setTieredBoundary(TieredBoundary.TIERED_BOUNDARY_EARLIEST_LOCAL));
    var remote =
        lookup(
            TOPIC,
            Position.newBuilder().setTieredBoundary(TieredBoundary.TIERED_BOUNDARY_LATEST_TIERED));
    if (source.equals("copy")) {
      assertEach(
          local, answer -> answer.getError().getReason().name(), "ERROR_REASON_NOT_FOLLOWED");
    } else if (data.release.isBefore("3.5")) {
      assertEach(local, answer -> answer.getError().getReason().name(), "ERROR_REASON_UNSUPPORTED");
    } else if (data.release.setup() == Setup.TIERED) {
      assertThat(local.get(0).getOffset()).isBetween(1L, remote.get(0).getOffset() + 1);
    } else {
      assertEach(local, TimestampAnswer::hasOffset, true);
      assertEach(remote, TimestampAnswer::getOutcome, Outcome.OUTCOME_EMPTY);
    }
  }

  void window() {
    var request =
        ResolveWindowRequest.newBuilder()
            .setSource(source)
            .addQueries(WindowQuery.newBuilder().setTopic(TOPIC).setFrom(at(50)).setTo(at(60)));
    assertEach(
        client.resolver.resolveWindow(request.build()).getResults(0).getAnswersList(),
        window ->
            List.of(
                window.getRange().getStartOffset(),
                window.getRange().getEndOffset(),
                window.getRecordCount(),
                window.getOutsideCount()),
        List.of(50L, 151L, 101L, 90L));
  }

  void offsetTime() {
    var request =
        ResolveOffsetRequest.newBuilder()
            .setSource(source)
            .addQueries(
                OffsetQuery.newBuilder().setTopic(TOPIC).addAllOffsets(List.of(7L, 150L, 199L)));
    var result = client.resolver.resolveOffset(request.build()).getResults(0);
    assertThat(result.getAnswersList())
        .as("%s", result)
        .extracting(answer -> answer.getRecord().getTimestampMs())
        .containsExactly(timeMs(7), timeMs(55), timeMs(199));
  }

  void lag() {
    assertLag("billing", 40);
    assertLag("", 190);
  }

  private void assertLag(String group, int committed) {
    var request =
        GetGroupLagRequest.newBuilder()
            .setSource(source)
            .setIsolationLevel(COMMITTED)
            .addQueries(GroupQuery.newBuilder().setGroup(group));
    assertEach(
        client.groups.getGroupLag(request.build()).getResults(0).getPartitionsList(),
        lag ->
            List.of(lag.getOffsetLag(), lag.getRecordLag(), lag.getNextUnread().getTimestampMs()),
        List.of(data.endOffset() - committed, (long) RECORDS - committed, timeMs(committed)));
  }

  String archive() {
    if (data.release.setup() == Setup.TIERED) {
      assertEach(
          lookup(TOPIC, atOrAfter(50)),
          answer -> answer.getError().getReason(),
          ErrorReason.ERROR_REASON_DAMAGED_LOG);
      assertLag("", 190);
      return "Local records";
    }
    resolve();
    window();
    offsetTime();
    lag();
    return "Yes";
  }

  /** Checks the topic ID warning, and that a recreated topic is detected if it has an ID. */
  String recreation() throws Exception {
    data.recreate("recreated", 1);
    awaitFirstRecord("recreated", 1);
    List<String> warnings =
        client
            .log
            .listTopics(ListTopicsRequest.newBuilder().setSource(source).build())
            .getSources(0)
            .getWarningsList();
    if (data.release.setup() == Setup.NO_TOPIC_IDS) {
      assertThat(warnings).anyMatch(warning -> warning.contains("no topic IDs"));
      return "Undetected";
    }
    boolean fetchesByTopicName = data.release.isBefore("3.1");
    assertThat(warnings)
        .filteredOn(warning -> warning.contains("topic ID"))
        .hasSize(fetchesByTopicName ? 1 : 0);
    data.recreate("recreated", 2);
    awaitFirstRecord("recreated", 2);
    return fetchesByTopicName ? "Delayed" : "Yes";
  }

  private void awaitFirstRecord(String topic, int second) {
    Awaitility.await()
        .atMost(MatrixData.LIMIT)
        .untilAsserted(
            () ->
                assertEach(
                    lookup(topic, atOrAfter(0)),
                    answer -> answer.getRecord().getTimestampMs(),
                    timeMs(second)));
  }
}
