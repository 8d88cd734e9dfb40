package io.whence.cli.options;

import io.whence.cli.output.BadInputException;
import io.whence.time.DurationParser;
import io.whence.time.TimeFormatException;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/** Parses timeouts and intervals. Units are case-insensitive, so M means minutes, never months. */
public final class DurationText {
  private DurationText() {}

  /** Parses an option's value, which must be between {@code min} and {@code max}, inclusive. */
  public static Duration parseInRange(
      String option, String text, String min, String max, String example) {
    return parse(text)
        .filter(duration -> duration.compareTo(parse(min).orElseThrow()) >= 0)
        .filter(duration -> duration.compareTo(parse(max).orElseThrow()) <= 0)
        .orElseThrow(
            () ->
                new BadInputException(
                    option,
                    "%s '%s': expected a duration from %s to %s, such as %s"
                        .formatted(option, text, min, max, example)));
  }

  /** Parses a non-negative duration. Returns empty if the text is not a valid duration. */
  public static Optional<Duration> parse(String text) {
    try {
      return DurationParser.parse(text.toLowerCase(Locale.ROOT));
    } catch (TimeFormatException e) {
      return Optional.empty(); // The caller reports the error, with the option's valid range.
    }
  }
}
