package io.whence.cli.output;

import io.whence.cli.output.TextTable.Cell;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A column of a text table, with its cells and a header of up to two lines. Immutable.
 *
 * @param upperHeader the upper header line, or empty
 */
record TableColumn(
    String upperHeader, String lowerHeader, boolean rightAligned, List<Cell> cells, int width) {
  private static final Pattern TIMESTAMP =
      Pattern.compile("(\\d{4}-\\d\\d-\\d\\d)T([\\d:.]{12})(Z|[+-]\\d\\d:\\d\\d)");

  static TableColumn of(TextTable.Column column, List<Cell> cells) {
    return of("", column.header(), column.rightAligned(), cells);
  }

  private static TableColumn of(String upper, String lower, boolean right, List<Cell> cells) {
    int width =
        Stream.concat(Stream.of(upper, lower), cells.stream().map(Cell::text))
            .mapToInt(DisplayText::width)
            .max()
            .orElseThrow();
    return new TableColumn(upper, lower, right, cells, width);
  }

  TableColumn withCells(List<Cell> replacements) {
    return of(upperHeader, lowerHeader, rightAligned, replacements);
  }

  String header() {
    return (upperHeader + " " + lowerHeader).strip();
  }

  /** Splits the header over two lines if that narrows the column. */
  TableColumn withWrappedHeader() {
    int split =
        lowerHeader.contains(" (") ? lowerHeader.indexOf(" (") : lowerHeader.lastIndexOf(' ');
    if (split < 0) {
      return this;
    }
    TableColumn wrapped =
        of(lowerHeader.substring(0, split), lowerHeader.substring(split + 1), rightAligned, cells);
    return wrapped.width < width ? wrapped : this;
  }

  /** Moves the date and UTC offset to the header if all timestamps share them. */
  TableColumn withShortTimes() {
    Set<String> datesWithUtcOffset = new HashSet<>();
    List<Cell> timesOfDay = new ArrayList<>();
    for (Cell cell : cells) {
      Matcher time = TIMESTAMP.matcher(cell.text());
      if (time.matches()) {
        datesWithUtcOffset.add(time.group(1) + " " + time.group(3));
        timesOfDay.add(new Cell(time.group(2), cell.style()));
      } else {
        timesOfDay.add(cell);
      }
    }
    return datesWithUtcOffset.size() == 1
        ? of(
            header().replaceFirst(" \\(.*", ""),
            datesWithUtcOffset.iterator().next(),
            rightAligned,
            timesOfDay)
        : this;
  }
}
