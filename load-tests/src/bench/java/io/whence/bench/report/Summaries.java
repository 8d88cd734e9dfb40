package io.whence.bench.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Selects the figures of each benchmark that appear on the performance page. */
final class Summaries {
  static final String PARTITIONS = "partitions";
  static final String TOPIC = "topic";
  static final String P50 = "p50 ms";

  private static final String KAFKA = "Kafka: `Admin.listOffsets`";
  private static final String WHENCE = "Whence: `ResolveTimestamp`, generated client";

  /** The other sections appear only in the results file. */
  static final Set<String> PUBLISHED = Set.of("kafka", "kafka-jitter", "memory");

  private Summaries() {}

  /** Returns the section's main table as Markdown, with two significant digits. */
  static List<String> lines(Section section) {
    Table table = section.tables().get(0);
    if (section.name().equals("memory")) {
      table = table.select("timestamps", "bytes per record, sealed");
    }
    return table.rounded().lines();
  }

  /** Puts Whence and Kafka side by side. The speedup refers to the first metric. */
  static Table compare(Table results, String... metrics) {
    Table whence = results.where("peer", WHENCE::equals);
    Table kafka = results.where("peer", KAFKA::equals);
    List<String> columns = new ArrayList<>(List.of(PARTITIONS, TOPIC));
    for (String metric : metrics) {
      columns.addAll(List.of("Whence " + metric, "Kafka " + metric));
    }
    boolean isRate = metrics[0].endsWith("/s");
    columns.add(isRate ? "speedup" : "p50 speedup");
    List<List<Object>> rows = new ArrayList<>();
    for (int i = 0; i < whence.rows().size(); i++) {
      List<Object> row = new ArrayList<>(whence.select(PARTITIONS, TOPIC).rows().get(i));
      for (String metric : metrics) {
        row.addAll(List.of(whence.number(i, metric), kafka.number(i, metric)));
      }
      double ratio = whence.number(i, metrics[0]) / kafka.number(i, metrics[0]);
      row.add(isRate ? ratio : 1 / ratio);
      rows.add(row);
    }
    return new Table(results.title(), columns, rows);
  }
}
