package io.whence.bench.scale;

import io.whence.bench.Machine;
import io.whence.bench.report.Table;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The results of one row, which are printed as they are added. Thread safety: single-writer. */
final class Figures {
  private final String label;
  private final Map<String, Object> values = new LinkedHashMap<>();

  Figures(String label) {
    this.label = label;
  }

  void put(String name, Object value) {
    values.put(name, value);
    Object text =
        value instanceof Double figure ? String.format(Locale.ROOT, "%.2f", figure) : value;
    Machine.progress(name + ": " + text);
  }

  void putMegabytes(String name, long bytes) {
    put(name + ", MB", Math.round(bytes / 1e6));
  }

  /** Returns a table with a column for each run, because there are far more figures than runs. */
  static Table table(List<Figures> runs) {
    List<String> columns = new ArrayList<>(List.of("Figure"));
    runs.forEach(run -> columns.add(run.label));
    List<List<Object>> lines = new ArrayList<>();
    for (String name :
        runs.stream().flatMap(run -> run.values.keySet().stream()).distinct().toList()) {
      List<Object> line = new ArrayList<>(List.of(name));
      runs.forEach(run -> line.add(run.values.getOrDefault(name, "")));
      lines.add(line);
    }
    return new Table("One topic with live traffic", columns, lines);
  }
}
