package io.whence.cli.csv;

import io.whence.cli.output.Cells;
import io.whence.cli.output.Column;
import io.whence.cli.output.DisplayText;
import io.whence.cli.output.OutputOptions;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Prints the output for {@code --format csv}: a header and rows that are safe to open in a
 * spreadsheet. Not thread-safe.
 */
public final class CsvTable {
  private final OutputOptions output;

  private CsvTable(OutputOptions output) {
    this.output = output;
  }

  /** Prints the header line. */
  public static CsvTable start(OutputOptions output, String header) {
    output.out().println(header);
    return new CsvTable(output);
  }

  /** Prints the header line and the rows. */
  public static <T> void print(OutputOptions output, List<Column<T>> columns, List<T> rows) {
    CsvTable csv =
        start(output, columns.stream().map(Column::header).collect(Collectors.joining(",")));
    rows.forEach(
        row -> csv.row(columns.stream().map(column -> column.cell().apply(row)).toArray()));
  }

  /** Returns the value if it is set, and otherwise an empty cell. */
  public static Object optional(boolean isSet, Object value) {
    return isSet ? value : "";
  }

  /** Returns the name of a protobuf enum value in lower case, without its prefix. */
  public static String name(Enum<?> value, String prefix) {
    return Cells.enumLabel(value, prefix).replace(' ', '_');
  }

  /** Quotes and escapes text as needed, so that a spreadsheet does not evaluate it as a formula. */
  public static String textCell(String text) {
    return CsvCells.quote(CsvCells.escapeFormula(text));
  }

  public void row(Object... cells) {
    output.out().println(Stream.of(cells).map(this::cell).collect(Collectors.joining(",")));
  }

  private String cell(Object value) {
    if (value instanceof String text) {
      return textCell(output.isTerminal() ? DisplayText.printable(text) : text);
    }
    return value.toString();
  }
}
