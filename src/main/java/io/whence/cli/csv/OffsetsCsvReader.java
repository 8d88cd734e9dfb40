package io.whence.cli.csv;

import io.whence.cli.csv.OffsetsCsv.Row;
import io.whence.cli.output.BadInputException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses a CSV file of consumer group offsets. A line that might contain an offset is never skipped
 * silently: it is parsed, reported in a warning, or rejected. Not thread-safe.
 */
final class OffsetsCsvReader {
  private static final int MAX_ROWS = 100_000;
  private static final int MAX_LINE_CHARACTERS = 65_536;
  private static final int MAX_TITLE_LINES = 20;

  /**
   * Lines without data: empty rows, table borders, code fences, Excel's sep= line and psql's row
   * count.
   */
  private static final Pattern NON_DATA_LINE =
      Pattern.compile("[\\s\\h,;:|\"+=-]*|```\\w*|\"?sep=.?\"?|\\(\\d+ rows?\\)");

  /** The warning that kafka-consumer-groups prints when it falls back to the log end offset. */
  private static final Pattern KAFKA_FALLBACK =
      Pattern.compile("\"?Warn: Partition (\\d{1,9}) from topic (\\S+) is empty\\..*");

  private static final Pattern KAFKA_NOTICE =
      Pattern.compile(
          "WARN: No action will be performed .*|Consumer group '.*' has no active members\\.|SLF4J.{0,3}: .*");

  /** The start of a JSON document, which a Spark checkpoint precedes with a version line. */
  private static final Pattern JSON_START =
      Pattern.compile("\\s*+(v\\d+\\s++)?(\\[\\s*+)?\\{\\s*+[\"}]");

  private final String file;
  private final Consumer<String> warnings;
  private final List<Row> rows = new ArrayList<>();
  private final Map<Row, Integer> lineByPartition = new HashMap<>();

  /** See {@link OffsetsCsv#fallbacks}. */
  private final Set<String> fallbacks = new HashSet<>();

  /** Unrecognized lines at the top of the file. They are skipped only if a header follows them. */
  private final List<CsvLine> titleLines = new ArrayList<>();

  private @Nullable CsvLayout layout;
  private int lineNumber;

  OffsetsCsvReader(String file, Consumer<String> warnings) {
    this.file = file;
    this.warnings = warnings;
  }

  OffsetsCsv read(String text) {
    try {
      return parse(text);
    } catch (BadInputException e) {
      // Checked only after a failure, because a title or a group ID may start like JSON.
      if (!JSON_START.matcher(text).lookingAt()) {
        throw e;
      }
      throw new BadInputException(
          "--from-file",
          file
              + " is not CSV, but JSON or a Spark checkpoint; convert it to topic,partition,offset"
              + " lines, as docs/guides/rewind-a-group.md shows");
    }
  }

  private OffsetsCsv parse(String text) {
    text.lines().forEach(line -> accept(new CsvLine(file, ++lineNumber, line)));
    throwIfTitleLinesPending();
    if (layout == null || rows.isEmpty()) {
      throw new BadInputException(
          "--from-file", file + " contains no offsets; expected topic,partition,offset lines");
    }
    return new OffsetsCsv(layout.hasGroups(), rows, fallbacks);
  }

  private void accept(CsvLine line) {
    if (line.text().length() > MAX_LINE_CHARACTERS) {
      throw line.invalid(0, "the line exceeds the limit of " + MAX_LINE_CHARACTERS + " characters");
    }
    String text = CsvLine.trim(line.text());
    Matcher fallback = KAFKA_FALLBACK.matcher(text);
    if (fallback.matches()) {
      fallbacks.add(fallback.group(2) + ":" + fallback.group(1));
    } else if (text.startsWith("#")) {
      acceptComment(line, text);
    } else if (!NON_DATA_LINE.matcher(text).matches() && !KAFKA_NOTICE.matcher(text).matches()) {
      acceptContent(line);
    }
  }

  private void acceptComment(CsvLine line, String text) {
    Optional<CsvLayout> detected = CsvLayout.detect(line).filter(found -> found.delimiter() != ' ');
    if (detected.isEmpty()) {
      return;
    }
    if (detected.get().hasHeader()) {
      acceptHeader(line, detected.get());
    } else if (detected.get().hasGroups() && !text.startsWith("# ")) {
      throw line.invalid(
          0, "# could start a comment or a group ID; add a space after it, or quote the group ID");
    } else {
      warnings.accept(line.location() + ": skipped a row that is commented out");
    }
  }

  private void acceptContent(CsvLine line) {
    boolean mayBeHeader = line.text().toLowerCase(Locale.ROOT).contains("partition");
    Optional<CsvLayout> detected =
        layout == null || mayBeHeader ? CsvLayout.detect(line) : Optional.empty();
    if (detected.isPresent() && detected.get().hasHeader()) {
      acceptHeader(line, detected.get());
    } else if (layout != null) {
      addRow(line, layout);
    } else if (detected.isPresent()) {
      // The file has no header, so any unrecognized line above this one could be a malformed row.
      throwIfTitleLinesPending();
      layout = detected.get();
      addRow(line, layout);
    } else if (titleLines.size() < MAX_TITLE_LINES) {
      titleLines.add(line);
    } else {
      throwIfTitleLinesPending();
    }
  }

  private void acceptHeader(CsvLine line, CsvLayout header) {
    if (layout != null && !rows.isEmpty() && layout.hasGroups() != header.hasGroups()) {
      throw line.invalid(0, "only part of the file has a group column; split the file");
    }
    titleLines.forEach(
        title -> warnings.accept(title.location() + ": skipped text above the header"));
    titleLines.clear();
    List<String> ignored = header.checkHeader(line);
    if (!ignored.isEmpty() && !header.equals(layout)) {
      warnings.accept(line.location() + ": ignored columns " + String.join(", ", ignored));
    }
    layout = header;
  }

  private void addRow(CsvLine line, CsvLayout columns) {
    if (rows.size() == MAX_ROWS) {
      throw line.invalid(0, "the file exceeds the limit of " + MAX_ROWS + " rows; split it");
    }
    // A file that was saved from "whence reset" has an outcome column with the action for each row.
    String outcome = columns.outcome(line);
    if (outcome.equals("skip")) {
      warnings.accept(line.location() + ": skipped a row whose outcome column is 'skip'");
      return;
    }
    Row row = columns.row(line);
    if (outcome.equals("fallback")) {
      fallbacks.add(row.topic() + ":" + row.partition() + ":" + row.group());
    }
    Integer earlierLine =
        lineByPartition.put(new Row(row.group(), row.topic(), row.partition(), 0), line.number());
    if (earlierLine != null) {
      throw line.invalid(
          columns.fields().indexOf(CsvLayout.Field.PARTITION),
          "duplicate of the partition on line " + earlierLine + "; remove one of them");
    }
    rows.add(row);
  }

  private void throwIfTitleLinesPending() {
    if (!titleLines.isEmpty()) {
      BadInputException problem = CsvLayout.diagnose(titleLines.get(0));
      throw new BadInputException(
          problem.optionName(),
          problem.getMessage() + ". If this line is a title, start it with #");
    }
  }
}
