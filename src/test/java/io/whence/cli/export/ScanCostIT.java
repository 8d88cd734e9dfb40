package io.whence.cli.export;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.whence.testkit.Seeds;
import io.whence.testkit.SlowLink;
import io.whence.testkit.Tags;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Counts the bytes that serverless commands download for an old five-minute window. Each partition
 * holds a day of records, 66 MB in 500 kB batches. {@code -Dwhence.cost.partitions=6} gives 400 MB.
 */
@Tag(Tags.SLOW)
class ScanCostIT {
  private static final int PARTITIONS = Integer.getInteger("whence.cost.partitions", 1);
  private static final long START = 1_709_949_600_000L;
  private static final int RECORDS = 66_000;
  private static final int VALUE_BYTES = 1000;
  private static final int MAX_RECORD_OVERHEAD_BYTES = 13;
  private static final int BATCH_BYTES = 500_000;
  private static final long STEP_MS = 1_310;
  private static final int WINDOW_RECORDS = 229;

  /** The default scan budget of 64 MiB, scaled down from a 400 MB topic to the size of this one. */
  private static final String BUDGET = " --scan-budget " + (64 << 10) * PARTITIONS / 6 + "K";

  private static SlowLink link;
  private static RecordsCluster cluster;
  private static long firstWindowOffset;
  private static long minutesLateOffset;
  private static long hoursLateOffset;

  @BeforeAll
  static void start() throws IOException {
    firstWindowOffset = 5_000 + Seeds.random().nextInt(2_000);
    minutesLateOffset = firstWindowOffset + WINDOW_RECORDS + 400;
    hoursLateOffset = firstWindowOffset + 20_000;
    link = new SlowLink();
    cluster = new RecordsCluster(link);
    cluster.create("day", PARTITIONS, Map.of());
    try (var producer = cluster.producer(Map.of("batch.size", BATCH_BYTES, "linger.ms", 60_000))) {
      byte[] value = new byte[VALUE_BYTES];
      for (long offset = 0; offset < RECORDS; offset++) {
        long step =
            offset == minutesLateOffset || offset == hoursLateOffset ? firstWindowOffset : offset;
        for (int partition = 0; partition < PARTITIONS; partition++) {
          producer.send(new ProducerRecord<>("day", partition, time(step), null, value));
        }
      }
    }
  }

  @AfterAll
  static void stop() throws IOException {
    cluster.close();
    link.close();
  }

  @Test
  void exportWithMaxLateness_downloadsUnderFivePercentOfTopicAndReportsPartialScan() {
    CliRun run = run("export", " --max-lateness 10m", 5);

    assertThat(run.offsets()).containsExactlyInAnyOrderElementsOf(expected(minutesLateOffset));
    assertThat(run.err()).containsPattern("bounded result: \\d+ offsets \\(about [\\d.]+ MB\\)");
  }

  @Test
  void exportWithoutMaxLateness_findsAllLateRecordsAndPrintsADownloadEstimate() {
    CliRun run = run("export", "", maxFullExportPercent());

    assertThat(run.offsets())
        .containsExactlyInAnyOrderElementsOf(expected(minutesLateOffset, hoursLateOffset));
    assertThat(run.err()).contains("--max-lateness").doesNotContain("bounded result");
    assertThat(Double.parseDouble(run.err().replaceFirst("(?s).*about (\\S+) MB.*", "$1")))
        .isBetween(58.0 * PARTITIONS, 63.0 * PARTITIONS);
  }

  @Test
  void replayWithMaxLateness_selectsTheSameRecordsAsExport() {
    CliRun run = run("replay", " --to-topic day --max-lateness 10m", 5);

    assertThat(run.out()).contains("would copy " + expected(minutesLateOffset).size() + " records");
    assertThat(run.err()).contains("bounded result");
  }

  @Test
  void windowLookupExceedingScanByteLimit_downloadsUnderThreePercentOfTheTopic() {
    assertThat(run("window", BUDGET, 3).out()).contains("bounded result", "MB)", "--exact");
  }

  @Test
  void windowWithMaxLateness_includesALateRecordWithinTheLimit() {
    CliRun run = run("window", BUDGET + " --max-lateness 10m --format json", 3);

    JsonObject result =
        JsonParser.parseString(run.out())
            .getAsJsonObject()
            .getAsJsonArray("results")
            .get(0)
            .getAsJsonObject();
    JsonObject answer = result.getAsJsonArray("answers").get(0).getAsJsonObject();
    assertThat(answer.getAsJsonObject("range").get("endOffset").getAsLong())
        .isEqualTo(minutesLateOffset + 1);
    assertThat(answer.getAsJsonObject("bounded").get("maxLatenessReached").getAsBoolean()).isTrue();
  }

  @Test
  void maxLatenessWithoutTimeUnitOrCombinedWithExactOption_isRejected() {
    run("export", " --max-lateness 10", 1).assertFailed(2, "--max-lateness '10'", "such as 10m");
    run("window", " --max-lateness 1h --exact", 1).assertFailed(2, "mutually exclusive");
  }

  /**
   * The broker fills each Fetch response up to its size limit, so the response ends with part of a
   * batch. The fetcher discards that part and requests the batch again.
   */
  private static double maxFullExportPercent() {
    int fetchBytes = ConsumerConfig.DEFAULT_MAX_PARTITION_FETCH_BYTES;
    int recordsPerBatch = BATCH_BYTES / (VALUE_BYTES + MAX_RECORD_OVERHEAD_BYTES);
    int batchesPerFetch = fetchBytes / BATCH_BYTES;
    // The window can start anywhere in its first batch.
    double batches = Math.ceil((double) (RECORDS - firstWindowOffset) / recordsPerBatch) + 1;
    // Resolving the window takes up to two more fetches.
    double fetches = Math.ceil(batches / batchesPerFetch) + 2;
    return 100 * fetches * fetchBytes / RECORDS / VALUE_BYTES;
  }

  private static CliRun run(String command, String options, double maxPercent) {
    long before = link.downloadedBytes();
    CliRun run =
        CliRun.of(
            "%s day --from %s --to %s --bootstrap-server 127.0.0.1:%s%s"
                .formatted(
                    command,
                    time(firstWindowOffset),
                    time(firstWindowOffset + WINDOW_RECORDS),
                    link.port(),
                    options));
    double megabytes = (double) (link.downloadedBytes() - before) / 1e6;
    double percent = 100e6 * megabytes / PARTITIONS / RECORDS / VALUE_BYTES;
    System.out.printf(Locale.ROOT, "%s%s: %.1f MB, %.2f%%%n", command, options, megabytes, percent);
    assertThat(percent).as("percent of the topic").isLessThan(maxPercent);
    return run;
  }

  /** Returns the window's offsets in all partitions. */
  private static List<Long> expected(long... late) {
    List<Long> offsets = new ArrayList<>();
    LongStream.concat(
            LongStream.range(firstWindowOffset, firstWindowOffset + WINDOW_RECORDS),
            LongStream.of(late))
        .forEach(offset -> offsets.addAll(Collections.nCopies(PARTITIONS, offset)));
    return offsets;
  }

  private static long time(long offset) {
    return START + offset * STEP_MS;
  }
}
