package io.whence.cli.csv;

import com.google.common.base.CharMatcher;
import io.whence.cli.output.BadInputException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One line of a delimited file, with its position for error messages. Immutable. */
record CsvLine(String file, int number, String text) {
  private static final Pattern QUOTED = Pattern.compile("\"((?:[^\"]++|\"\")*+)\"");

  /**
   * Returns the trimmed cells. If the delimiter is a space, any white space that follows it is
   * skipped.
   */
  List<String> cells(char delimiter) {
    List<String> cells = new ArrayList<>();
    for (int position = 0; position <= text.length(); position++) {
      position = skipPadding(position, delimiter == ' ' ? '\n' : delimiter);
      if (text.startsWith("\"", position)) {
        Matcher quoted = QUOTED.matcher(text).region(position, text.length());
        if (!quoted.lookingAt()) {
          throw invalid(cells.size(), "missing closing quote");
        }
        position = skipPadding(quoted.end(), delimiter);
        if (position < text.length() && text.charAt(position) != delimiter) {
          throw invalid(cells.size(), "unexpected text after the closing quote");
        }
        cells.add(quoted.group(1).replace("\"\"", "\""));
      } else {
        int next = text.indexOf(delimiter, position);
        int end = next < 0 ? text.length() : next;
        cells.add(trim(text.substring(position, end)));
        position = end;
      }
    }
    return cells;
  }

  String location() {
    return file + ", line " + number;
  }

  /** Creates an exception that reports a problem in the cell at the given zero-based index. */
  BadInputException invalid(int index, String problem) {
    return new BadInputException(
        "--from-file", location() + ", column " + (index + 1) + ": " + problem);
  }

  /**
   * Trims white space, including the no-break and zero-width spaces that pasted text often
   * contains.
   */
  static String trim(String value) {
    return CharMatcher.forPredicate(CsvLine::isPadding).trimFrom(value);
  }

  private static boolean isPadding(char c) {
    return Character.isWhitespace(c)
        || Character.isSpaceChar(c)
        || Character.getType(c) == Character.FORMAT;
  }

  private int skipPadding(int from, char delimiter) {
    int position = from;
    while (position < text.length()
        && text.charAt(position) != delimiter
        && isPadding(text.charAt(position))) {
      position++;
    }
    return position;
  }
}
