package io.whence.cli.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.rpc.Code;
import io.whence.cli.CommandFixture;
import io.whence.cli.FakeServer;
import io.whence.v1.ApplyResetRequest;
import io.whence.v1.ApplyResetResponse;
import io.whence.v1.PartitionOffset;
import io.whence.v1.PlanOutcome;
import io.whence.v1.PlanResetRequest;
import io.whence.v1.PlanResetResponse;
import io.whence.v1.PlannedReset;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ResetFromFileTest extends CommandFixture {
  @TempDir private Path directory;

  @Test
  void fileWithoutGroupColumn_plansResetForGroupGivenAsArgument() throws IOException {
    server.answer(plan("billing", PlanOutcome.PLAN_OUTCOME_MOVE));

    assertThat(
            run(
                "reset",
                "billing",
                "--dry-run",
                "--from-file",
                file("orders,0,42\n\n orders , 1 , 7\n")))
        .isZero();
    PlanResetRequest request = server.request(PlanResetRequest.class);
    assertThat(request.getGroup()).isEqualTo("billing");
    assertThat(request.getTopicsCount()).isZero();
    assertThat(request.getTarget().getOffsets().getOffsetsList())
        .containsExactly(offset(0, 42), offset(1, 7));
    assertThat(out.toString()).contains("plan for group billing: the offsets of ");
  }

  @Test
  void noGroupInFileOrArguments_exits2() throws IOException {
    assertThat(run("reset", "--from-file", file("orders,0,42\n"))).isEqualTo(2);
    assertThat(err.toString()).contains("has no group column");
    assertThat(server.requests(Object.class)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "v1\n{\"batchWatermarkMs\":0,\"batchTimestampMs\":1,\"conf\":{}}\n{\"orders\":{\"0\":6,\"1\":7}}",
        "{\"offsets\":[{\"partition\":{\"kafka_partition\":0,\"kafka_topic\":\"orders\"},\"offset\":{\"kafka_offset\":6}}]}",
        "{\"startingOffsets\":{\"orders\":{\"0\":60,\"1\":60,\"2\":40}}}\n",
        "[\n  {\n    \"topic\": \"orders\",\n    \"partition\": 0,\n    \"offset\": 6\n  }\n]"
      })
  void jsonFile_isRejectedAsNotCsv(String text) throws IOException {
    assertThat(run("reset", "billing", "--from-file", file(text))).isEqualTo(2);
    assertThat(err.toString()).contains("is not CSV", "topic,partition,offset");
    assertThat(server.requests(Object.class)).isEmpty();
  }

  @Test
  void fileWithSeveralGroups_showsAllPlansBeforeApplyingAny() throws IOException {
    server.answer(plan("a", PlanOutcome.PLAN_OUTCOME_MOVE));
    server.answer(plan("b", PlanOutcome.PLAN_OUTCOME_MOVE));
    server.answer(ApplyResetResponse.newBuilder().setGroup("a").build());
    server.answer(ApplyResetResponse.newBuilder().setGroup("b").build());

    assertThat(
            run(
                "reset",
                "--apply",
                "--from-file",
                file("a,orders,0,1\nb,orders,0,2\na,orders,1,3")))
        .isZero();
    assertThat(server.requests(PlanResetRequest.class))
        .extracting(PlanResetRequest::getGroup)
        .containsExactly("a", "b");
    assertThat(server.requests(PlanResetRequest.class).get(0).getTarget().getOffsets())
        .extracting(offsets -> offsets.getOffsetsList())
        .asList()
        .containsExactly(offset(0, 1), offset(1, 3));
    assertThat(server.requests(ApplyResetRequest.class))
        .extracting(ApplyResetRequest::getPlanId)
        .containsExactly("plan-a", "plan-b");
    assertThat(out.toString().indexOf("plan for group b"))
        .isPositive()
        .isLessThan(out.toString().indexOf("of group a"));
  }

  @Test
  void fileWithSeveralGroupsAndGroupArgument_plansOnlyThatGroup() throws IOException {
    server.answer(plan("b", PlanOutcome.PLAN_OUTCOME_MOVE));
    String file = file("a,orders,0,1\nb,orders,0,2\n");

    assertThat(run("reset", "b", "--from-file", file, "--dry-run")).isZero();
    assertThat(run("reset", "c", "--from-file", file)).isEqualTo(2);
    assertThat(server.requests(PlanResetRequest.class))
        .extracting(PlanResetRequest::getGroup)
        .containsExactly("b");
    assertThat(err.toString()).contains("has no offsets for group 'c'");
  }

  @Test
  void oneGroupHasFallbackOffsetThatWasNotAccepted_noGroupIsReset() throws IOException {
    server.answer(plan("a", PlanOutcome.PLAN_OUTCOME_MOVE));
    server.answer(plan("b", PlanOutcome.PLAN_OUTCOME_FALLBACK));

    assertThat(run("reset", "--apply", "--from-file", file("a,orders,0,1\nb,orders,0,2\n")))
        .isEqualTo(2);
    assertThat(server.requests(ApplyResetRequest.class)).isEmpty();
  }

  @Test
  void resetOfSecondGroupFails_reportsWhichGroupWasReset() throws IOException {
    server.answer(plan("a", PlanOutcome.PLAN_OUTCOME_MOVE));
    server.answer(plan("b", PlanOutcome.PLAN_OUTCOME_MOVE));
    server.answer(ApplyResetResponse.newBuilder().setGroup("a").build());
    server.fail(FakeServer.failure(Code.FAILED_PRECONDITION, "PLAN_OUTDATED", "moved", Map.of()));

    assertThat(run("reset", "--apply", "--from-file", file("a,orders,0,1\nb,orders,0,2\n")))
        .isEqualTo(2);
    assertThat(err.toString())
        .contains(
            "whence: reset (1 of 2 groups): 'a'",
            "not reset (1 of 2 groups): 'b'",
            "PLAN_OUTDATED");
  }

  @Test
  void exportOfSeveralGroups_matchesTheInputFileFormat() throws IOException {
    String lines = "\"a, b\",orders,0,42\nc,orders,0,42\n";
    server.answer(plan("a, b", PlanOutcome.PLAN_OUTCOME_MOVE));
    server.answer(plan("c", PlanOutcome.PLAN_OUTCOME_MOVE));

    assertThat(run("reset", "--export", "--from-file", file(lines))).isZero();
    assertThat(out).hasToString(lines);
  }

  @Test
  void jsonOutputForSeveralGroups_isASingleDocument() throws IOException {
    server.answer(plan("a", PlanOutcome.PLAN_OUTCOME_MOVE));
    server.answer(plan("b", PlanOutcome.PLAN_OUTCOME_MOVE));

    assertThat(
            run("reset", "--format", "json", "--from-file", file("a,orders,0,1\nb,orders,0,2\n")))
        .isZero();
    assertThat(out.toString()).startsWith("{\"results\": [").endsWith("]}\n");
    assertThat(out.toString()).contains("\"planId\": \"plan-a\"", "\"planId\": \"plan-b\"");
  }

  @Test
  void malformedLine_exits2AndNamesFileLineAndColumn() throws IOException {
    String file = file("orders,0,42\norders,one,42\n");

    assertThat(run("reset", "g", "--from-file", file)).isEqualTo(2);
    assertThat(err.toString())
        .contains(file + ", line 2, column 2: 'one' is not a valid partition");
    assertThat(server.requests(Object.class)).isEmpty();
  }

  @Test
  void binaryFileOrDirectory_exits2() throws IOException {
    Path file = directory.resolve("binary.csv");
    Files.write(file, new byte[] {(byte) 0xC3, (byte) 0x28});

    assertThat(run("reset", "g", "--from-file", file.toString())).isEqualTo(2);
    assertThat(run("reset", "g", "--from-file", directory.toString())).isEqualTo(2);
    assertThat(err.toString()).contains("is not UTF-8 text", "cannot be read");
  }

  @Test
  void concatenatedCsvFilesOnStdin_resetsGivenGroupAndWarnsAboutSkippedRows() {
    System.setIn(
        new ByteArrayInputStream(
            "\uFEFFg,orders,0,6\r\n\uFEFFg,orders,1,7\r\nh,orders,0,1"
                .getBytes(StandardCharsets.UTF_8)));
    server
        .answer(plan("g", PlanOutcome.PLAN_OUTCOME_MOVE))
        .answer(ApplyResetResponse.getDefaultInstance());

    assertThat(run("reset", "g", "--from-file", "-", "--execute", "--export")).isZero();
    assertThat(server.request(PlanResetRequest.class).getTarget().getOffsets().getOffsetsList())
        .containsExactly(offset(0, 6), offset(1, 7));
    assertThat(server.requests(ApplyResetRequest.class)).hasSize(1);
    assertThat(out).hasToString("orders,0,42\n");
    assertThat(err.toString()).contains("skipped 1 row of other groups");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          --dry-run | 0 | 2 | 0  fallback
          --apply | 2 | 0 | nothing was changed
          --export | 2 | 0 | nothing was changed
          --apply --accept-fallback orders:0 | 0 | 2 | substituted the log end
          --apply --leave-out-fallbacks | 0 | 1 | skipped group 'g', orders partition 0
          """)
  void kafkaCsvExportWithEmptyPartitionWarning_treatsOffsetOfEmptyPartitionAsFallback(
      String options, int exitCode, int planned, String message) throws IOException {
    System.setIn(
        new ByteArrayInputStream(
            ("\nWarn: Partition 0 from topic orders is empty. Falling back to latest known offset."
                    + "\norders,0,42\norders,1,7\n")
                .getBytes(StandardCharsets.UTF_8)));
    server
        .answer(plan("g", PlanOutcome.PLAN_OUTCOME_MOVE))
        .answer(ApplyResetResponse.getDefaultInstance());

    assertThat(run(("reset g --from-file - " + options).split(" "))).isEqualTo(exitCode);
    assertThat(server.requests(PlanResetRequest.class))
        .flatMap(request -> request.getTarget().getOffsets().getOffsetsList())
        .hasSize(planned);
    assertThat(out + "\n" + err).contains(message);
  }

  @Test
  void resetFromSavedCsvPlan_fallbackOffsetsNotAccepted_exits2() throws IOException {
    var skipped = ResetResponses.reset(2, PlanOutcome.PLAN_OUTCOME_SKIP).setReason("a, \"b\"");
    server.answer(
        ResetResponses.plan("=a", ResetResponses.move(0, 9, 1), ResetResponses.fallback(1), skipped)
            .build());
    server.answer(ResetResponses.plan("b", ResetResponses.move(1, 9, 2)).build());
    assertThat(run("reset --group =a --group b --to-latest --dry-run --format csv".split(" ")))
        .isZero();
    String saved = file(out.toString());

    assertThat(run("reset", "--from-file", saved, "--apply")).isEqualTo(2);
    assertThat(err.toString()).contains("the saved plan proposed this offset as a fallback");

    server
        .answer(plan("=a", PlanOutcome.PLAN_OUTCOME_MOVE))
        .answer(plan("b", PlanOutcome.PLAN_OUTCOME_MOVE));
    assertThat(run("reset", "--from-file", saved, "--export", "--leave-out-fallbacks")).isZero();
    assertThat(server.requests(PlanResetRequest.class).subList(2, 4))
        .extracting(
            PlanResetRequest::getGroup,
            request -> request.getTarget().getOffsets().getOffsetsList())
        .containsExactly(tuple("=a", List.of(offset(0, 1))), tuple("b", List.of(offset(1, 2))));
  }

  @Test
  void savedPlanWithAFailedRow_isRejected() throws IOException {
    String saved =
        file("topic,partition,offset_after,outcome\norders,0,5,move\norders,1,,failed\n");

    assertThat(run("reset", "g", "--from-file", saved, "--apply")).isEqualTo(2);

    assertThat(err.toString()).contains("line 3", "remove the row or plan again");
  }

  @ParameterizedTest
  @CsvSource({
    "target.shift_by, use target.current, use --to-current",
    "target.source_group.source, use target.group, use --to-group",
    "target.source_group.topic_names, no such topic, --mirror-topic: no such topic"
  })
  void serverErrorMentionsRequestField_messageShowsMatchingCliOption(
      String field, String advice, String shown) {
    server.fail(
        FakeServer.failure(
            Code.INVALID_ARGUMENT,
            "INVALID_ARGUMENT",
            field + ": " + advice,
            Map.of("field", field)));

    assertThat(run("reset", "g", "--from-source", "s", "--mirror-topic", "a=b")).isEqualTo(2);

    assertThat(err.toString()).contains(shown);
  }

  private String file(String lines) throws IOException {
    Path file = directory.resolve("offsets.csv");
    Files.writeString(file, lines, StandardCharsets.UTF_8);
    return file.toString();
  }

  private static PartitionOffset offset(int partition, long offset) {
    return PartitionOffset.newBuilder()
        .setTopic("orders")
        .setPartition(partition)
        .setOffset(offset)
        .build();
  }

  private static PlanResetResponse plan(String group, PlanOutcome outcome) {
    return PlanResetResponse.newBuilder()
        .setGroup(group)
        .setPlanId("plan-" + group)
        .addPartitions(
            PlannedReset.newBuilder().setTopic("orders").setOutcome(outcome).setPlannedOffset(42))
        .build();
  }
}
