package io.whence.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.whence.v1.BoundedResult;
import io.whence.v1.LogBounds;
import io.whence.v1.OffsetRange;
import io.whence.v1.Outcome;
import io.whence.v1.PartitionError;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.ResolveWindowRequest;
import io.whence.v1.ResolveWindowResponse;
import io.whence.v1.ScanOptions;
import io.whence.v1.TimestampAnswer;
import io.whence.v1.WindowAnswer;
import io.whence.v1.WindowQueryResult;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LookupOutputTest extends CommandFixture {
  private static final LogBounds BOUNDS =
      LogBounds.newBuilder().setLogStartOffset(3).setEndOffset(99).build();

  @AfterEach
  void resetTerminal() {
    System.clearProperty("whence.progress");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          kafka | orders:0:17/
          spark | {"startingOffsets":{"orders":{"0":17,"1":99,"2":3}}}/
          """)
  void partitionWithoutMatch_kafkaFormatOmitsItAndSparkFormatPrintsLogStartOrEndOffset(
      String format, String expected) {
    server.answer(
        Answers.timestamps(
            Answers.found(0, 17),
            TimestampAnswer.newBuilder()
                .setPartition(1)
                .setOutcome(Outcome.OUTCOME_AFTER_END)
                .setBounds(BOUNDS),
            TimestampAnswer.newBuilder()
                .setPartition(2)
                .setOutcome(Outcome.OUTCOME_BEFORE_START)
                .setBounds(BOUNDS)));

    assertThat(run("resolve", "orders", "--ago", "1h", "--format", format)).isZero();
    assertThat(out).hasToString(expected.replace('/', '\n'));
    assertThat(err.toString()).contains("no matching record in orders partitions 1-2");
    assertThat(server.request(ResolveTimestampRequest.class).getScan().getAllowBounded()).isFalse();
  }

  @Test
  void windowCommandInSparkFormat_includesPartitionsWithoutMatchingRecords() {
    respond(
        Answers.window(0, 10, 20, 10, 2),
        WindowAnswer.newBuilder()
            .setPartition(1)
            .setOutcome(Outcome.OUTCOME_NONE_IN_WINDOW)
            .setBounds(BOUNDS)
            .build());

    assertThat(window("--format spark")).isZero();
    assertThat(out.toString().replace('"', '\''))
        .isEqualTo(
            "{'startingOffsets':{'t':{'0':10,'1':99}},'endingOffsets':{'t':{'0':20,'1':99}}}\n");
    assertThat(err.toString()).contains("filter them by timestamp");
  }

  @ParameterizedTest
  @ValueSource(strings = {"no leader", "t-%d has no leader", "no leader since epoch %d"})
  void sameErrorInManyPartitions_isPrintedOnceAndSuppressesSparkOutput(String message) {
    respond(
        IntStream.range(0, 64)
            .mapToObj(
                p ->
                    p == 5
                        ? Answers.window(p, 1, 2, 1, 0)
                        : WindowAnswer.newBuilder()
                            .setPartition(p)
                            .setOutcome(Outcome.OUTCOME_FAILED)
                            .setError(PartitionError.newBuilder().setMessage(message.formatted(p)))
                            .build())
            .toArray(WindowAnswer[]::new));

    assertThat(window("--format spark")).isEqualTo(1);
    assertThat(out.toString()).isEmpty();
    assertThat(err.toString()).containsOnlyOnce("no leader").contains("t partitions 0-4,6-63:");
  }

  @Test
  void scanBudgetExceededInSeveralPartitions_printsOneErrorSuggestingTheExactFlag() {
    respond(
        IntStream.range(0, 2)
            .mapToObj(
                p ->
                    WindowAnswer.newBuilder()
                        .setPartition(p)
                        .setError(
                            PartitionError.newBuilder()
                                .setMessage(
                                    "partition " + p + " needs a scan; set scan.allow_bounded"))
                        .build())
            .toArray(WindowAnswer[]::new));

    assertThat(window("--format kafka --timeout 30000")).isEqualTo(1);
    assertThat(err.toString())
        .containsOnlyOnce("needs a scan")
        .contains("t partitions 0-1: the partition needs a scan; set --exact or --allow-bounded");
  }

  @Test
  void tableFormat_acceptsPartialScanResultsAndShowsCountsAsUnknown() {
    respond(bounded(0, 80), bounded(1, 80), Answers.window(2, 1, 2, 1, 0));

    assertThat(window("--scan-budget 1.5MiB")).isZero();
    assertThat(server.request(ResolveWindowRequest.class).getScan())
        .isEqualTo(ScanOptions.newBuilder().setAllowBounded(true).setMaxBytes(1_572_864).build());
    assertThat(out.toString())
        .containsOnlyOnce("--exact")
        .contains("unsearched [20, 100)", "160 offsets")
        .containsPattern("20 +unknown +unknown")
        .containsPattern("sum .* unknown +unknown");
  }

  @Test
  void partialScanResultInCsv_leavesCountsEmptyAndWarnsOnStderr() {
    respond(bounded(0, 80));

    assertThat(window("--format csv --allow-bounded")).isZero();
    assertThat(server.request(ResolveWindowRequest.class).getScan().getAllowBounded()).isTrue();
    assertThat(out.toString()).hasLineCount(2).contains("\nt,0,10,20,,,found,").endsWith(",true\n");
    assertThat(err.toString()).contains("bounded result");
  }

  @Test
  void windowCommandWithExactFlag_incompleteScan_isResumedWithTheSameTimeRange() {
    System.setProperty("whence.progress", "true");
    respond(Answers.window(0, 1, 2, 1, 0), bounded(1, 80));
    respond(bounded(1, 40));
    respond(Answers.window(1, 10, 95, 85, 74));

    assertThat(window("--exact --format csv")).isZero();
    ResolveWindowRequest last = server.requests(ResolveWindowRequest.class).get(2);
    assertThat(last.getScan().getResumeTokensList()).containsExactly(ByteString.copyFromUtf8("40"));
    assertThat(last.getQueries(0).getPartitionsList()).containsExactly(1);
    assertThat(last.getQueries(0).getFrom().getEpochMs()).isEqualTo(1_000);
    assertThat(last.getQueries(0).getTo().getEpochMs()).isEqualTo(2_000);
    assertThat(out.toString()).hasLineCount(3).contains("t,0,1,2,1,0,", "t,1,10,95,85,74,");
    assertThat(err.toString())
        .contains("[##########----------] 40 offsets left")
        .doesNotContain("bounded");
  }

  @Test
  void resolveCommandWithExactFlag_incompleteScan_isResumedWithTheSameTimestamp() {
    server.answer(Answers.timestamps(Answers.found(0, 19).setBounded(bounded(0, 80).getBounded())));
    server.answer(Answers.timestamps(Answers.found(0, 94)));

    assertThat(run("resolve", "orders", "--at-or-before", "1h", "--exact", "--format", "csv"))
        .isZero();
    assertThat(
            server
                .requests(ResolveTimestampRequest.class)
                .get(1)
                .getQueries(0)
                .getPosition()
                .getAtOrBefore()
                .getEpochMs())
        .isEqualTo(1_709_964_000_000L);
    assertThat(out.toString()).endsWith("\norders,0,94,found,,,,,false\n");
    assertThat(err.toString()).isEmpty();
  }

  @Test
  void resumedScanMakesNoProgress_exits5AndPrintsNoResult() {
    IntStream.range(0, 6).forEach(step -> respond(bounded(0, 80)));

    assertThat(window("--exact")).isEqualTo(5);
    assertThat(out.toString()).isEmpty();
    assertThat(err.toString()).contains("not progressing");
  }

  @Test
  void windowCommandWithExactFlag_scanBudgetExceeded_retriesWithMaximumBudget() {
    WindowAnswer.Builder failed =
        WindowAnswer.newBuilder()
            .setError(PartitionError.newBuilder().putMetadata("unscanned_offsets", "9"));
    WindowAnswer alwaysOverBudget = failed.clone().setPartition(1).build();
    respond(failed.build(), alwaysOverBudget);
    respond(bounded(0, 80), alwaysOverBudget);
    respond(alwaysOverBudget);
    respond(Answers.window(0, 10, 95, 85, 74));

    assertThat(window("--exact --format kafka --scan-budget 1K")).isEqualTo(1);
    assertThat(out).hasToString("t:0:10\n");
    assertThat(server.requests(ResolveWindowRequest.class))
        .extracting(request -> request.getScan().getMaxBytes())
        .containsExactly(1024L, 1L << 30, 1L << 30, 1L << 30);
  }

  @ParameterizedTest
  @ValueSource(strings = {"csv", "kafka", "spark"})
  void retentionMayHaveDeletedMatchingRecords_warnsOnStderr(String format) {
    respond(Answers.window(2, 1, 2, 1, 0).toBuilder().setStartCut(true).build());
    server.answer(Answers.timestamps(Answers.found(0, 19).setStartCut(true)));

    assertThat(window("--format " + format)).isZero();
    assertThat(run("resolve", "orders", "--ago", "1h", "--format", format)).isZero();
    assertThat(err.toString())
        .containsSubsequence("retention", "t partition 2", "retention", "orders partition 0");
    assertThat(out.toString()).doesNotContain("retention");
  }

  @Test
  void windowCommandWithBlankPartitionsOption_selectsAllPartitions() {
    respond(Answers.window(0, 1, 2, 1, 0));

    assertThat(window("--partitions=")).isZero();
    assertThat(server.request(ResolveWindowRequest.class).getQueries(0).getPartitionsList())
        .isEmpty();
  }

  private int window(String options) {
    return run(("window t --from 2h --to 1h " + options).split(" "));
  }

  private void respond(WindowAnswer... answers) {
    server.answer(
        ResolveWindowResponse.newBuilder()
            .addResults(
                WindowQueryResult.newBuilder()
                    .setTopic("t")
                    .setFromMs(1_000)
                    .setToMs(2_000)
                    .addAllAnswers(List.of(answers)))
            .build());
  }

  private static WindowAnswer bounded(int partition, long remaining) {
    return Answers.window(partition, 10, 20, 0, 0).toBuilder()
        .setBounded(
            BoundedResult.newBuilder()
                .setCountsUnknown(true)
                .setRemainingOffsets(remaining)
                .setResumeToken(ByteString.copyFromUtf8("" + remaining))
                .setUnsearched(
                    OffsetRange.newBuilder().setStartOffset(100 - remaining).setEndOffset(100)))
        .build();
  }
}
