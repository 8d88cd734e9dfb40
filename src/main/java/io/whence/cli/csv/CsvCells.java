package io.whence.cli.csv;

import java.util.regex.Pattern;

/** Quotes CSV cells and protects them from evaluation by spreadsheets. */
final class CsvCells {
  /**
   * Matches text that a spreadsheet could evaluate as a formula. Such text is escaped by prefixing
   * an apostrophe. The pattern also matches a formula that already starts with apostrophes, so that
   * {@link #unescapeFormula} always restores the original value.
   */
  private static final Pattern FORMULA = Pattern.compile("['\\s\\h]*[=+@＝＋＠－-]");

  private CsvCells() {}

  static String quote(String value) {
    boolean plain =
        CsvLine.trim(value).equals(value)
            && !value.startsWith("#")
            && value.chars().noneMatch(c -> ",;\"\t\r\n".indexOf(c) >= 0);
    return plain ? value : '"' + value.replace("\"", "\"\"") + '"';
  }

  static boolean isFormula(String value) {
    return FORMULA.matcher(value).lookingAt();
  }

  static String escapeFormula(String value) {
    return isFormula(value) ? "'" + value : value;
  }

  static String unescapeFormula(String value) {
    return value.startsWith("'") && isFormula(value) ? value.substring(1) : value;
  }
}
