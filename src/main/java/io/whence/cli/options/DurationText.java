package io.whence.cli.options;

import io.whence.time.DurationParser;
import io.whence.time.TimeFormatException;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/** Parses timeouts and intervals, where M can only mean minutes. */
public final class DurationText {
  private DurationText() {}

  /** Returns a non-negative duration, or empty if the text is not one. */
  public static Optional<Duration> parse(String text) {
    try {
      return DurationParser.parse(text.toLowerCase(Locale.ROOT));
    } catch (TimeFormatException e) {
      return Optional.empty(); // The caller's error names the option's valid range.
    }
  }
}
