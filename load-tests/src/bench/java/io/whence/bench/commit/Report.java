package io.whence.bench.commit;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The output of the commit benchmark, as Markdown or JSON. Thread safety: immutable.
 *
 * @param conditions describes the machine and the run, in display order
 */
record Report(Map<String, String> conditions, List<Comparison> rows) {
  private static final ObjectMapper JSON =
      new ObjectMapper().enable(SerializationFeature.INDENT_OUTPUT);

  /** Returns the report as Markdown. */
  List<String> lines() {
    List<String> lines = new ArrayList<>();
    conditions.forEach((name, value) -> lines.add("- " + name + ": " + value));
    lines.add("");
    lines.addAll(Comparison.table(rows));
    return lines;
  }

  /** Writes the report as JSON. */
  void write(Path file) throws IOException {
    JSON.writeValue(file.toFile(), this);
  }
}
