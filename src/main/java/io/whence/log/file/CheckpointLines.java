package io.whence.log.file;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Reads and writes the text format of Kafka's checkpoint files. Reading verifies the version and
 * the entry count. Stateless.
 *
 * <pre>
 *   0              the version
 *   2              the number of entries
 *   orders 0 42    space-separated fields
 *   orders 1 7
 * </pre>
 */
public final class CheckpointLines {
  private static final String VERSION = "0";
  private static final int FIRST_ENTRY = 2;
  private static final Pattern WHITESPACE = Pattern.compile("\\s+");

  private CheckpointLines() {}

  /**
   * Reads the entries; empty if the file is missing or empty.
   *
   * @param fieldCount the number of fields per entry
   */
  public static List<Line> read(AtomicFile file, int fieldCount) throws IOException {
    String text = file.readText().orElse("");
    if (text.isEmpty()) {
      return List.of();
    }
    List<String> lines = text.lines().toList();
    Path path = file.path();
    if (!lines.get(0).equals(VERSION)) {
      throw new CorruptFileException(path, "line 1", "version " + VERSION, quoted(lines.get(0)));
    }
    requireCount(path, lines);
    List<String> entries = lines.subList(FIRST_ENTRY, lines.size());
    Line[] parsed = new Line[entries.size()];
    for (int i = 0; i < parsed.length; i++) {
      parsed[i] = Line.parse(path, FIRST_ENTRY + i + 1, entries.get(i), fieldCount);
    }
    return List.of(parsed);
  }

  private static void requireCount(Path path, List<String> lines) {
    String expected = "the number of lines that follow, " + Math.max(0, lines.size() - FIRST_ENTRY);
    String found = lines.size() < FIRST_ENTRY ? "the end of the file" : quoted(lines.get(1));
    if (lines.size() < FIRST_ENTRY
        || !lines.get(1).equals(Integer.toString(lines.size() - FIRST_ENTRY))) {
      throw new CorruptFileException(path, "line 2", expected, found);
    }
  }

  public static void write(AtomicFile file, List<String> entries) throws IOException {
    StringBuilder text = new StringBuilder();
    text.append(VERSION).append('\n').append(entries.size()).append('\n');
    for (String entry : entries) {
      text.append(entry).append('\n');
    }
    file.writeText(text.toString());
  }

  private static String quoted(String text) {
    return "'" + text + "'";
  }

  /** The fields of one line, with its location for error messages. */
  public record Line(Path path, int number, List<String> fields) {
    private static Line parse(Path path, int number, String text, int fieldCount) {
      // Kafka accepts any whitespace between fields.
      List<String> fields = List.of(WHITESPACE.split(text.strip()));
      Line line = new Line(path, number, fields);
      if (fields.size() != fieldCount) {
        throw line.corrupt(fieldCount + " fields", quoted(text));
      }
      return line;
    }

    public String text(int field) {
      return fields.get(field);
    }

    /** Parses a field as a number from 0 to {@code max}. */
    public long number(int field, long max) {
      try {
        long number = Long.parseLong(text(field));
        if (number >= 0 && number <= max) {
          return number;
        }
      } catch (NumberFormatException e) {
        // Reported below, with the line number.
      }
      throw corrupt("a number from 0 to " + max, quoted(text(field)));
    }

    public CorruptFileException corrupt(String expected, String found) {
      return new CorruptFileException(path, "line " + number, expected, found);
    }
  }
}
