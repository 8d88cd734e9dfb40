package io.whence.cli.csv;

import io.whence.cli.csv.OffsetsCsv.Row;
import io.whence.cli.output.BadInputException;
import io.whence.cli.output.Cells;
import io.whence.cli.output.DisplayText;
import io.whence.cli.output.Plurals;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The delimiter and columns of an offsets file, detected from its header or first data row. The
 * file may also be a saved reset plan, which is the CSV output of the {@code reset} command.
 * Immutable.
 */
record CsvLayout(char delimiter, List<Field> fields, boolean hasHeader) {
  private static final String DELIMITERS = ",;\t|: ";
  private static final Pattern NUMERIC = Pattern.compile("\\d[\\d.,'’_\\hE+]*");
  private static final Pattern INTEGER =
      Pattern.compile(
          "(\\d+|[1-9]\\d{0,2}([,.'’_\\h])\\d{3}(?:\\2\\d{3}){0,5})(?:(?!\\2)[.,]0{1,2})?");
  private static final Pattern AMBIGUOUS_TRAILING_ZEROS = Pattern.compile("\\d+[.,]000");

  enum Field {
    GROUP("(consumer)?group(id|name)?"),
    TOPIC("topic(name)?"),
    PARTITION("partition(id|no|number)?"),
    OFFSET("(new|next|current|committed|planned|target|start)?offset"),
    IGNORED(".*"),
    /**
     * The planned action for a partition. Only saved reset plans have this column. This constant is
     * declared after IGNORED, which matches every name, so that {@link #of} never returns it.
     */
    OUTCOME("outcome");

    private final Pattern names;

    Field(String names) {
      this.names = Pattern.compile(names);
    }

    static String normalize(String text) {
      return text.toLowerCase(Locale.ROOT).replaceAll("[^a-z]", "");
    }

    static Field of(String header) {
      String name = normalize(header);
      return Stream.of(values())
          .filter(field -> field.names.matcher(name).matches())
          .findFirst()
          .orElseThrow();
    }
  }

  /** Detects the layout from a header or a data row. Returns empty if the line is neither. */
  static Optional<CsvLayout> detect(CsvLine line) {
    return DELIMITERS
        .chars()
        .filter(delimiter -> line.text().indexOf(delimiter) >= 0)
        .mapToObj(delimiter -> detect(line, (char) delimiter))
        .flatMap(Optional::stream)
        .findFirst();
  }

  private static Optional<CsvLayout> detect(CsvLine line, char delimiter) {
    List<String> cells;
    try {
      cells = cells(line, delimiter, 3);
    } catch (BadInputException e) {
      return Optional.empty(); // With this delimiter, the line's quoting is invalid.
    }
    int count = cells.size();
    if ((count == 3 || count == 4)
        && cells.subList(count - 2, count).stream()
            .map(CsvLayout::digitsToAscii)
            .allMatch(NUMERIC.asMatchPredicate())) {
      return Optional.of(headerlessLayout(delimiter, count));
    }
    List<Field> fields = fields(cells);
    return fields.containsAll(List.of(Field.TOPIC, Field.PARTITION, Field.OFFSET))
        ? Optional.of(new CsvLayout(delimiter, fields, true))
        : Optional.empty();
  }

  /**
   * Maps column names to fields. In a saved reset plan, the offset column is {@code offset_after}.
   */
  private static List<Field> fields(List<String> names) {
    List<Field> fields = new ArrayList<>(names.stream().map(Field::of).toList());
    List<String> normalizedNames = names.stream().map(Field::normalize).toList();
    int offsetAfterIndex = normalizedNames.indexOf("offsetafter");
    int outcomeIndex = normalizedNames.indexOf("outcome");
    if (!fields.contains(Field.OFFSET) && offsetAfterIndex >= 0 && outcomeIndex >= 0) {
      fields.set(offsetAfterIndex, Field.OFFSET);
      fields.set(outcomeIndex, Field.OUTCOME);
    }
    return fields;
  }

  /**
   * Returns the lower-case outcome of a row in a saved reset plan. Returns "move" (commit this
   * offset) if the file has no outcome column.
   */
  String outcome(CsvLine line) {
    int index = fields.indexOf(Field.OUTCOME);
    if (index < 0) {
      return "move";
    }
    List<String> cells = line.cells(delimiter);
    String outcome = index < cells.size() ? Field.normalize(cells.get(index)) : "";
    if (!List.of("move", "unchanged", "fallback", "skip").contains(outcome)) {
      throw line.invalid(
          index,
          "the outcome is not move, unchanged, fallback or skip; remove the row or plan again");
    }
    return outcome;
  }

  /** Explains why a line is neither a header nor a data row. */
  static BadInputException diagnose(CsvLine line) {
    char delimiter =
        (char) ";\t,|:".chars().filter(c -> line.text().indexOf(c) >= 0).findFirst().orElse(',');
    int count = cells(line, delimiter, 3).size();
    requireValidUtf8(line, 0, line.text());
    if (count == 3 || count == 4) {
      Row unused = headerlessLayout(delimiter, count).row(line); // Throws for the invalid cell.
    }
    return line.invalid(
        Math.min(count, 5) - 1,
        "the line has "
            + Plurals.count(count, "column")
            + "; expected [group,]topic,partition,offset or a header with these names");
  }

  private static CsvLayout headerlessLayout(char delimiter, int count) {
    List<Field> all = List.of(Field.GROUP, Field.TOPIC, Field.PARTITION, Field.OFFSET);
    return new CsvLayout(delimiter, all.subList(all.size() - count, all.size()), false);
  }

  /** Splits the line into cells and drops the empty trailing cells that spreadsheets add. */
  private static List<String> cells(CsvLine line, char delimiter, int minimum) {
    List<String> cells = line.cells(delimiter);
    while (cells.size() > minimum && cells.get(cells.size() - 1).isEmpty()) {
      cells.remove(cells.size() - 1);
    }
    return cells;
  }

  boolean hasGroups() {
    return fields.contains(Field.GROUP);
  }

  /**
   * Rejects a header in which two columns map to the same field, and returns the names of the
   * ignored columns.
   */
  List<String> checkHeader(CsvLine header) {
    List<String> names = header.cells(delimiter);
    List<String> ignored = new ArrayList<>();
    for (int i = 0; i < fields.size(); i++) {
      int first = fields.indexOf(fields.get(i));
      if (fields.get(i) == Field.IGNORED) {
        ignored.add(names.get(i));
      } else if (first != i) {
        throw header.invalid(
            i,
            "'"
                + names.get(first)
                + "' and '"
                + names.get(i)
                + "' are ambiguous; remove or rename one of these columns");
      }
    }
    ignored.removeIf(String::isEmpty);
    return ignored;
  }

  Row row(CsvLine line) {
    List<String> cells = cells(line, delimiter, fields.size());
    if (cells.size() != fields.size()) {
      throw line.invalid(
          Math.min(cells.size(), fields.size()),
          "the line has "
              + Plurals.count(cells.size(), "column")
              + ", but there are "
              + fields.size()
              + " in the preceding lines");
    }
    return new Row(
        hasGroups() ? name(line, cells, Field.GROUP) : "",
        name(line, cells, Field.TOPIC),
        (int) number(line, cells, Field.PARTITION),
        number(line, cells, Field.OFFSET));
  }

  private String name(CsvLine line, List<String> cells, Field field) {
    int index = fields.indexOf(field);
    String name = cells.get(index);
    if (name.isEmpty()) {
      throw line.invalid(index, "the " + Cells.enumLabel(field, "") + " is empty");
    }
    requireValidUtf8(line, index, name);
    return hasHeader ? CsvCells.unescapeFormula(name) : name;
  }

  /**
   * Rejects text that was not valid UTF-8, because guessing its encoding could select the wrong
   * consumer group.
   */
  private static void requireValidUtf8(CsvLine line, int index, String text) {
    if (text.indexOf('\uFFFD') >= 0) {
      throw line.invalid(index, "this is not UTF-8 text; save the file as UTF-8");
    }
  }

  private long number(CsvLine line, List<String> cells, Field field) {
    int index = fields.indexOf(field);
    String text = digitsToAscii(CsvLine.trim(cells.get(index)));
    String quotedText = "'" + DisplayText.truncate(text, 40) + "'";
    if (AMBIGUOUS_TRAILING_ZEROS.matcher(text).matches() && text.indexOf(delimiter) < 0) {
      throw line.invalid(
          index,
          quotedText + " is ambiguous: the zeros could be decimals or thousands; use only digits");
    }
    Matcher integer = INTEGER.matcher(text);
    String digits = integer.matches() ? integer.group(1).replaceAll("\\D", "") : "";
    if (digits.isEmpty() || (field == Field.PARTITION && digits.length() > 9)) {
      throw line.invalid(
          index,
          quotedText
              + " is not a valid "
              + Cells.enumLabel(field, "")
              + (text.contains("E+")
                  ? "; a spreadsheet may have rounded it, so format the column as text"
                  : ""));
    }
    try {
      return Long.parseLong(digits);
    } catch (NumberFormatException e) {
      throw line.invalid(index, quotedText + " is larger than " + Long.MAX_VALUE);
    }
  }

  private static String digitsToAscii(String text) {
    StringBuilder ascii = new StringBuilder();
    text.codePoints()
        .map(c -> Character.isDigit(c) ? '0' + Character.digit(c, 10) : c)
        .forEach(ascii::appendCodePoint);
    return ascii.toString();
  }
}
