package io.whence.time;

import java.text.Normalizer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Removes what copying adds to a time: quotes, brackets, typography and URL encoding. */
final class PastedText {
  private static final int MAX_CHARACTERS = 200;
  private static final String QUOTES = "[\"'`‘’“”„«»]";
  private static final Pattern WRAPPED =
      Pattern.compile("(?:" + QUOTES + "|[ \\[(<])*(.*?)(?:" + QUOTES + "|[ \\])>,;.])*");

  private PastedText() {}

  /** Also removes the closing bracket of a trailing {@code [Asia/Shanghai]} or {@code (CET)}. */
  static String clean(String text) {
    if (text.length() > MAX_CHARACTERS) {
      throw new TimeFormatException("exceeds the limit of " + MAX_CHARACTERS + " characters");
    }
    String plain =
        Normalizer.normalize(text, Normalizer.Form.NFKC)
            .replaceAll("\\p{Cf}", "")
            .replaceAll("[\\p{Pd}−]", "-")
            .replaceAll("%3[Aa]", ":")
            .replaceAll("%2[Bb]", "+")
            .replace("%20", " ")
            .replaceAll("[\\h\\v]+", " ");
    Matcher wrapped = WRAPPED.matcher(plain);
    return wrapped.matches() ? wrapped.group(1) : plain;
  }
}
