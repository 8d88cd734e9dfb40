package io.whence.cli.output;

import java.util.ArrayList;
import java.util.List;

/**
 * A table with aligned columns and an optional row of totals. Columns whose cells are all empty are
 * omitted. Not thread-safe.
 */
public final class TextTable {

  /** A column's header and alignment. */
  public record Column(String header, boolean rightAligned) {}

  /** The text and style of a cell. Control characters in the text are escaped. */
  public record Cell(String text, TextStyle style) {
    public Cell {
      text = DisplayText.printable(text);
    }

    public static Cell of(Object value) {
      return new Cell(String.valueOf(value), TextStyle.PLAIN);
    }
  }

  private final List<Column> columns;
  private final List<List<Cell>> rows = new ArrayList<>();
  private List<Cell> totals = List.of();

  public TextTable(Column... columns) {
    this.columns = List.of(columns);
  }

  /** Creates a table that has a row of totals if any column has a total. */
  public static <T> TextTable of(List<io.whence.cli.output.Column<T>> columns, List<T> rows) {
    TextTable table =
        new TextTable(
            columns.stream()
                .map(column -> new Column(column.header(), column.rightAligned()))
                .toArray(Column[]::new));
    rows.forEach(
        row -> table.add(columns.stream().map(column -> column.cell().apply(row)).toArray()));
    if (columns.stream().anyMatch(column -> !"".equals(column.total()))) {
      table.setTotals(columns.stream().map(column -> column.total()).toArray());
    }
    return table;
  }

  public static Column left(String header) {
    return new Column(header, false);
  }

  public static Column right(String header) {
    return new Column(header, true);
  }

  /** Adds a row with one value per column. Values other than a {@link Cell} are shown as text. */
  public void add(Object... cells) {
    rows.add(cells(cells));
  }

  /** Sets the row of totals. */
  public void setTotals(Object... cells) {
    totals = cells(cells);
  }

  /** Returns the lines of the table, at most {@code width} wide and without trailing spaces. */
  public List<String> lines(boolean colour, int width) {
    List<List<Cell>> all = new ArrayList<>(rows);
    if (!totals.isEmpty()) {
      all.add(totals);
    }
    List<TableColumn> shown = new ArrayList<>();
    for (int i = 0; i < columns.size(); i++) {
      int index = i;
      List<Cell> cells = all.stream().map(row -> row.get(index)).toList();
      if (rows.isEmpty() || cells.stream().anyMatch(cell -> !cell.text().isEmpty())) {
        shown.add(TableColumn.of(columns.get(i), cells));
      }
    }
    return new TableLayout(shown, width, colour).lines(rows.size(), !totals.isEmpty());
  }

  private List<Cell> cells(Object[] cells) {
    if (cells.length != columns.size()) {
      throw new IllegalArgumentException(
          cells.length + " cells for " + columns.size() + " columns");
    }
    List<Cell> row = new ArrayList<>();
    for (Object cell : cells) {
      row.add(cell instanceof Cell c ? c : Cell.of(cell));
    }
    return List.copyOf(row);
  }
}
