package io.whence.cli;

import static io.whence.model.IsolationLevel.READ_UNCOMMITTED;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.JsonFormat;
import io.whence.model.IsolationLevel;
import io.whence.model.TimeBuckets;
import io.whence.resolve.WrittenLog;
import io.whence.testkit.BruteForce;
import io.whence.testkit.Fixture;
import io.whence.testkit.Fixtures;
import io.whence.testkit.OracleRecord;
import io.whence.v1.GetHistogramResponse;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code histogram} through the service layer against log directories. */
class HistogramCommandTest {
  private static final String PERIOD = " --from 1970-01-01T00:00:01Z --to 1970-01-01T00:00:04.5Z ";

  @TempDir private Path directory;
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private int run(Path logs, String arguments) {
    out.getBuffer().setLength(0);
    return Whence.run(
        ("histogram --dir " + logs + " " + arguments.strip()).split(" +", -1),
        new PrintWriter(out),
        new PrintWriter(err));
  }

  private int run(String arguments) throws IOException {
    new WrittenLog(Files.createDirectories(directory.resolve("t-0")))
        .write("0:999 1:1000 2:1999 | 3:3000 4:1500 5:-1 | 6:4499 7:4500");
    new WrittenLog(Files.createDirectories(directory.resolve("t-1"))).write("0:1000");
    return run(directory, arguments);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"ordered-plain", "disordered", "transactions", "compacted", "delete-records"})
  void histogramOfBrokerLogFiles_matchesBruteForceCounts(String name) throws IOException {
    Path logs = Fixtures.unpack(name, directory);
    Fixture.Partition partition = Fixtures.load(name).partitions().get(0);
    BruteForce oracle = Fixtures.oracle(name, partition);
    var times =
        oracle.visible(READ_UNCOMMITTED).stream()
            .filter(OracleRecord::isTimed)
            .mapToLong(OracleRecord::timestampMs)
            .summaryStatistics();
    for (IsolationLevel isolation : IsolationLevel.values()) {
      String arguments =
          "%s:%s --from %s --to %s --buckets 200 --format json %s"
              .formatted(
                  partition.topicPartition().topic(),
                  partition.topicPartition().partition(),
                  Instant.ofEpochMilli(times.getMin()),
                  Instant.ofEpochMilli(times.getMax()),
                  isolation == READ_UNCOMMITTED ? "" : "--read-committed");
      assertThat(run(logs, arguments)).as("%s", out).isZero();
      GetHistogramResponse.Builder response = GetHistogramResponse.newBuilder();
      JsonFormat.parser().merge(out.toString(), response);
      TimeBuckets buckets = new TimeBuckets(times.getMin(), times.getMax(), response.getBucketMs());
      assertThat(response.getTotalsList())
          .hasSizeLessThanOrEqualTo(200)
          .isEqualTo(LongStream.of(oracle.histogram(buckets, 0, isolation)).boxed().toList());
    }
  }

  @Test
  void outOfOrderRecord_isCountedInTheBucketOfItsTimestamp() throws IOException {
    assertThat(run("t" + PERIOD + "--bucket 1s --zone Asia/Tokyo")).as("%s", err).isZero();
    assertThat(out.toString().lines())
        .containsSequence(
            "  09:00:01.000  4 │" + "█".repeat(60),
            "  09:00:02.000  0 │",
            "  09:00:03.000  1 │" + "█".repeat(15),
            "  09:00:04.000  1 │" + "█".repeat(15),
            "  sum           6");
  }

  @Test
  void failedPartition_marksCountsAsIncompleteAndExits1() throws IOException {
    assertThat(run("t:0,7" + PERIOD + "--bucket 2s --format csv")).isEqualTo(1);
    assertThat(out.toString().lines())
        .containsExactly(
            "topic,partition,from_ms,to_ms,from_time,records,exact",
            "t,0,1000,3000,1970-01-01T00:00:01.000Z,3,true",
            "t,0,3000,4500,1970-01-01T00:00:03.000Z,2,true",
            "t,7,1000,3000,1970-01-01T00:00:01.000Z,,false",
            "t,7,3000,4500,1970-01-01T00:00:03.000Z,,false");
    assertThat(err.toString()).contains("UNKNOWN_PARTITION");
    assertThat(run("t:0,7" + PERIOD + "--bucket 2s")).isEqualTo(1);
    assertThat(out.toString()).contains("≥3 │", "≥5");
  }

  @ParameterizedTest
  @CsvSource({"5m, 15000", "24h, 3600000", "30d, 172800000", "5m --buckets 24, 12500"})
  void bucketWidth_defaultsToARoundDurationUnlessBucketCountIsGiven(String period, long widthMs)
      throws IOException {
    run("t --format json --from now-" + period);
    GetHistogramResponse.Builder response = GetHistogramResponse.newBuilder();
    JsonFormat.parser().merge(out.toString(), response);
    assertThat(response.getBucketMs()).isEqualTo(widthMs);
  }

  @Test
  void histogramFromEarliestToLatest_countsEveryTimestampedRecord() throws IOException {
    assertThat(run("t --from earliest --to latest --format json")).as("%s", out).isZero();

    GetHistogramResponse.Builder response = GetHistogramResponse.newBuilder();
    JsonFormat.parser().merge(out.toString(), response);
    assertThat(response.getFromMs()).isEqualTo(999);
    assertThat(response.getToMs()).isEqualTo(4501);
    assertThat(response.getTotalsList().stream().mapToLong(Long::longValue).sum()).isEqualTo(8);
  }

  @ParameterizedTest
  @CsvSource({
    "--bucket 10m, 0:00.000",
    "--zone Asia/Kolkata, :00:00.000",
    "--bucket 1d --zone Asia/Tokyo, 00:00:00.000"
  })
  void startTimeRelativeToNow_alignsBucketBoundariesToRoundClockTimes(String options, String suffix)
      throws IOException {
    run("t --from now-13h " + options);

    assertThat(out.toString().lines().filter(line -> line.contains("│")))
        .isNotEmpty()
        .allMatch(line -> line.matches(" *\\S*" + suffix + "(Z|\\+\\S+)? .*"));
  }

  @Test
  void rangeWithMaximumBucketCount_isNotRejectedBecauseOfBucketAlignment() throws IOException {
    assertThat(run("t --from now-10000s --bucket 1s")).as("%s", err).isEqualTo(4);
  }

  @Test
  void timeRangeWithoutRecords_exits4() throws IOException {
    assertThat(run("t --from now-1h")).isEqualTo(4);
  }

  @ParameterizedTest
  @CsvSource({
    "--bucket 1ms, --bucket: 3600000 buckets exceed the limit of 10000",
    "--buckets 0, --buckets: 0 is not positive",
    "--bucket 0s, whole milliseconds",
    "--bucket soon, whole milliseconds",
    "--bucket 1m --buckets 3, cannot be combined",
    "--to now-2h, is not after the start"
  })
  void invalidBucketOrTimeRange_exits2WithTheCause(String options, String message)
      throws IOException {
    assertThat(run("t --from now-1h " + options)).isEqualTo(2);
    assertThat(err.toString()).contains(message);
  }
}
