package io.whence.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.whence.v1.AppendRequest;
import io.whence.v1.ListTopicsResponse;
import io.whence.v1.RecordData;
import io.whence.v1.ResolveTimestampRequest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommandLineSyntaxTest extends CommandFixture {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          resolve t:0,1 --time -1 | resolve --topic t --partitions 0-1 --latest
          resolve t --partition 0 --time earliest | resolve --topic t:0 --earliest
          resolve t,u --partitions all --time -3 | resolve --topic t --topic u --max-timestamp
          resolve t:[0,1],u:2 --time -1h | resolve --topic t:0-1 --topic u:2 --ago 1h
          window t:1 --from -1h --to now | window --topic t --partitions 1 --from 1h --to 0s
          watch --topic t:1 --at now | watch t --partitions 1 --at now
          read t:1 --max-messages 3 | read --topic t --partition 1 --max 3
          offset-time t:1 --offset 3 | offset-time -t t -p 1 --offset 3
          describe t:1 | describe --topic t --partitions 1
          create t | create --topic t
          lag --group g --topic t --partition 1 | lag g --topic t:1
          offsets --group g --topic t --delete-offsets -y | offsets g t --delete -y
          commit --group g t:0:5 --dry-run | commit g t:0=5 --dry-run
          reset --reset-offsets --group g --all-topics --to-latest | reset g --to-latest
          reset g t:0 --to-datetime 1h --dry-run --export | reset g --topic t:0 --to-time 1h
          """)
  void equivalentCommandLines_sendTheSameRequest(String firstLine, String secondLine) {
    for (String line : List.of(firstLine, secondLine)) {
      server.fail(Status.NOT_FOUND.asRuntimeException());
      run(line.split(" "));
    }
    List<Object> requests = server.requests(Object.class);
    assertThat(requests).as(err.toString()).hasSize(2).containsOnly(requests.get(0));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          t-* | t-eu[] t-us[]
          t-eu:0 t-* | t-eu[0] t-eu[1] t-us[]
          --topic t-.*:1 | t-eu[1]
          t-eu t-?? | t-eu[] t-us[]
          --all-topics --exclude-internal-topics -p 0 | t[0] t-eu[0] t-us[0]
          --topic-partitions t:0-2,t-.*:1- | t[0, 1] t-eu[1]
          --topic-partitions :2,t-eu:-1 | __consumer_offsets[2] t[2] t-eu[0]
          nope* | ~~
          """)
  void topicPatterns_selectEachMatchingPartitionOnce(String selection, String expected) {
    ListTopicsResponse.Builder topics = ListTopicsResponse.newBuilder();
    Map.of("t", 4, "t-eu", 2, "t-us", 1, "__consumer_offsets", 3)
        .forEach(
            (name, count) -> topics.addTopicsBuilder().setTopic(name).setPartitionCount(count));
    server.answer(topics.build()).answer(Answers.timestamps(Answers.found(0, 1)));

    assertThat(run(("resolve --latest " + selection).split(" ")))
        .isEqualTo(expected.isEmpty() ? 2 : 0);
    assertThat(
            server.requests(ResolveTimestampRequest.class).stream()
                .flatMap(request -> request.getQueriesList().stream())
                .map(query -> query.getTopic() + query.getPartitionsList())
                .collect(Collectors.joining(" ")))
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          reset g --to-time 202403090200 --zone UTC | calendar date
          reset g --by-duration 1M | minutes or months
          reset --group g t --to-latest | only one of
          reset g --all-topics --topic t --to-latest | cannot be combined
          reset g t:[] --to-latest | neither a partition
          offsets g --delete-offsets -y | requires a TOPIC
          trim t --before-offset 1 -y | exactly one partition
          trim t:0 -p 1 --before-offset 1 -y | contradicts
          resolve t( --latest | regular expression
          resolve t --latest --scan-budget 2G | at most 1G
          create t --format spark | does not support --format spark
          """)
  void ambiguousOrInvalidArguments_exit2WithoutSendingARequest(String line, String cause) {
    assertThat(run(line.split(" "))).isEqualTo(2);
    assertThat(err.toString()).contains(cause);
    assertThat(server.requests(Object.class)).isEmpty();
  }

  @Test
  void appendValueStartingWithAtSign_isNotExpandedAsArgumentFile(@TempDir Path directory)
      throws IOException {
    String value = "@" + Files.writeString(directory.resolve("alice"), "contents");
    server.answer(Answers.appended(0, 1));

    assertThat(run("append", "t:0", "--key", "@@k", "--value", value)).isZero();
    RecordData record = server.request(AppendRequest.class).getEntries(0).getRecords(0);
    assertThat(record.getKey().toStringUtf8()).isEqualTo("@@k");
    assertThat(record.getValue().toStringUtf8()).isEqualTo(value);
  }

  @Test
  void readingInputLines_preservesRawBytesAndRejectsAnOversizedLine() throws IOException {
    InputLines lines =
        new InputLines(
            new ByteArrayInputStream(
                ("ü\r\n\nb\r" + "x".repeat(2 << 20)).getBytes(StandardCharsets.ISO_8859_1)),
            1);
    for (String expected : List.of("ü", "", "b")) {
      assertThat(lines.next().orElseThrow().toString(StandardCharsets.ISO_8859_1))
          .isEqualTo(expected);
    }
    assertThatThrownBy(lines::next).hasMessageContainingAll("line 4", "1 MiB");
  }

  @Test
  void completionScript_completesAnOptionInBash(@TempDir Path directory) throws Exception {
    assertThat(Whence.run(new String[] {"completion"}, new PrintWriter(out), new PrintWriter(err)))
        .isZero();
    Path script =
        Files.writeString(
            directory.resolve("complete.sh"),
            out
                + "COMP_LINE='whence reset --to-ea'; COMP_WORDS=($COMP_LINE); COMP_CWORD=2\n"
                + "_complete_whence; echo $COMPREPLY");
    Process bash = new ProcessBuilder("bash", script.toString()).start();
    assertThat(bash.getInputStream()).hasContent("--to-earliest");
  }
}
