package io.whence.cli.group;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.whence.cli.CommandFixture;
import io.whence.v1.GetGroupLagRequest;
import io.whence.v1.GetGroupLagResponse;
import io.whence.v1.GroupLag;
import io.whence.v1.GroupState;
import io.whence.v1.LagHealth;
import io.whence.v1.LagStatus;
import io.whence.v1.LagSum;
import io.whence.v1.LagTrend;
import io.whence.v1.LogBounds;
import io.whence.v1.PartitionError;
import io.whence.v1.PartitionLag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How the lag command shows consumers, trends and unknown values in each format. */
class LagDetailsTest extends CommandFixture {
  private static final String CSV_HEADER =
      "group,topic,partition,committed_offset,end_offset,offset_lag,record_lag,staleness_ms,span_ms,"
          + "status";

  @Test
  void wideOption_tableShowsCatchUpEstimateConsumerAndPartitionsWithoutCommits() {
    respond(running());

    assertThat(run("lag", "billing", "--wide")).isZero();
    assertThat(server.request(GetGroupLagRequest.class).getIncludeMembers()).isTrue();
    assertThat(out.toString())
        .contains("group billing (stable, 1 member)")
        .containsPattern("time lag +span +status +catch-up +retention margin +consumer")
        .containsPattern("orders +0 +40 .* 800ms +catching up +41s +3h +=app +10.0.0.1\\n")
        .containsPattern("orders +1 +– +7 .* no commit +=app +10.0.0.1 +backlog 7\\n")
        .containsPattern("sum +2 .* catching up +41s +3h +1 no commit \\(backlog 7\\)\\n");
  }

  @Test
  void allowedDelayAndUnsubscribedTopic_areShownInTablesButNotInPlainJson() {
    GroupLag.Builder group = stopped().setAllowedDelayMs(5_400_000);
    group.getPartitionsBuilder(0).setUnsubscribed(true);
    respond(group);
    respond(group);
    respond(group.setAllowedDelayMs(Long.MAX_VALUE));

    assertThat(run("lag", "billing", "--format", "json")).isZero();
    assertThat(out.toString()).doesNotContain("allowedDelay", "unsubscribed");
    assertThat(run("lag", "billing")).isZero();
    assertThat(out.toString())
        .contains("allowed delay 1h 30m")
        .containsPattern("orders .* unsubscribed");
    assertThat(run("lag", "billing", "--sum")).isZero();
    assertThat(out.toString()).containsPattern("billing .* unlimited .* 1 unsubscribed");
  }

  @Test
  void wideOption_csvHasExtraColumnsAndEscapesSpreadsheetFormulaInClientId() {
    respond(running());

    assertThat(run("lag", "billing", "--wide", "--format", "csv")).isZero();
    assertThat(out.toString().lines())
        .containsExactly(
            CSV_HEADER
                + ",trend,catch_up_ms,retention_margin_ms,backlog_offsets,client_id,host,member_id",
            "billing,orders,0,40,50,10,10,900,800,behind,catching_up,41200,10800000,,'=app,10.0.0.1,m",
            "billing,orders,1,,7,,,,,no_offset,,,,7,'=app,10.0.0.1,m");
  }

  @Test
  void wideAndSumOptions_csvIncludesCatchUpEstimateAndBacklog() {
    respond(running());

    assertThat(run("lag", "billing", "--sum", "--wide", "--format", "csv")).isZero();
    assertThat(out.toString())
        .contains(",notes,trend,catch_up_ms,retention_margin_ms,partitions_uncommitted,")
        .endsWith(",catching_up,41200,10800000,1,7\n");
  }

  @Test
  void lagCsvWithoutWideOption_omitsTheExtraColumns() {
    respond(stopped());

    assertThat(run("lag", "billing", "--format", "csv")).isZero();
    assertThat(server.request(GetGroupLagRequest.class).getIncludeMembers()).isFalse();
    assertThat(out.toString().lines())
        .containsExactly(CSV_HEADER, "billing,orders,0,40,50,10,10,900,800,behind");
  }

  @Test
  void lagJsonWithoutWideOption_omitsTheExtraFields() {
    respond(stopped());

    assertThat(run("lag", "billing", "--format", "json")).isZero();
    JsonObject group = firstResult();
    assertThat(group.keySet()).containsExactly("group", "exists", "sum", "partitions");
    assertThat(String.join(" ", group.getAsJsonObject("sum").keySet()))
        .isEqualTo(
            "partitionCount offsetLag recordLag maxStalenessMs partitionsWithoutOffset"
                + " partitionsStale partitionsBelowStart partitionsAheadOfEnd partitionsFailed"
                + " partitionsUncounted");
    JsonObject row = group.getAsJsonArray("partitions").get(0).getAsJsonObject();
    assertThat(String.join(" ", row.keySet()))
        .isEqualTo(
            "topic partition status committedOffset bounds offsetLag recordLag stalenessMs spanMs"
                + " futureTimestamp");
    assertThat(row.getAsJsonObject("bounds").get("logStartOffset").getAsLong()).isZero();
  }

  @Test
  void sampleOption_queriesTwiceAndPrintsTrendAndConsumer() {
    respond(stopped());
    respond(running());

    assertThat(run("lag", "billing", "--sample", "1s", "--format", "json")).isZero();
    assertThat(server.requests(GetGroupLagRequest.class)).hasSize(2);
    assertThat(firstResult().toString())
        .contains("\"trend\":\"LAG_TREND_CATCHING_UP\"", "\"host\":\"10.0.0.1\"");
  }

  @Test
  void sampleOption_serverReportsNoLagTrend_printsAnExplanation() {
    GroupLag.Builder group = stopped();
    group.getPartitionsBuilder(0).clearTrend();
    respond(group);
    respond(group);

    assertThat(run("lag", "billing", "--sample", "1s")).isZero();
    assertThat(out.toString()).contains("no trend: ");
  }

  @Test
  void stuckPartition_printsTheCommandThatShowsItsRecord() {
    GroupLag.Builder group = running();
    group
        .getPartitionsBuilder(0)
        .setPartition(3)
        .setHealth(LagHealth.LAG_HEALTH_STUCK)
        .getNextUnreadBuilder()
        .setOffset(41);
    respond(group);

    assertThat(run("lag", "billing", "--source", "my prod")).isZero();
    assertThat(out.toString())
        .containsPattern("orders +3 .* stuck ")
        .containsPattern(
            "whence read orders:3 --offset 41 --max 1 --format jsonl .*--source 'my prod'")
        .contains(" --server ");
  }

  @Test
  void unknownTrend_saysHowLongToSample() {
    GroupLag.Builder group = stopped();
    group.getSumBuilder().setHealth(LagHealth.LAG_HEALTH_MEASURING);
    respond(group);

    assertThat(run("lag", "billing")).isZero();
    assertThat(out.toString()).containsPattern("sum .* measuring").contains("add --sample 2m");
  }

  @Test
  void unknownTrendWithoutMembers_explainsBothSampleTimesInOneNote() {
    GroupLag.Builder group = stopped().setMemberCount(0);
    group.getSumBuilder().setHealth(LagHealth.LAG_HEALTH_MEASURING);
    respond(group);

    assertThat(run("lag", "billing")).isZero();
    assertThat(out.toString()).containsOnlyOnce("measuring:").contains("assign()", "2m", "11m");
  }

  @Test
  void missingReadAcl_namesTheAclAndShowsTimeLagAsLowerBound() {
    GroupLag.Builder group = stopped();
    group
        .addPartitionsBuilder()
        .setTopic("secret")
        .setStatus(LagStatus.LAG_STATUS_BEHIND)
        .setOffsetLag(5)
        .setRecordsError(PartitionError.newBuilder().setMessage("grant Read on topic 'secret'"));
    group.getSumBuilder().setPartitionCount(2).setPartitionsUncounted(1).setPartitionsUnreadable(1);
    respond(group);

    assertThat(run("lag", "billing")).isZero();
    assertThat(out.toString())
        .containsPattern("secret .* 5 +unknown +unknown +unknown +behind")
        .containsPattern("sum .* unknown +at least 900ms +unknown .*1 unreadable")
        .contains("grant Read on topic 'secret'")
        .doesNotContain("scan budget");
  }

  @ParameterizedTest
  @CsvSource({"0, unknown", "900, at least 900ms"})
  void nextUnreadRecordWithoutTimestamp_groupTimeLagIsNotShownAsExact(
      long otherMs, String expected) {
    GroupLag.Builder group = stopped();
    group.getPartitionsBuilder(0).setStalenessMs(otherMs);
    group
        .addPartitionsBuilder()
        .setTopic("orders")
        .setPartition(1)
        .setOffsetLag(60)
        .setRecordLag(60)
        .getNextUnreadBuilder()
        .setOffset(3);
    group.getSumBuilder().setPartitionCount(2).clearMaxStalenessMs();
    respond(group);

    assertThat(run("lag", "billing")).isZero();
    assertThat(out.toString())
        .containsPattern("sum .* " + expected + " +unknown")
        .contains("has no timestamp");
  }

  @Test
  void lagJsonOfGroupWithoutCommits_suggestsWideOptionOnStandardError() {
    respond(GroupLag.newBuilder().setGroup("billing"));

    assertThat(run("lag", "billing", "--format", "json")).isEqualTo(4);
    assertThat(firstResult().get("exists").getAsBoolean()).isFalse();
    assertThat(err.toString()).contains("its lag is unknown; add --wide");
  }

  @Test
  void wideOption_activeGroupWithoutCommits_reportsMembersAndBacklog() {
    respond(running().setExists(false).removePartitions(0));

    assertThat(run("lag", "billing", "--wide", "--format", "json")).isZero();
    assertThat(firstResult().get("memberCount").getAsInt()).isEqualTo(1);
    assertThat(err.toString()).contains("is running but has no committed offsets", "backlog is 7");
  }

  private JsonObject firstResult() {
    JsonObject document = JsonParser.parseString(out.toString()).getAsJsonObject();
    return document.getAsJsonArray("results").get(0).getAsJsonObject();
  }

  private void respond(GroupLag.Builder group) {
    server.answer(GetGroupLagResponse.newBuilder().addResults(group).build());
  }

  private static GroupLag.Builder stopped() {
    return GroupLag.newBuilder()
        .setGroup("billing")
        .setExists(true)
        .addPartitions(
            PartitionLag.newBuilder()
                .setTopic("orders")
                .setStatus(LagStatus.LAG_STATUS_BEHIND)
                .setCommittedOffset(40)
                .setBounds(LogBounds.newBuilder().setEndOffset(50))
                .setOffsetLag(10)
                .setRecordLag(10)
                .setStalenessMs(900)
                .setSpanMs(800)
                .setTrend(LagTrend.LAG_TREND_CATCHING_UP)
                .setTrendWindowMs(10_000)
                .setCatchUpMs(41_200)
                .setRetentionMarginMs(10_800_000))
        .setSum(
            LagSum.newBuilder()
                .setPartitionCount(1)
                .setOffsetLag(10)
                .setRecordLag(10)
                .setMaxStalenessMs(900)
                .setTrend(LagTrend.LAG_TREND_CATCHING_UP)
                .setCatchUpMs(41_200)
                .setRetentionMarginMs(10_800_000));
  }

  private static GroupLag.Builder running() {
    GroupLag.Builder group = stopped().setState(GroupState.GROUP_STATE_STABLE).setMemberCount(1);
    group
        .addPartitionsBuilder()
        .setTopic("orders")
        .setPartition(1)
        .setStatus(LagStatus.LAG_STATUS_NO_OFFSET)
        .setBounds(LogBounds.newBuilder().setEndOffset(7))
        .setBacklogOffsets(7);
    group
        .getPartitionsBuilderList()
        .forEach(row -> row.setMemberId("m").setClientId("=app").setHost("10.0.0.1"));
    group
        .getSumBuilder()
        .setPartitionCount(2)
        .setPartitionsWithoutOffset(1)
        .setPartitionsUncommitted(1)
        .setUncommittedBacklogOffsets(7);
    return group;
  }
}
