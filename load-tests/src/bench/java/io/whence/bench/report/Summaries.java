package io.whence.bench.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Selects the figures of each benchmark that appear on the performance page. */
final class Summaries {
  static final String PARTITIONS = "partitions";
  static final String TOPIC = "topic";
  static final String P50 = "p50 ms";
  private static final String P99 = "p99 ms";
  private static final String KAFKA = "Kafka: `Admin.listOffsets`";
  private static final String WHENCE = "Whence: `ResolveTimestamp`, generated client";
  private static final Predicate<Object> SHOWN_TOPICS =
      List.of("ordered", "disordered-lz4")::contains;

  private Summaries() {}

  /** Returns the section as Markdown, followed by its command and hardware. */
  static List<String> lines(Section section) {
    List<String> lines = new ArrayList<>();
    for (Table table : tables(section)) {
      lines.addAll(table.lines());
      lines.add("");
    }
    Optional<String> machine = Optional.ofNullable(section.conditions().get("machine"));
    lines.add("`" + command(section) + "`" + machine.map(text -> " (" + text + ")").orElse(""));
    return lines;
  }

  private static String command(Section section) {
    return switch (section.name()) {
      case "steady" -> {
        List<Object> minutes = section.tables().get(0).column("minutes");
        Number last = (Number) minutes.get(minutes.size() - 1);
        yield "load-tests/steady --minutes " + Math.round(last.doubleValue() * 10) / 10.0;
      }
      case "replies" -> "load-tests/replies";
      default -> "load-tests/compare --only " + section.name();
    };
  }

  private static List<Table> tables(Section section) {
    Table first = section.tables().get(0);
    return switch (section.name()) {
      case "latency" -> List.of(compare(first, P50, P99).where(TOPIC, SHOWN_TOPICS));
      case "throughput" -> List.of(compare(first, "lookups/s"));
      case "cold" -> List.of(compare(first, P50).where(TOPIC, "ordered"::equals));
      case "restart" -> List.of(first.select("case", P50, P99));
      case "memory" -> List.of(first.select("timestamps", "bytes per record, sealed"));
      case "in-process" -> List.of(first.select("benchmark", "ns"));
      case "start" -> List.of(first.select("page cache", "process start to ready ms"));
      case "growth" -> List.of(first.select("records", "heap MB", "resident MB"));
      case "steady" -> List.of(steady(first));
      default -> section.tables();
    };
  }

  /** Keeps the middle and the last window. */
  private static Table steady(Table windows) {
    List<Object> minutes = windows.column("minutes");
    int last = minutes.size() - 1;
    return windows
        .where("minutes", List.of(minutes.get(last / 2), minutes.get(last))::contains)
        .select(
            "minutes", "lookups/s", "heap MB", "resident MB", "lookups p99 ms", "commits p99 ms");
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
