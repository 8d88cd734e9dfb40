package io.whence.cli.output;

import java.util.ArrayList;
import java.util.List;

/**
 * A table of text: aligned columns, a rule under the header, an optional line of sums. Columns
 * whose cells are all empty are left out. Every row has as many cells as there are columns.
 * Single-writer.
 */
public final class TextTable {

  /** A column: its header, and whether its cells stand at the right. */
  public record Column(String header, boolean right) {}

  /** A cell: its text, without control characters, and how it looks. */
  public record Cell(String text, Ink ink) {
    /** Makes a cell; control characters are written as escapes. */
    public Cell {
      text = DisplayText.printable(text);
    }

    /** Makes a plain cell of a value as text. */
    public static Cell of(Object value) {
      return new Cell(String.valueOf(value), Ink.PLAIN);
    }
  }

  private final List<Column> columns;
  private final List<List<Cell>> rows = new ArrayList<>();
  private List<Cell> sums = List.of();

  public TextTable(Column... columns) {
    this.columns = List.of(columns);
  }

  /** Makes a column whose cells stand at the left. */
  public static Column left(String header) {
    return new Column(header, false);
  }

  /** Makes a column whose cells stand at the right. */
  public static Column right(String header) {
    return new Column(header, true);
  }

  /** Adds a row; cells that aren't a {@link Cell} are shown as their text. */
  public void add(Object... cells) {
    rows.add(cells(cells));
  }

  /** Sets the line under the last row. */
  public void sum(Object... cells) {
    sums = cells(cells);
  }

  /** Returns the lines of the table, at most {@code width} wide and without trailing spaces. */
  public List<String> lines(boolean colour, int width) {
    List<List<Cell>> all = new ArrayList<>(rows);
    if (!sums.isEmpty()) {
      all.add(sums);
    }
    List<TableColumn> shown = new ArrayList<>();
    for (int i = 0; i < columns.size(); i++) {
      int index = i;
      List<Cell> cells = all.stream().map(row -> row.get(index)).toList();
      if (rows.isEmpty() || cells.stream().anyMatch(cell -> !cell.text().isEmpty())) {
        shown.add(TableColumn.of(columns.get(i), cells));
      }
    }
    return new TableLayout(shown, width, colour).lines(rows.size(), !sums.isEmpty());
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
