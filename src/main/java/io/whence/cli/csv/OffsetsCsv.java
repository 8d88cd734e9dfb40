package io.whence.cli.csv;

import io.whence.cli.output.BadInputException;
import io.whence.cli.output.Cells;
import io.whence.cli.output.DisplayText;
import io.whence.cli.output.OutputOptions;
import io.whence.text.TextInput;
import io.whence.v1.FetchOffsetResponse;
import io.whence.v1.GroupOffsetsResult;
import io.whence.v1.OffsetResult;
import io.whence.v1.OffsetStatus;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Consumer group offsets in the CSV format of kafka-consumer-groups: lines of {@code
 * topic,partition,offset} for one group, or of {@code group,topic,partition,offset}, without a
 * header. Each partition appears once per group. Immutable.
 *
 * @param hasGroups whether the file has a group column
 * @param fallbacks the partitions whose offset is a fallback, which is a substitute that an offset
 *     reset proposes when no record matches the requested position. An entry is {@code
 *     topic:partition} if it comes from a kafka-consumer-groups warning, or {@code
 *     topic:partition:group} if it comes from a saved reset plan (the CSV output of {@code whence
 *     reset}).
 */
public record OffsetsCsv(boolean hasGroups, List<Row> rows, Set<String> fallbacks) {
  private static final int MAX_MEBIBYTES = 8;

  /**
   * One committed offset.
   *
   * @param group the group ID, or empty if the file has no group column
   */
  public record Row(String group, String topic, int partition, long offset) {}

  public OffsetsCsv {
    rows = List.copyOf(rows);
    fallbacks = Set.copyOf(fallbacks);
  }

  public OffsetsCsv(boolean hasGroups, List<Row> rows) {
    this(hasGroups, rows, Set.of());
  }

  /**
   * Reads a file, or standard input for {@code -}.
   *
   * @param warnings receives a message for skipped rows and columns
   * @throws BadInputException if the file is unreadable, too large, malformed or ambiguous
   */
  public static OffsetsCsv read(String file, Consumer<String> warnings) {
    String name = file.equals("-") ? "standard input" : file;
    try {
      return new OffsetsCsvReader(name, warnings).read(readText(file));
    } catch (NoSuchFileException e) {
      throw new BadInputException("--from-file", "--from-file: no such file: " + file);
    } catch (InvalidPathException | IOException e) {
      throw new BadInputException("--from-file", name + " cannot be read: " + e.getMessage());
    }
  }

  private static String readText(String file) throws IOException {
    if (file.equals("-")) {
      return TextInput.read(System.in, MAX_MEBIBYTES, StandardCharsets.UTF_8);
    }
    try (InputStream input = Files.newInputStream(Path.of(file))) {
      return TextInput.read(input, MAX_MEBIBYTES, StandardCharsets.UTF_8);
    }
  }

  /**
   * Returns whether the file contains a warning from kafka-consumer-groups that the tool used this
   * partition's log end offset as a fallback.
   */
  public boolean isFallback(String topic, int partition) {
    return fallbacks.contains(topic + ":" + partition);
  }

  /**
   * Returns whether the file is a saved reset plan that marks this partition's offset as a
   * fallback.
   */
  public boolean isPlannedFallback(String group, String topic, int partition) {
    String key = topic + ":" + partition + ":";
    return fallbacks.contains(key + group) || fallbacks.contains(key);
  }

  /**
   * Converts each valid committed offset (status CURRENT) to a row. Offsets with any other status
   * are skipped and reported to {@code err}.
   */
  public static OffsetsCsv of(FetchOffsetResponse response, PrintWriter err) {
    List<Row> rows = new ArrayList<>();
    for (GroupOffsetsResult result : response.getResultsList()) {
      if (result.getOffsetsCount() == 0 && !result.hasError()) {
        err.println(
            DisplayText.printable(
                "whence: group " + result.getGroup() + " has no committed offsets"));
      }
      for (OffsetResult offset : result.getOffsetsList()) {
        if (offset.getStatus() == OffsetStatus.OFFSET_STATUS_CURRENT) {
          long nextOffset = offset.getCommitted().getNextOffset();
          rows.add(
              new Row(result.getGroup(), offset.getTopic(), offset.getPartition(), nextOffset));
        } else {
          err.println(
              DisplayText.printable(
                  "whence: skipped: "
                      + result.getGroup()
                      + ", "
                      + offset.getTopic()
                      + " partition "
                      + offset.getPartition()
                      + ": "
                      + Cells.enumLabel(offset.getStatus(), "OFFSET_STATUS_")));
        }
      }
    }
    return new OffsetsCsv(true, rows);
  }

  /** Returns lines that {@link #read} accepts. Rejects a name that contains a line break. */
  List<String> lines(boolean withGroups) {
    return rows.stream()
        .map(
            row ->
                (withGroups ? formatNameCell(row.group()) + "," : "")
                    + formatNameCell(row.topic())
                    + ","
                    + row.partition()
                    + ","
                    + row.offset())
        .toList();
  }

  /**
   * Prints all rows. Group and topic names that look like spreadsheet formulas cause a warning but
   * are not escaped. All names are validated first, so an invalid name causes an exception before
   * any row is printed.
   */
  public void print(OutputOptions output, boolean withGroups) {
    List<String> lines = lines(withGroups);
    List<String> names =
        rows.stream()
            .flatMap(row -> Stream.of(withGroups ? row.group() : "", row.topic()))
            .distinct()
            .toList();
    for (String name : names) {
      if (name.chars().anyMatch(Character::isISOControl)) {
        String problem = "'" + name + "' contains a control character";
        if (output.isTerminal()) {
          throw new BadInputException("--csv", problem + "; redirect the output to a file");
        }
        output.warn(problem);
      }
      if (CsvCells.isFormula(name)) {
        output.warn(
            "a spreadsheet may evaluate '"
                + name
                + "' as a formula; use --format csv for spreadsheets");
      }
    }
    lines.forEach(output.out()::println);
  }

  private static String formatNameCell(String name) {
    if (name.contains("\n") || name.contains("\r")) {
      throw new BadInputException(
          "--csv",
          "'" + name + "' contains a line break and cannot be exported as CSV; use --format json");
    }
    return CsvCells.quote(name);
  }
}
