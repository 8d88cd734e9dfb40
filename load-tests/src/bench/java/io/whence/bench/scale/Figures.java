package io.whence.bench.scale;

import com.google.common.math.Quantiles;
import io.whence.bench.Machine;
import io.whence.bench.report.Table;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** One column of results, which are printed as they are added. Thread safety: single-writer. */
final class Figures {
  private final String label;
  private final String prefix;
  private final Map<String, Object> values = new LinkedHashMap<>();
  private final Map<String, List<Double>> measurements = new HashMap<>();

  /** Creates a column whose progress messages start with {@code prefix}. */
  Figures(String label, String prefix) {
    this.label = label;
    this.prefix = prefix;
  }

  void put(String name, Object value) {
    values.put(name, value);
    Object text =
        value instanceof Double figure ? String.format(Locale.ROOT, "%.2f", figure) : value;
    Machine.progress(prefix + name + ": " + text);
  }

  /** Adds one of several measurements of a figure, whose value is their median. */
  void add(String name, double measurement) {
    List<Double> all = measurements.computeIfAbsent(name, unused -> new ArrayList<>());
    all.add(measurement);
    put(name, Quantiles.median().compute(all));
  }

  /** Returns each of these figures divided by the baseline's. */
  Figures dividedBy(Figures baseline) {
    Figures ratios = new Figures("Ratio", "");
    values.forEach(
        (name, value) -> {
          if (value instanceof Number figure
              && baseline.values.get(name) instanceof Number divisor
              && divisor.doubleValue() != 0) {
            ratios.values.put(name, figure.doubleValue() / divisor.doubleValue());
          }
        });
    return ratios;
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
