package io.whence.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.google.rpc.Code;
import io.whence.v1.DescribeTopicResponse;
import io.whence.v1.GetHistogramRequest;
import io.whence.v1.GetHistogramResponse;
import io.whence.v1.ListTopicsRequest;
import io.whence.v1.ListTopicsResponse;
import io.whence.v1.ReadRequest;
import io.whence.v1.ReadResponse;
import io.whence.v1.ResolveTimestampResponse;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests how the CLI marks estimates, silence, samples and shortened records. */
class HealthOutputTest extends CommandFixture {
  private static final String HISTOGRAM =
      "histogram t --from 1970-01-01T00:00:01Z --for 4s --bucket 1s";
  private static final String BUCKETS =
      "topic: 't' from_ms: 1000 to_ms: 5000 bucket_ms: 1000 server_time_ms: 3500 ";
  private static final String TOPICS =
      """
      topics { source: 's' topic: 'inventory' activity { as_of_ms: 3300000 max_timestamp_ms: 60000
        silence { usual_offset_count: 1440 usual_span_ms: 3600000 } } }
      topics { source: 's' topic: 'dlq' activity { as_of_ms: 9960000 max_timestamp_ms: 0 } }
      topics { source: 's' topic: 'new' activity { empty: true } }
      topics { source: 's' topic: 'early' activity { max_timestamp_ms: 7200000 } }
      """;

  private void answer(Class<? extends Message> type, String text) throws TextFormat.ParseException {
    server.answer(TextFormat.parse(text, type));
  }

  private int runLine(String line) {
    return run(line.split(" ", -1));
  }

  @Test
  void estimate_marksEachKindOfBucketAndExplainsWarnings() throws TextFormat.ParseException {
    answer(GetHistogramResponse.class, BUCKETS + "estimate {}");
    answer(
        GetHistogramResponse.class,
        BUCKETS
            + """
            totals: [1, 60, 30, 0] incomplete_buckets: 2
            estimate { partial_buckets: 1
              warnings: [ESTIMATE_WARNING_COMPACTED, ESTIMATE_WARNING_TIERED_STORAGE] }
            partitions { counts: [1, 60, 30, 0] unindexed_buckets: 2 estimate {} }
            """);

    assertThat(runLine(HISTOGRAM + " --estimate")).isEqualTo(1);

    assertThat(out.toString())
        .contains("≥~1 │▒\n", " ~60 │▒▒", " 30 │██", "    │ future", "≥~91")
        .contains("is compacted", "--estimate-tiered", "where they were appended");
    assertThat(server.requests(GetHistogramRequest.class))
        .allMatch(GetHistogramRequest::getEstimate)
        .extracting(GetHistogramRequest::getLocalOnly)
        .containsExactly(true, false);
  }

  @Test
  void estimateCsv_doesNotCallATieredBucketEstimated() throws TextFormat.ParseException {
    answer(GetHistogramResponse.class, BUCKETS + "estimate {}");
    answer(
        GetHistogramResponse.class,
        BUCKETS
            + "totals: [0, 5] estimate {} partitions { counts: [0, 5] unindexed_buckets: 2"
            + " estimate { partial_buckets: 1 } }");

    runLine(HISTOGRAM + " --estimate --format csv");

    assertThat(out.toString()).contains(",0,false,false\n", ",5,false,true\n");
  }

  @Test
  void estimateOnAnOldServer_failsWithoutARequestThatStartsAnIndex()
      throws TextFormat.ParseException {
    answer(GetHistogramResponse.class, BUCKETS + "totals: [0, 0, 0, 0]");

    assertThat(runLine(HISTOGRAM + " --estimate")).isEqualTo(2);

    assertThat(err.toString()).contains("does not support --estimate");
    assertThat(server.requests(GetHistogramRequest.class))
        .allMatch(GetHistogramRequest::getLocalOnly);
  }

  @Test
  void unindexedTopic_pointsToTheEstimateInsteadOfChartingZeros() throws TextFormat.ParseException {
    answer(
        GetHistogramResponse.class,
        BUCKETS + "totals: [0, 0, 0, 0] incomplete_buckets: 4 partitions { unindexed_buckets: 4 }");

    assertThat(runLine(HISTOGRAM)).isEqualTo(1);

    assertThat(out.toString())
        .contains("no counts yet", "Add --estimate", "whence index drop")
        .doesNotContain("≥0");
  }

  @Test
  void topicTable_showsLastRecordsAndOnlyUnusualSilence() throws TextFormat.ParseException {
    answer(ListTopicsResponse.class, TOPICS);

    assertThat(run("topics")).isZero();

    assertThat(out.toString())
        .containsPattern("dlq .* 2h 46m ago\n.*new .* empty\n.*early .* in 2h\n")
        .contains("inventory has been silent for 54m, after about 24 records a minute.")
        .containsOnlyOnce("silent");
  }

  @Test
  void topicsWithoutActivity_areCountedInANote() throws TextFormat.ParseException {
    answer(ListTopicsResponse.class, "topics { topic: 'a' } topics { topic: 'b' activity {} }");

    assertThat(run("topics")).isZero();

    assertThat(out.toString()).contains("Could not check 1 topic for a last record");
  }

  @Test
  void topicCsv_hasActivityOnlyOnRequest() throws TextFormat.ParseException {
    answer(ListTopicsResponse.class, TOPICS);
    answer(ListTopicsResponse.class, TOPICS);

    runLine("topics --format csv");
    assertThat(out.toString()).startsWith("source,topic,partitions,topic_id\ns,inventory,0,\n");
    runLine("topics --format csv --activity");
    assertThat(out.toString())
        .contains("last_record_ms,silent\ns,inventory,0,,60000,true\ns,dlq,0,,0,false\n");
    assertThat(server.requests(ListTopicsRequest.class))
        .extracting(ListTopicsRequest::getIncludeActivity)
        .containsExactly(false, true);
  }

  @Test
  void failedTimestampSample_keepsTheDescriptionAndTheFailure() throws TextFormat.ParseException {
    answer(
        DescribeTopicResponse.class,
        "partitions { high_watermark: 5 timestamp_report { error { reason: ERROR_REASON_NOT_FOLLOWED } } }");
    answer(ResolveTimestampResponse.class, "results { answers { offset: 3 } }");
    server.fail(FakeServer.failure(Code.UNAVAILABLE, "LEADER_UNAVAILABLE", "no leader", Map.of()));

    assertThat(runLine("describe t --timestamps")).isEqualTo(1);

    assertThat(out.toString()).contains("NOT_FOLLOWED").doesNotContain("sample");
    assertThat(err.toString()).contains("cannot sample the timestamps: no leader");
    assertThat(server.request(ReadRequest.class).getOffset())
        .as("the local log start")
        .isEqualTo(3);
  }

  @Test
  void readTable_hasAHintOnlyIfItOmitsSomething() throws TextFormat.ParseException {
    answer(ReadResponse.class, "records { value: 'short' }");
    answer(ReadResponse.class, "records { value: 'short' headers { key: 'h' } }");
    answer(ReadResponse.class, "records { value: '" + "x".repeat(61) + "' }");

    runLine("read t:0");
    assertThat(err.toString()).isEmpty();
    runLine("read t:0");
    assertThat(err.toString()).contains("add --headers");
    runLine("read t:0");
    assertThat(err.toString()).contains("--format jsonl or csv for whole records");
  }

  @Test
  void mistypedTopic_getsASuggestionInsteadOfSettings() throws TextFormat.ParseException {
    server.fail(
        FakeServer.failure(
            Code.NOT_FOUND,
            "UNKNOWN_TOPIC",
            "not followed; check whence.kafka.s.topics",
            Map.of("topic", "inventry")));
    answer(ListTopicsResponse.class, TOPICS);

    assertThat(runLine("describe inventry")).isEqualTo(2);

    assertThat(err.toString()).contains("did you mean 'inventory'?").doesNotContain("whence.kafka");
  }
}
