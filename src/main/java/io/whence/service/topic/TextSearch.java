package io.whence.service.topic;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Searches values for text. A value matches if it contains the text's bytes, or if it is JSON and
 * differs from such a value only in spacing and escapes. Immutable.
 */
final class TextSearch {
  /** The text as Latin-1, which maps each byte to one character. */
  private final String substring;

  private final boolean hasJsonSyntax;

  /**
   * The text may be the plain contents of a string, or JSON that starts inside or outside a string.
   * This holds each distinct reading as {@link JsonSymbols}.
   */
  private final Reading[] readings;

  TextSearch(byte[] text) {
    substring = new String(text, ISO_8859_1);
    hasJsonSyntax = substring.chars().anyMatch(c -> c == '\\' || JsonSymbols.isPunctuation(c));
    // Spaces in text without any JSON syntax are meant literally.
    readings =
        (hasJsonSyntax
                ? Stream.of(substring, symbols(text, true), symbols(text, false))
                : Stream.of(substring))
            .distinct()
            .map(Reading::new)
            .toArray(Reading[]::new);
  }

  private static String symbols(byte[] text, boolean startsInString) {
    JsonSymbols symbols = new JsonSymbols(text, startsInString);
    int[] all =
        IntStream.iterate(symbols.next(), next -> next != JsonSymbols.END, last -> symbols.next())
            .toArray();
    return new String(all, 0, all.length);
  }

  boolean isIn(byte[] value) {
    String bytes = new String(value, ISO_8859_1);
    if (bytes.contains(substring)) {
      return true;
    }
    return (hasJsonSyntax || bytes.indexOf('\\') >= 0)
        && isInSymbols(value)
        && JsonValues.isJson(value);
  }

  private boolean isInSymbols(byte[] value) {
    JsonSymbols symbols = new JsonSymbols(value, false);
    int[] matched = new int[readings.length];
    for (int symbol = symbols.next(); symbol != JsonSymbols.END; symbol = symbols.next()) {
      for (int i = 0; i < readings.length; i++) {
        matched[i] = readings[i].advance(matched[i], symbol);
        if (matched[i] == readings[i].symbols.length()) {
          return true;
        }
      }
    }
    return false;
  }

  /** A Knuth-Morris-Pratt pattern, which searches a stream without copying it. */
  private static final class Reading {
    final String symbols;

    /** For each prefix, the length of its longest proper suffix that is also a prefix. */
    private final int[] fallback;

    Reading(String symbols) {
      this.symbols = symbols;
      fallback = new int[symbols.length()];
      for (int i = 1; i < fallback.length; i++) {
        fallback[i] = advance(fallback[i - 1], symbols.charAt(i));
      }
    }

    /** Returns how many symbols match after the next one, given how many matched before it. */
    int advance(int matchedBefore, int symbol) {
      int matched = matchedBefore;
      while (matched > 0 && symbols.charAt(matched) != symbol) {
        matched = fallback[matched - 1];
      }
      return symbols.charAt(matched) == symbol ? matched + 1 : 0;
    }
  }
}
