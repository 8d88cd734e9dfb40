package io.whence.cli.output;

import io.whence.cli.output.TextTable.Cell;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Fits a text table into a maximum width without dropping or truncating any value. While the table
 * is too wide, the layout wraps the column headers, shortens timestamps, moves repeated notes to
 * footnotes, and prints the first column as a heading above each row. As a last resort, it moves
 * the rightmost columns to labelled lines below each row. Notes are the cells of a free-text
 * column, such as "reason". An instance can be used only once and is not thread-safe.
 */
final class TableLayout {
  private static final String INDENT = "  ";
  private static final Cell EMPTY = Cell.of("");
  private static final Set<String> NOTES_COLUMN_HEADERS = Set.of("notes", "reason", "effect");

  private final List<TableColumn> inlineColumns;
  private final List<TableColumn> columnsBelowRow = new ArrayList<>();
  private final List<String> lines = new ArrayList<>();
  private final List<String> footnotes = new ArrayList<>();
  private final int width;
  private final boolean colour;
  private @Nullable TableColumn headings;
  private int columnSpacing = 2;

  TableLayout(List<TableColumn> columns, int width, boolean colour) {
    this.inlineColumns = new ArrayList<>(columns);
    this.width = width;
    this.colour = colour;
  }

  List<String> lines(int rowCount, boolean hasTotals) {
    fit();
    if (inlineColumns.stream().anyMatch(column -> !column.upperHeader().isEmpty())) {
      addAligned(column -> new Cell(column.upperHeader(), TextStyle.BOLD));
    }
    addAligned(column -> new Cell(column.lowerHeader(), TextStyle.BOLD));
    String separatorLine =
        TextStyle.DIM.paint(
            INDENT + "─".repeat(Math.max(0, usedWidth() - INDENT.length())), colour);
    lines.add(separatorLine);
    IntStream.range(0, rowCount).forEach(this::addRow);
    if (hasTotals) {
      lines.add(separatorLine);
      addRow(rowCount);
    }
    footnotes.forEach(note -> addWrapped(INDENT + note, TextStyle.PLAIN));
    return lines;
  }

  private void fit() {
    if (usedWidth() > width) {
      inlineColumns.replaceAll(TableColumn::withWrappedHeader);
    }
    if (usedWidth() > width) {
      inlineColumns.replaceAll(TableColumn::withShortTimes);
    }
    if (usedWidth() > width
        && NOTES_COLUMN_HEADERS.contains(inlineColumns.get(inlineColumns.size() - 1).header())) {
      TableColumn notesColumn = inlineColumns.remove(inlineColumns.size() - 1);
      SimilarNotes notes = SimilarNotes.of(notesColumn.cells());
      inlineColumns.add(notesColumn.withCells(notes.cells()));
      footnotes.addAll(notes.footnotes());
    }
    columnSpacing = 1;
    if (usedWidth() > width
        && !moveLongNamesToHeadings()
        && isSuitableForHeadings(inlineColumns.get(0))
        && !prefersNotesBelow()) {
      headings = inlineColumns.remove(0);
    }
    while (usedWidth() > width) {
      columnsBelowRow.add(0, inlineColumns.remove(inlineColumns.size() - 1));
    }
    columnSpacing = usedWidth() + inlineColumns.size() - 1 <= width ? 2 : 1;
  }

  /**
   * If only some of the first column's values are too wide, moves each of those values to a heading
   * above its row. Returns whether any value was moved.
   */
  private boolean moveLongNamesToHeadings() {
    TableColumn first = inlineColumns.get(0);
    TableColumn last = inlineColumns.get(inlineColumns.size() - 1);
    // Ignore the width of the notes, which are infrequent and can move below their rows.
    int notesWidth =
        inlineColumns.size() > 1 && NOTES_COLUMN_HEADERS.contains(last.header())
            ? last.width() + columnSpacing
            : 0;
    int availableWidth = width - (usedWidth() - first.width() - notesWidth);
    Predicate<Cell> fits = cell -> DisplayText.width(cell.text()) <= availableWidth;
    long fittingCount = first.cells().stream().filter(fits).count();
    TableColumn narrowedColumn =
        first.withCells(
            first.cells().stream().map(cell -> fits.test(cell) ? cell : EMPTY).toList());
    if (first.rightAligned()
        || fittingCount == first.cells().size()
        || fittingCount == 0
        || narrowedColumn.width() > availableWidth
        || first.cells().stream().distinct().count() < first.cells().size()) {
      return false;
    }
    headings =
        first.withCells(
            first.cells().stream().map(cell -> fits.test(cell) ? EMPTY : cell).toList());
    inlineColumns.set(0, narrowedColumn);
    return true;
  }

  /**
   * Returns whether to move the notes below their rows instead of turning the first column into
   * headings.
   */
  private boolean prefersNotesBelow() {
    TableColumn first = inlineColumns.get(0);
    TableColumn last = inlineColumns.get(inlineColumns.size() - 1);
    long noteCount = last.cells().stream().filter(cell -> !cell.text().isEmpty()).count();
    return NOTES_COLUMN_HEADERS.contains(last.header())
        && usedWidth() - last.width() - columnSpacing <= width
        && (usedWidth() - first.width() - columnSpacing > width
            || noteCount <= first.cells().stream().distinct().count());
  }

  private boolean isSuitableForHeadings(TableColumn first) {
    return !first.rightAligned()
        && (first.width() > width / 2
            || first.cells().stream().distinct().count() < first.cells().size());
  }

  private int usedWidth() {
    return INDENT.length()
        - columnSpacing
        + inlineColumns.stream().mapToInt(column -> column.width() + columnSpacing).sum();
  }

  private void addRow(int row) {
    if (headings != null
        && !headings.cells().get(row).equals(EMPTY)
        && (row == 0 || !headings.cells().get(row).equals(headings.cells().get(row - 1)))) {
      addWrapped(INDENT + headings.cells().get(row).text(), TextStyle.BOLD);
    }
    addAligned(column -> column.cells().get(row));
    for (TableColumn column : columnsBelowRow) {
      Cell cell = column.cells().get(row);
      if (!cell.text().isEmpty() && !cell.equals(Cells.none())) {
        label(column, row)
            .ifPresent(
                label -> addWrapped(INDENT + INDENT + "└ " + label + cell.text(), cell.style()));
      }
    }
  }

  /**
   * Returns the label of a cell that is printed below its row, or empty to omit the cell. A note
   * that consecutive rows share is printed only below the last of them.
   */
  private static Optional<String> label(TableColumn column, int row) {
    if (!NOTES_COLUMN_HEADERS.contains(column.header())) {
      return Optional.of(column.header() + ": ");
    }
    List<Cell> cells = column.cells();
    if (row + 1 < cells.size() && cells.get(row + 1).equals(cells.get(row))) {
      return Optional.empty();
    }
    int count = 1;
    while (count <= row && cells.get(row - count).equals(cells.get(row))) {
      count++;
    }
    return Optional.of(count == 1 ? "" : count + " rows above: ");
  }

  private void addWrapped(String text, TextStyle style) {
    DisplayText.wrap(text, width).forEach(line -> lines.add(style.paint(line, colour)));
  }

  private void addAligned(Function<TableColumn, Cell> cells) {
    StringJoiner line = new StringJoiner(" ".repeat(columnSpacing), INDENT, "");
    for (TableColumn column : inlineColumns) {
      Cell cell = cells.apply(column);
      String padding = " ".repeat(column.width() - DisplayText.width(cell.text()));
      String text = cell.style().paint(cell.text(), colour);
      line.add(column.rightAligned() ? padding + text : text + padding);
    }
    lines.add(line.toString().stripTrailing());
  }
}
