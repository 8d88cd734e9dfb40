package io.whence.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.rpc.Code;
import io.whence.resolve.WrittenLog;
import io.whence.v1.CommitOffsetResponse;
import io.whence.v1.CommitResult;
import io.whence.v1.PartitionError;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerMessagesTest extends CommandFixture {
  private void reject(String field, String problem) {
    server.fail(
        FakeServer.failure(
            Code.INVALID_ARGUMENT,
            "INVALID_ARGUMENT",
            field + ": " + problem,
            Map.of("field", field)));
  }

  @ParameterizedTest
  @CsvSource({
    "resolve --topic t --at-or-after 2h, queries[0].position.at_or_after.ago, --at-or-after",
    "resolve --topic t --ago 2h, queries[0].position.at_or_after.ago, --ago",
    "window --topic t --from 1 --to 2, queries[0].to.epoch_ms, --to",
    "watch t --at 2024-03-09 --zone UTC, queries[0].time.local_time.zone, --zone",
    "reset g --by-duration 2h, target.at_or_after.ago, --by-duration",
    "reset g --to-group h, target.group, --to-group",
    "reset g --to-group h, group, GROUP",
    "reset g --source a --from-source b, target.source_group.source, --from-source",
    "lag g --topic t:1, queries[0].topics[0].partitions[0], --topic",
    "commit g t:0=1 --expect 1, entries[0].expected_offset, --expect",
    "create --topic t, partition_count, --partitions",
    "topics, source, --source"
  })
  void fieldPathInServerError_isReplacedByTheCliArgument(
      String line, String field, String argument) {
    reject(field, "invalid");

    assertThat(run(line.split(" "))).isEqualTo(2);
    assertThat(err.toString())
        .contains("whence: " + argument + ": invalid", "argument: " + argument + "\n");
  }

  @Test
  void partitionError_rewritesFieldNamesAndDurationsInCliSyntaxButKeepsUserValues() {
    String data = "dry_run topic_id 'set allow_rewind' /data/request_id $1 plan_id";
    PartitionError.Builder error =
        PartitionError.newBuilder()
            .setMessage(data + ": wait PT1M30S or set allow_rewind.")
            .putMetadata("topic", "topic_id");
    server.answer(
        CommitOffsetResponse.newBuilder()
            .addResults(CommitResult.newBuilder().setError(error))
            .build());

    assertThat(run("commit", "dry_run", "t:0=1")).isEqualTo(1);
    assertThat(out.toString()).contains(data + ": wait 1m30s or set --allow-rewind.");
  }

  @ParameterizedTest
  @CsvSource({
    "resolve t --at-or-after 0, use --earliest",
    "resolve t --at-or-before -3, use --max-timestamp",
    "window t --from -2 --to now, use --from earliest",
    "histogram t --from 1h --to -1, use --to latest",
    "reset g --topic t --to-time 0, use --to-earliest",
    "reset g --topic t --shift-by 0, use --to-current",
    "resolve t --time earliest-local, query a Kafka source (",
    "create u, 'writing needs a server, selected with --server'",
    "describe missing, Pass it the same --dir."
  })
  void suggestedFixInServerError_refersToOptionsOfTheRunningCommand(
      String line, String advice, @TempDir Path logs) throws IOException {
    new WrittenLog(Files.createDirectories(logs.resolve("t-0"))).write("0:1000");

    String[] args = (line + " --dir " + logs).split(" ", -1);
    assertThat(Whence.run(args, new PrintWriter(out), new PrintWriter(err))).isIn(1, 2);

    assertThat(out + "" + err).contains(advice);
  }

  @Test
  void fieldWithoutCliOption_keepsItsNameInTheError() {
    reject("page_token", "invalid");

    assertThat(run("groups")).isEqualTo(2);
    assertThat(err.toString()).contains("whence: page_token: invalid", "field: page_token");
  }

  @Test
  void errorInJsonFormat_keepsTheServerMessageUnchanged() {
    reject("queries[0].topic", "set allow_unusual_time");

    assertThat(run("resolve", "--topic", "t", "--latest", "--format", "json")).isEqualTo(2);
    assertThat(out.toString())
        .contains("queries[0].topic: set allow_unusual_time", "\"field\": \"queries[0].topic\"");
  }

  @ParameterizedTest
  @CsvSource({
    "window t --from 1 --to 2, not indexed; use --exact",
    "window t --from 1 --to 2 --exact, not indexed; raise --scan-budget",
    "reset g --to-max-timestamp, not indexed; raise --scan-budget"
  })
  void scanBudgetError_suggestsExactFlagOnlyIfCommandSupportsItAndItIsNotSet(
      String line, String remedy) {
    server.fail(
        FakeServer.failure(
            Code.INVALID_ARGUMENT,
            "NOT_FOLLOWED",
            "not indexed. Any advice for a window",
            Map.of("unscanned_offsets", "9")));

    assertThat(run(line.split(" "))).isEqualTo(2);
    assertThat(err.toString()).contains(remedy).doesNotContain("for a window");
  }
}
