package io.whence.service.topic;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HexFormat;

/**
 * Reads JSON text, or a fragment of it, as symbols that do not depend on its spacing or escapes. A
 * byte of a string's unescaped contents is its own symbol. Any other byte, including the quotes
 * around a string, has the {@link #SYNTAX} bit. Not thread-safe.
 */
final class JsonSymbols {
  static final int END = -1;
  private static final int SYNTAX = 0x100;
  private static final String PUNCTUATION = "{}[]:,\"";
  private static final int UNICODE_ESCAPE_BYTES = 6;

  private final byte[] text;
  private int position;
  private boolean inString;
  private boolean afterLiteral;

  /** The UTF-8 bytes of the last Unicode escape, and how many of them have been returned. */
  private byte[] escaped = {};

  private int escapedPosition;

  JsonSymbols(byte[] text, boolean startsInString) {
    this.text = text;
    inString = startsInString;
  }

  static boolean isPunctuation(int character) {
    return PUNCTUATION.indexOf(character) >= 0;
  }

  /** Returns the next symbol, or {@link #END}. */
  int next() {
    if (escapedPosition < escaped.length) {
      return escaped[escapedPosition++] & 0xFF;
    }
    return inString ? nextInString() : nextOutsideString();
  }

  private int nextOutsideString() {
    int start = position;
    while (position < text.length && text[position] >= 0 && text[position] <= ' ') {
      position++;
    }
    if (position == text.length) {
      return END;
    }
    int next = text[position] & 0xFF;
    boolean literal = !isPunctuation(next);
    if (literal && afterLiteral && position > start) {
      return SYNTAX | ' '; // "1 2" is not 12.
    }
    position++;
    afterLiteral = literal;
    inString = next == '"';
    return SYNTAX | next;
  }

  private int nextInString() {
    if (position == text.length) {
      return END;
    }
    int next = text[position++] & 0xFF;
    if (next == '"') {
      inString = false;
      return SYNTAX | next;
    }
    return next == '\\' && position < text.length ? unescape() : next;
  }

  /** Resolves the escape whose backslash was just read. An invalid escape stays as it is. */
  private int unescape() {
    int simple = "\"\\/bfnrt".indexOf(text[position]);
    if (simple >= 0) {
      position++;
      return "\"\\/\b\f\n\r\t".charAt(simple);
    }
    int unit = unicodeEscapeAt(position - 1);
    if (unit < 0) {
      return '\\';
    }
    position += UNICODE_ESCAPE_BYTES - 1;
    int low = unicodeEscapeAt(position);
    if (low >= 0 && Character.isSurrogatePair((char) unit, (char) low)) {
      position += UNICODE_ESCAPE_BYTES;
      unit = Character.toCodePoint((char) unit, (char) low);
    } else if (Character.isSurrogate((char) unit)) {
      unit = 0xFFFD;
    }
    escaped = Character.toString(unit).getBytes(UTF_8);
    escapedPosition = 1;
    return escaped[0] & 0xFF;
  }

  /** Returns the UTF-16 code unit that is escaped at a position, or -1. */
  private int unicodeEscapeAt(int start) {
    if (start + UNICODE_ESCAPE_BYTES > text.length
        || text[start] != '\\'
        || text[start + 1] != 'u') {
      return -1;
    }
    String digits = new String(text, start + 2, 4, ISO_8859_1);
    return digits.chars().allMatch(HexFormat::isHexDigit) ? HexFormat.fromHexDigits(digits) : -1;
  }
}
