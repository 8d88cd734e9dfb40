package io.whence.cli;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.whence.cli.EventTimeSample.Difference;
import io.whence.cli.options.Client;
import io.whence.cli.output.BadInputException;
import io.whence.cli.output.Cells;
import io.whence.cli.output.DisplayText;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.Plurals;
import io.whence.cli.output.TextStyle;
import io.whence.cli.output.TextTable;
import io.whence.cli.output.TextTable.Cell;
import io.whence.cli.output.TimeDisplay;
import io.whence.v1.DescribeTopicResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reports the differences between record timestamps and event times. An event time is a time stored
 * in a record's key, value or header. The report includes the distribution of the differences,
 * because the median alone would not reveal a single producer with a wrong clock. Immutable.
 *
 * @param spec the --event-time value, which specifies where a record stores its event time
 * @param samples the sampled records of each partition
 */
record EventTimeReport(String spec, List<EventTimeSample> samples) {
  private static final long MINUTE_MS = Duration.ofMinutes(1).toMillis();
  private static final long HOUR_MS = Duration.ofHours(1).toMillis();

  /**
   * The lower bounds of the histogram buckets, relative to the median difference. No bound is near
   * 24 hours, so that all records from a producer whose clock is off by one day fall into the same
   * bucket.
   */
  private static final List<Long> BUCKET_LOWER_BOUNDS_MS =
      List.of(
          Long.MIN_VALUE,
          -12 * HOUR_MS,
          -30 * MINUTE_MS,
          -MINUTE_MS,
          MINUTE_MS,
          30 * MINUTE_MS,
          12 * HOUR_MS,
          72 * HOUR_MS);

  /** A sampled record that the report can cite as an example. */
  private record Example(int partition, Difference difference) {}

  static EventTimeReport of(Client client, DescribeTopicResponse topic, String spec) {
    if (spec.isBlank()) {
      throw new BadInputException(
          "--event-time", "--event-time is empty; use header:NAME, value:/pointer or key:/pointer");
    }
    return new EventTimeReport(spec, EventTimeSample.collect(client, topic, spec));
  }

  void print(OutputOptions output) {
    int total = samples.stream().mapToInt(EventTimeSample::recordCount).sum();
    output.line("");
    output.line("record timestamp minus event time " + DisplayText.printable(spec), TextStyle.BOLD);
    output.line(
        "a sample of " + total + " records in " + Plurals.count(samples.size(), "partition"));
    if (total > 0) {
      output.table(partitionTable());
    }
    Map<Integer, List<Example>> buckets = groupIntoBuckets();
    if (!buckets.isEmpty()) {
      output.line("");
      output.table(distributionTable(buckets, total));
    }
    Map<String, Integer> unusableCounts = new TreeMap<>();
    samples.forEach(
        sample ->
            sample
                .unusableCountsByCause()
                .forEach((k, n) -> unusableCounts.merge(k, n, Integer::sum)));
    unusableCounts.forEach(
        (cause, count) -> output.note(count + " without a usable time: " + cause));
  }

  private TextTable partitionTable() {
    TextTable table =
        new TextTable(
            TextTable.right("partition"),
            TextTable.right("sampled"),
            TextTable.right("unusable"),
            TextTable.right("min"),
            TextTable.right("median"),
            TextTable.right("max"));
    for (EventTimeSample sample : samples) {
      List<Difference> sorted = sample.differences();
      table.add(
          sample.partition(),
          sample.recordCount(),
          sample.recordCount() - sorted.size(),
          cell(sorted, 0),
          cell(sorted, sorted.size() / 2),
          cell(sorted, sorted.size() - 1));
    }
    return table;
  }

  private static Cell cell(List<Difference> sorted, int index) {
    return sorted.isEmpty() ? Cells.none() : cell(sorted.get(index).ms());
  }

  private static Cell cell(long ms) {
    String text = TimeDisplay.formatSignedDuration(ms);
    return ms >= -MINUTE_MS && ms < MINUTE_MS ? Cell.of(text) : new Cell(text, TextStyle.YELLOW);
  }

  /**
   * Groups the records into the buckets defined by {@link #BUCKET_LOWER_BOUNDS_MS}, and sorts each
   * bucket by time difference.
   */
  private Map<Integer, List<Example>> groupIntoBuckets() {
    long[] sortedDifferencesMs =
        samples.stream()
            .flatMap(sample -> sample.differences().stream())
            .mapToLong(Difference::ms)
            .sorted()
            .toArray();
    Map<Integer, List<Example>> buckets = new TreeMap<>();
    for (EventTimeSample sample : samples) {
      for (Difference difference : sample.differences()) {
        int searchResult =
            Collections.binarySearch(
                BUCKET_LOWER_BOUNDS_MS,
                difference.ms() - sortedDifferencesMs[sortedDifferencesMs.length / 2]);
        buckets
            .computeIfAbsent(
                searchResult >= 0 ? searchResult : -searchResult - 2, key -> new ArrayList<>())
            .add(new Example(sample.partition(), difference));
      }
    }
    buckets
        .values()
        .forEach(bucket -> bucket.sort(Comparator.comparingLong(e -> e.difference().ms())));
    return buckets;
  }

  private static TextTable distributionTable(Map<Integer, List<Example>> buckets, int total) {
    TextTable table =
        new TextTable(
            TextTable.right("from"),
            TextTable.right("to"),
            TextTable.right("records"),
            TextTable.right("share"),
            TextTable.left("example"));
    for (List<Example> bucket : buckets.values()) {
      Example median = bucket.get(bucket.size() / 2);
      long percent = Math.round(100.0 * bucket.size() / total);
      table.add(
          cell(bucket.get(0).difference().ms()),
          cell(bucket.get(bucket.size() - 1).difference().ms()),
          bucket.size(),
          percent == 0 ? "<1%" : percent + "%",
          "partition " + median.partition() + ", offset " + median.difference().offset());
    }
    return table;
  }

  /** Prints the topic description as JSON, with this report as an additional field. */
  void printJson(OutputOptions output, DescribeTopicResponse topic) {
    JsonObject document = JsonParser.parseString(OutputOptions.json(topic)).getAsJsonObject();
    document.add("eventTimeSample", toJson());
    output.line(new GsonBuilder().setPrettyPrinting().create().toJson(document));
  }

  /** Converts this report to JSON. 64-bit numbers are written as strings, as in protobuf JSON. */
  private JsonObject toJson() {
    JsonArray partitions = new JsonArray();
    for (EventTimeSample sample : samples) {
      JsonObject partition = new JsonObject();
      partition.addProperty("partition", sample.partition());
      partition.addProperty("sampledCount", sample.recordCount());
      List<Difference> sorted = sample.differences();
      if (!sorted.isEmpty()) {
        partition.addProperty("minDifferenceMs", differenceMsText(sorted, 0));
        partition.addProperty("medianDifferenceMs", differenceMsText(sorted, sorted.size() / 2));
        partition.addProperty("maxDifferenceMs", differenceMsText(sorted, sorted.size() - 1));
      }
      JsonObject unusableCounts = new JsonObject();
      sample.unusableCountsByCause().forEach(unusableCounts::addProperty);
      partition.add("unusable", unusableCounts);
      partitions.add(partition);
    }
    JsonObject report = new JsonObject();
    report.addProperty("eventTime", spec);
    report.add("partitions", partitions);
    return report;
  }

  private static String differenceMsText(List<Difference> sorted, int index) {
    return String.valueOf(sorted.get(index).ms());
  }
}
