package io.whence.cli.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.cli.CommandFixture;
import io.whence.v1.CommitOffsetResponse;
import io.whence.v1.CommitResult;
import io.whence.v1.FetchOffsetResponse;
import io.whence.v1.GetGroupLagResponse;
import io.whence.v1.GroupLag;
import io.whence.v1.LagStatus;
import io.whence.v1.LagSum;
import io.whence.v1.OffsetStatus;
import io.whence.v1.PartitionError;
import io.whence.v1.PartitionLag;
import io.whence.v1.PlanResetRequest;
import io.whence.v1.RecordInfo;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GroupOutputTest extends CommandFixture {
  @AfterEach
  void resetTerminal() {
    System.clearProperty("whence.terminal");
    System.clearProperty("whence.columns");
  }

  @Test
  void groupNameResemblingSpreadsheetFormula_isEscapedInCsvButNotInKafkaCompatibleCsv() {
    server.answer(offsets("=1+1")).answer(offsets("=1+1"));

    assertThat(run("offsets", "=1+1", "--group", "g", "--format", "csv")).isZero();
    assertThat(err.toString()).isEmpty();
    assertThat(run("offsets", "=1+1", "--group", "g", "--csv")).isZero();
    assertThat(out.toString().lines())
        .containsExactly(
            "group,topic,partition,offset,status,metadata",
            "'=1+1,t,0,5,current,",
            "g,t,0,5,current,",
            "=1+1,t,0,5",
            "g,t,0,5");
    assertThat(err.toString()).contains("'=1+1' as a formula");
  }

  @Test
  void groupWithEscapeCharacter_isNeverPrintedRawToTerminal() {
    System.setProperty("whence.terminal", "true");
    server.answer(offsets("a\033b")).answer(offsets("a\033b"));

    assertThat(run("offsets", "a\033b", "--group", "g", "--csv")).isEqualTo(2);
    assertThat(run("offsets", "a\033b", "--group", "g", "--format", "csv")).isZero();
    assertThat(out + "\n" + err).doesNotContain("\033").contains("control character");
  }

  @ParameterizedTest
  @ValueSource(ints = {80, 120})
  void resetPlanWithoutExactRecordCounts_showsUpperBoundAndFitsTerminalWidth(int width) {
    System.setProperty("whence.columns", "" + width);
    server.answer(
        ResetResponses.plan(
                "billing",
                ResetResponses.move(0, 9_000_000_000L, 42)
                    .setTopic("payments.settlement.events.v2")
                    .setRecordsSkipped(0)
                    .setRecord(RecordInfo.newBuilder().setTimestampMs(1))
                    .addWarnings("long warning ".repeat(20)))
            .setTargetTimestampMs(1)
            .build());

    assertThat(
            run(
                "reset billing --by-duration 1h --dry-run --zone UTC+8 --scan-budget 1k"
                    .split(" ")))
        .isZero();
    assertThat(server.request(PlanResetRequest.class).getScan().getMaxBytes()).isEqualTo(1024);
    assertThat(out.toString().lines()).allMatch(line -> line.length() <= width);
    assertThat(out.toString())
        .containsPattern("9000000000 +42 +0\\D+<=8999999958")
        .containsPattern("sum\\s+1 +0\\D+<=8999999958")
        .containsOnlyOnce("--scan-budget");
  }

  @ParameterizedTest
  @CsvSource({
    "lag g, '(?s)70 +unknown.*sum +1 +70 +unknown'",
    "lag g --sum --wide, g +1 +70 +unknown",
    "lag g --format csv, 'g,t,0,,,70,,,,behind'"
  })
  void lagWithoutRecordCount_showsRecordsAsUnknown(String line, String pattern) {
    server.answer(
        GetGroupLagResponse.newBuilder()
            .addResults(
                GroupLag.newBuilder()
                    .setGroup("g")
                    .setExists(true)
                    .setSum(
                        LagSum.newBuilder()
                            .setPartitionCount(1)
                            .setOffsetLag(70)
                            .setPartitionsUncounted(1))
                    .addPartitions(
                        PartitionLag.newBuilder()
                            .setTopic("t")
                            .setOffsetLag(70)
                            .setStatus(LagStatus.LAG_STATUS_BEHIND)))
            .build());

    assertThat(run(line.split(" "))).isZero();
    assertThat(out + "\n" + err).containsPattern(pattern).containsOnlyOnce("--scan-budget");
  }

  @Test
  void commitError_namesCliOptionInsteadOfProtoField() {
    server.answer(
        CommitOffsetResponse.newBuilder()
            .addResults(
                CommitResult.newBuilder()
                    .setTopic("t")
                    .setError(
                        PartitionError.newBuilder()
                            .setMessage("next_offset: 1 is lower; set allow_rewind")))
            .build());

    assertThat(run("commit", "g", "t:0=1")).isEqualTo(1);
    assertThat(out.toString()).contains("t partition 0: 1 is lower; set --allow-rewind");
  }

  private static FetchOffsetResponse offsets(String group) {
    FetchOffsetResponse.Builder response = FetchOffsetResponse.newBuilder();
    for (String name : List.of(group, "g")) {
      response
          .addResultsBuilder()
          .setGroup(name)
          .addOffsetsBuilder()
          .setTopic("t")
          .setStatus(OffsetStatus.OFFSET_STATUS_CURRENT)
          .getCommittedBuilder()
          .setNextOffset(5);
    }
    return response.build();
  }

  @ParameterizedTest
  @CsvSource({"lag g, max 5s", "lag g --sum --wide, 5s", "lag g --sum --format csv, 5000"})
  void lagWithoutRecordCount_stillShowsTimeSpanOfUnreadRecords(String line, String span) {
    server.answer(
        GetGroupLagResponse.newBuilder()
            .addResults(
                GroupLag.newBuilder()
                    .setGroup("g")
                    .setExists(true)
                    .setSum(
                        LagSum.newBuilder()
                            .setPartitionCount(1)
                            .setPartitionsUncounted(1)
                            .setMaxSpanMs(5000))
                    .addPartitions(PartitionLag.newBuilder().setOffsetLag(70).setSpanMs(5000)))
            .build());

    assertThat(run(line.split(" "))).isZero();
    assertThat(out.toString()).contains(span);
  }

  @ParameterizedTest
  @ValueSource(strings = {"--to-time", "--to-datetime"})
  void invalidTime_errorNamesTheOptionAsTheUserTypedIt(String flag) {
    assertThat(run("reset", "g", flag, "2024-03-09T02:00")).isEqualTo(2);
    assertThat(err.toString()).contains(flag + " '2024-03-09T02:00'");
  }
}
