package io.whence.bench.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Selects the figures of each benchmark that appear on the performance page. */
final class Summaries {
  /** The other sections appear only in the results file. */
  static final Set<String> PUBLISHED = Set.of("kafka", "memory", "start");

  private static final int PUBLISHED_TABLES = 4;

  private Summaries() {}

  /** Returns the section's main tables as Markdown, with two significant digits. */
  static List<String> lines(Section section) {
    if (section.name().equals("memory")) {
      return section
          .tables()
          .get(0)
          .select("timestamps", "bytes per record, sealed")
          .rounded()
          .lines();
    }
    List<String> lines = new ArrayList<>();
    for (Table table : section.tables().stream().limit(PUBLISHED_TABLES).toList()) {
      if (!lines.isEmpty()) {
        lines.add("");
      }
      lines.addAll(table.rounded().lines());
    }
    return lines;
  }
}
