package io.whence.cli.options;

import io.whence.cli.output.BadInputException;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/** Compiles the patterns that select topics and groups by name. */
public final class NamePattern {
  private NamePattern() {}

  /**
   * Compiles a glob, such as {@code orders-*}, or a regular expression. The text is treated as a
   * regular expression if it contains {@code .*} or any regular expression syntax other than a dot
   * and the wildcards {@code *} and {@code ?}.
   */
  public static Pattern of(String option, String text) {
    boolean glob = text.matches("[\\w.*?-]+") && !text.contains(".*");
    return regex(
        option, glob ? text.replace(".", "\\.").replace('?', '.').replace("*", ".*") : text);
  }

  static Pattern regex(String option, String regex) {
    try {
      return Pattern.compile(regex);
    } catch (PatternSyntaxException e) {
      throw new BadInputException(
          option,
          option + " '" + regex + "' is not a valid regular expression: " + e.getDescription());
    }
  }
}
