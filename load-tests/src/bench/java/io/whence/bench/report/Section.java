package io.whence.bench.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The results of one part of a benchmark. Thread safety: immutable.
 *
 * @param name selects the section on the command line and in the documentation
 * @param conditions describes the machine and the run
 * @param notes caveats for the reader
 */
public record Section(
    String name,
    Map<String, String> conditions,
    List<Table> tables,
    List<Goal> goals,
    List<String> notes) {
  public Section {
    tables = List.copyOf(tables);
    goals = List.copyOf(goals);
    notes = List.copyOf(notes);
  }

  /** Returns the section as Markdown, without a heading. */
  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    for (Table table : tables) {
      lines.addAll(table.lines());
      lines.add("");
    }
    if (!goals.isEmpty()) {
      lines.addAll(goals(goals).lines());
      lines.add("");
    }
    notes.forEach(note -> lines.add("- " + note));
    lines.add("- measured: " + String.join("; ", conditions.values()));
    return lines;
  }

  private static Table goals(List<Goal> goals) {
    return new Table(
        "Goals",
        List.of("metric", "baseline", "target", "measured", "outcome"),
        goals.stream()
            .map(
                goal ->
                    List.<Object>of(
                        goal.what(),
                        goal.against(),
                        goal.limitText(),
                        goal.reached(),
                        goal.isMet() ? "met" : "NOT MET"))
            .toList());
  }
}
