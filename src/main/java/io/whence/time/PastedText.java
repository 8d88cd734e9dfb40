package io.whence.time;

import java.text.Normalizer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Cleans up a pasted time by removing surrounding quotes and brackets, normalizing typographic
 * dashes and spaces, and decoding common URL escapes.
 */
final class PastedText {
  private static final int MAX_CHARACTERS = 200;
  private static final String QUOTES = "[\"'`‘’“”„«»]";
  private static final Pattern WRAPPED =
      Pattern.compile("(?:" + QUOTES + "|[ \\[(<])*(.*?)(?:" + QUOTES + "|[ \\])>,;.])*");

  /**
   * Matches a time range such as {@code 14:00-15:00}. Timestamps with a negative UTC offset, such
   * as {@code 14:00:00-05:00} or {@code 14:00 -0500}, do not match, because the offset follows
   * seconds or a space.
   */
  private static final Pattern RANGE =
      Pattern.compile(
          "(?i)(?<![\\d:.])\\d{1,2}(?::\\d{2}|(?::\\d{2})? ?[ap]\\.?m\\.?)(?:- ?| - )\\d{1,2}(?!\\d)");

  private static final Pattern ISO_WITH_OFFSET =
      Pattern.compile(
          "(?i)\\d{4,9}-\\d{2}-\\d{2}[T ]\\d{2}:\\d{2}-\\d{2}(?::\\d{2})?(?: ?[\\[(].*)?");
  private static final Pattern RANGE_DASH = Pattern.compile(":\\d{2}[‒–—―]");

  private PastedText() {}

  /**
   * Returns the cleaned text. Because surrounding brackets are removed, a trailing time zone such
   * as {@code [Asia/Shanghai]} or {@code (CET)} loses its closing bracket.
   */
  static String clean(String text) {
    if (text.length() > MAX_CHARACTERS) {
      throw new TimeFormatException("exceeds the limit of " + MAX_CHARACTERS + " characters");
    }
    String normalized =
        Normalizer.normalize(text, Normalizer.Form.NFKC)
            .replaceAll("\\p{Cf}", "")
            .replaceAll("[\\p{Pd}−]", "-")
            .replaceAll("%3[Aa]", ":")
            .replaceAll("%2[Bb]", "+")
            .replace("%20", " ")
            .replaceAll("[\\h\\v]+", " ");
    Matcher wrapped = WRAPPED.matcher(normalized);
    return wrapped.matches() ? wrapped.group(1) : normalized;
  }

  /** Rejects a range such as {@code 14:00-15:00}, whose end would be read as a UTC offset. */
  static void rejectRange(String original, String cleaned) {
    boolean isIsoTimestamp =
        ISO_WITH_OFFSET.matcher(cleaned).matches() && !RANGE_DASH.matcher(original).find();
    if (!isIsoTimestamp && RANGE.matcher(cleaned).find()) {
      throw new TimeFormatException(
          "looks like a time range; specify its start and end separately, or write a UTC offset"
              + " as UTC-05:00");
    }
  }
}
