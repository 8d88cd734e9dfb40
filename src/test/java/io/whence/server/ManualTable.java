package io.whence.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Reads the rows of the broker compatibility tables in docs/kafka-source.md, which tests use as
 * expected results.
 */
final class ManualTable {
  private static final Path PAGE = Path.of("docs/kafka-source.md");

  private ManualTable() {}

  /** Returns the cells that follow {@code heading} in its table row. */
  static List<String> row(String heading) throws IOException {
    String start = "| " + heading + " | ";
    return Files.readAllLines(PAGE).stream()
        .filter(line -> line.startsWith(start))
        .map(line -> List.of(line.substring(start.length()).split(" \\| ?")))
        .findFirst()
        .orElseThrow(() -> new AssertionError(PAGE + " has no row for " + heading));
  }
}
