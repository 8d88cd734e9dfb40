package io.whence.cli.output;

import java.lang.Character.UnicodeScript;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures, truncates and escapes text for a terminal. Record contents are untrusted, so their
 * control characters must never be printed unescaped.
 */
public final class DisplayText {
  private DisplayText() {}

  /** Returns the text's width in terminal columns. For ASCII text, this equals its length. */
  static int width(String text) {
    return text.codePoints().map(DisplayText::width).sum();
  }

  /** Returns the text with control characters and lone surrogates written as escapes. */
  public static String printable(String text) {
    StringBuilder escaped = new StringBuilder(text.length());
    text.codePoints().forEach(c -> appendPrintable(escaped, c));
    return escaped.toString();
  }

  /** Truncates the text to a width, ending it with an ellipsis if it was longer. */
  public static String truncate(String text, int columns) {
    if (width(text) <= columns) {
      return text;
    }
    StringBuilder truncated = new StringBuilder();
    int usedColumns = 1;
    for (int i = 0; i < text.length(); i += Character.charCount(text.codePointAt(i))) {
      usedColumns += width(text.codePointAt(i));
      if (usedColumns > columns) {
        break;
      }
      truncated.appendCodePoint(text.codePointAt(i));
    }
    return truncated.append('…').toString();
  }

  /**
   * Wraps text at spaces with a hanging indent. A word is split only if it is longer than a line.
   */
  static List<String> wrap(String text, int columns) {
    List<String> lines = new ArrayList<>();
    String indent = " ".repeat(Math.min(8, text.length() - text.stripLeading().length() + 2));
    String rest = text;
    while (width(rest) > columns) {
      int end = 0;
      for (int usedColumns = width(rest.codePointAt(0));
          usedColumns <= columns;
          usedColumns += width(rest.codePointAt(end))) {
        end = rest.offsetByCodePoints(end, 1);
      }
      int space = rest.lastIndexOf(' ', end);
      end = space > indent.length() ? space : end;
      lines.add(rest.substring(0, end).stripTrailing());
      rest = indent + rest.substring(end).stripLeading();
    }
    lines.add(rest);
    return lines;
  }

  private static void appendPrintable(StringBuilder escaped, int c) {
    switch (Character.getType(c)) {
      case Character.CONTROL, Character.FORMAT, Character.SURROGATE ->
          escaped.append(c == '\n' ? "\\n" : c == '\t' ? "\\t" : c == '\r' ? "\\r" : hex(c));
      case Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR -> escaped.append(hex(c));
      default -> escaped.appendCodePoint(c);
    }
  }

  private static String hex(int c) {
    String digits = Integer.toHexString(c);
    return "\\u" + "0".repeat(Math.max(0, 4 - digits.length())) + digits;
  }

  private static int width(int c) {
    if (c < 0x300) {
      return 1;
    }
    int type = Character.getType(c);
    if (type == Character.NON_SPACING_MARK || type == Character.ENCLOSING_MARK) {
      return 0;
    }
    return isWide(c) ? 2 : 1;
  }

  private static boolean isWide(int c) {
    UnicodeScript script = UnicodeScript.of(c);
    return script == UnicodeScript.HAN
        || script == UnicodeScript.HIRAGANA
        || script == UnicodeScript.KATAKANA
        || script == UnicodeScript.HANGUL
        || (c >= 0x3000 && c <= 0x303F)
        || (c >= 0xFF01 && c <= 0xFF60)
        || (c >= 0x1F300 && c <= 0x1FAFF);
  }
}
