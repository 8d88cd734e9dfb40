package io.whence.cli.output;

import java.util.function.Function;

/**
 * A column of a text or CSV table whose rows are values of type {@code T}. Immutable.
 *
 * @param total the column's cell in the row of totals, or an empty string
 */
public record Column<T>(String header, boolean rightAligned, Function<T, ?> cell, Object total) {
  public static <T> Column<T> of(String header, Function<T, ?> cell) {
    return new Column<>(header, false, cell, "");
  }

  public static <T> Column<T> right(String header, Function<T, ?> cell) {
    return new Column<>(header, true, cell, "");
  }

  public Column<T> withTotal(Object value) {
    return new Column<>(header, rightAligned, cell, value);
  }
}
