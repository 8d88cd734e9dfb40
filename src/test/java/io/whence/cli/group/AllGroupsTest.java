package io.whence.cli.group;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import com.google.rpc.Code;
import io.whence.cli.CommandFixture;
import io.whence.cli.FakeServer;
import io.whence.v1.ApplyResetRequest;
import io.whence.v1.FetchOffsetResponse;
import io.whence.v1.GetGroupLagRequest;
import io.whence.v1.GetGroupLagResponse;
import io.whence.v1.GroupKind;
import io.whence.v1.GroupLag;
import io.whence.v1.GroupQuery;
import io.whence.v1.GroupState;
import io.whence.v1.LagHealth;
import io.whence.v1.LagSum;
import io.whence.v1.ListGroupsRequest;
import io.whence.v1.ListGroupsResponse;
import io.whence.v1.OffsetResult;
import io.whence.v1.PartitionError;
import io.whence.v1.PartitionLag;
import io.whence.v1.PlanResetRequest;
import io.whence.v1.TopicPartitions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AllGroupsTest extends CommandFixture {
  @BeforeEach
  void listGroups() {
    ListGroupsResponse.Builder listing = ListGroupsResponse.newBuilder();
    listing
        .addGroupsBuilder()
        .setGroup("busy")
        .setOffsetCount(1)
        .setKind(GroupKind.GROUP_KIND_CONSUMER)
        .setState(GroupState.GROUP_STATE_STABLE)
        .addUnsubscribedTopics("legacy")
        .addMembersBuilder()
        .setMemberId("m-1")
        .setClientId("app")
        .setHost("/10.0.0.1")
        .addAssignmentBuilder()
        .setTopic("t")
        .addPartitions(0)
        .addPartitions(1);
    listing.addGroupsBuilder().setGroup("jobs").setKind(GroupKind.GROUP_KIND_SHARE);
    listing
        .addGroupsBuilder()
        .setGroup("stuck")
        .setOffsetCount(1)
        .setKind(GroupKind.GROUP_KIND_SIMPLE)
        .setState(GroupState.GROUP_STATE_EMPTY);
    server.answer(listing.build());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          --describe --wide | (?s)stuck +empty +0 +1 +5 .*busy +stable +1 +1 +900 .*legacy
          --sort offsets | (?s)busy.*stuck
          --members | busy +app +/10.0.0.1 +t partitions 0-1 +m-1
          --offsets | (?s)group stuck.*group busy
          --format csv | (?s)stuck,empty,0,1,5,5,60000,,,.busy,stable,1,1,900,900,10,,legacy,
          """)
  void lagOfAllGroups_listsMostLaggingGroupFirstAndShowsMembers(String options, String pattern) {
    respond(lag("busy", 900, 10), lag("stuck", 5, 60_000));

    assertThat(run(("lag --all-groups " + options).split(" "))).isZero();
    assertThat(server.request(ListGroupsRequest.class).getIncludeMembers()).isTrue();
    assertThat(server.request(GetGroupLagRequest.class).getQueriesList())
        .extracting(GroupQuery::getGroup)
        .isEqualTo(
            options.contains("csv") ? List.of("busy", "stuck") : List.of("busy", "jobs", "stuck"));
    assertThat(out.toString()).containsPattern(pattern);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --match b*                            | busy
          --match .*s                           | jobs
          --all-groups --state=empty            | stuck
          --all-groups --state=Stable,empty     | busy stuck
          --match *u* --state=stable --offsets  | busy
          """)
  void lagWithFilterOptions_queriesOnlyMatchingGroups(String options, String groups) {
    respond(lag("busy", 900, 10));

    assertThat(run(("lag " + options).split(" "))).isZero();
    assertThat(server.request(GetGroupLagRequest.class).getQueriesList())
        .extracting(GroupQuery::getGroup)
        .containsExactly(groups.split(" "));
    assertThat(err.toString()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"lag --match bus", "lag busy --state=empty"})
  void lagFilterMatchesNoGroup_exitsWithNothingFoundCode(String line) {
    assertThat(run(line.split(" "))).isEqualTo(4);
    assertThat(out.toString()).contains("no group matches");
    assertThat(server.requests(GetGroupLagRequest.class)).isEmpty();
  }

  @Test
  void lagOfTopicWithoutConsumerGroups_exitsWithNothingFoundCodeAndNamesTheTopic() {
    respond(GroupLag.newBuilder().setGroup("busy").setExists(true).build());

    assertThat(run("lag --all-groups --topic sale".split(" "))).isEqualTo(4);
    assertThat(out.toString()).containsPattern("no group has committed offsets in .*sale");
  }

  @Test
  void lagOfTopic_listsGroupThatIsAssignedTheTopicButHasNoCommits() {
    PartitionLag.Builder row = PartitionLag.newBuilder().setTopic("t");
    respond(
        GroupLag.newBuilder().setGroup("busy").addPartitions(row).build(),
        GroupLag.newBuilder().setGroup("stuck").addPartitions(row).build());

    assertThat(run("lag --all-groups --topic t --format csv".split(" "))).isZero();
    assertThat(out.toString()).hasLineCount(2).contains("\nbusy,stable,1,");
    assertThat(err.toString()).contains("share groups are omitted; add --wide");
  }

  @Test
  void lagRequestExceedsServerLimit_isSplitAndFailedGroupsAreListedFirst() {
    server.fail(
        FakeServer.failure(
            Code.INVALID_ARGUMENT, "LIMIT_EXCEEDED", "too many partitions", Map.of()));
    respond(lag("busy", 900, 10));
    respond(
        GroupLag.newBuilder()
            .setGroup("stuck")
            .setError(PartitionError.getDefaultInstance())
            .build());

    assertThat(run("lag", "--all-groups", "--format", "json")).isEqualTo(1);
    assertThat(server.requests(GetGroupLagRequest.class))
        .extracting(GetGroupLagRequest::getQueriesCount)
        .containsExactly(2, 1, 1);
    assertThat(JsonParser.parseString(out.toString()).toString())
        .containsSubsequence("results", "stuck", "busy", "groups", "GROUP_STATE_STABLE");
  }

  @ParameterizedTest
  @ValueSource(strings = {"lag --all-groups --topic t", "lag --group busy --state"})
  void lagWithTopicOrGroupOption_omitsOtherGroups(String line) {
    if (line.contains("--topic")) {
      respond(
          lag("busy", 900, 10), GroupLag.newBuilder().setGroup("stuck").setExists(true).build());
    } else {
      respond(lag("busy", 900, 10));
    }

    assertThat(run(line.split(" "))).isZero();
    assertThat(out.toString()).containsPattern("busy .*900").doesNotContain("stuck");
  }

  @ParameterizedTest
  @CsvSource({
    "'--state Stable,PreparingRebalance', busy",
    "--type classic, stuck",
    "--match s?u*, stuck",
    "--state --type share, jobs"
  })
  void groupsCommandWithFilterOption_listsOnlyMatchingGroups(String options, String group) {
    assertThat(run(("groups --list --format csv " + options).split(" "))).isZero();
    assertThat(out.toString()).hasLineCount(2).contains("\n" + group + ",");
  }

  @Test
  void resetAllGroups_createsAResetPlanForEveryConsumerGroup() {
    List<String> groups = List.of("busy", "stuck");
    groups.forEach(
        group -> server.answer(ResetResponses.plan(group, ResetResponses.move(0, 9, 1)).build()));

    assertThat(run("reset", "--all-groups", "--to-earliest", "--format", "csv")).isZero();
    assertThat(server.requests(PlanResetRequest.class))
        .extracting(PlanResetRequest::getGroup)
        .isEqualTo(groups);
    assertThat(server.requests(ApplyResetRequest.class)).isEmpty();
    assertThat(out.toString()).hasLineCount(3).contains("stuck,orders,0,9,1,move,,,");
  }

  @Test
  void resetAllGroupsWithTopics_skipsTopicsWithoutCommittedOffsets() {
    FetchOffsetResponse.Builder offsets = FetchOffsetResponse.newBuilder();
    OffsetResult.Builder orders =
        offsets.addResultsBuilder().addOffsetsBuilder().setTopic("orders");
    server.answer(offsets.build());
    orders.getCommittedBuilder().setNextOffset(9);
    server.answer(offsets.build());
    server.answer(ResetResponses.plan("stuck", ResetResponses.move(0, 9, 1)).build());

    assertThat(run("reset --all-groups --topic orders,other --to-earliest --dry-run".split(" ")))
        .isZero();
    PlanResetRequest request = server.request(PlanResetRequest.class);
    assertThat(request.getGroup()).isEqualTo("stuck");
    assertThat(request.getTopicsList())
        .extracting(TopicPartitions::getTopic)
        .containsExactly("orders");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "reset|g|t|--to-earliest|--partition|",
        "reset|g|t|--to-earliest|--partitions=",
        "offsets|g|t|--delete|-p| ",
        "lag|g|-t|t|--partitions|"
      })
  void blankPartitionList_isRejected(String line) {
    assertThat(run(line.split("\\|", -1))).isEqualTo(2);
    assertThat(err.toString()).contains("partition list is blank");
  }

  @Test
  void lagRequestSplitInTwo_eachGetsHalfTheScanByteLimitAndFailsIndependently() {
    server.fail(FakeServer.failure(Code.INVALID_ARGUMENT, "LIMIT_EXCEEDED", "too many", Map.of()));
    respond(lag("busy", 900, 10));
    server.fail(FakeServer.failure(Code.RESOURCE_EXHAUSTED, "OVERLOADED", "queue full", Map.of()));

    assertThat(run("lag", "--all-groups")).isEqualTo(1);
    assertThat(out.toString()).contains("900", "stuck", "queue full (OVERLOADED; retriable)");
    assertThat(server.requests(GetGroupLagRequest.class))
        .extracting(request -> request.getScan().getMaxBytes())
        .endsWith(32L << 20, 32L << 20);
  }

  @Test
  void lagOfCompactedPartition_printsWarningWithTimeSinceLastCompactionCheck() {
    GroupLag.Builder busy = lag("busy", 900, 10).toBuilder();
    busy.getPartitionsBuilder(0).setCompactionCheckAgeMs(5_000);
    respond(busy.build(), lag("stuck", 5, 60_000));

    assertThat(run("lag", "--all-groups")).isZero();

    assertThat(err.toString()).containsOnlyOnce("compaction").contains("t partition 0", "up to 5");
  }

  @Test
  void summaryAtEightyColumns_takesOneLinePerGroup() {
    respond(lag("stuck", 5, 0), withEveryEstimate("payments-fraud-scoring"));
    System.setProperty("whence.columns", "80");
    try {
      assertThat(run("lag", "--all-groups")).isZero();
    } finally {
      System.clearProperty("whence.columns");
    }

    assertThat(out.toString())
        .containsPattern(
            "payments-fraud-scoring +123456789 +2h 46m +falling behind +59m 59s +23h 59m\n +stuck +5 +0s\n");
  }

  private static GroupLag withEveryEstimate(String name) {
    GroupLag.Builder group = lag(name, 123_456_789, 9_960_000).toBuilder();
    group
        .getSumBuilder()
        .setHealth(LagHealth.LAG_HEALTH_FALLING_BEHIND)
        .setCatchUpMs(3_599_000)
        .setRetentionMarginMs(86_340_000);
    return group.build();
  }

  private void respond(GroupLag... groups) {
    server.answer(GetGroupLagResponse.newBuilder().addAllResults(List.of(groups)).build());
  }

  private static GroupLag lag(String group, long offsets, long stalenessMs) {
    return GroupLag.newBuilder()
        .setGroup(group)
        .setExists(true)
        .addPartitions(PartitionLag.newBuilder().setTopic("t").setCommittedOffset(0))
        .setSum(
            LagSum.newBuilder()
                .setPartitionCount(1)
                .setOffsetLag(offsets)
                .setRecordLag(offsets)
                .setMaxStalenessMs(stalenessMs))
        .build();
  }
}
