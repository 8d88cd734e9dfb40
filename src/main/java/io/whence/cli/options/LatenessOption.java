package io.whence.cli.options;

import io.whence.cli.output.BadInputException;
import io.whence.cli.output.DisplayText;
import io.whence.time.DurationParser;
import java.time.Duration;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * Limits the search for late records, whose timestamps are older than those of preceding records.
 * Populated by picocli.
 */
public final class LatenessOption {
  private static final String NAME = "--max-lateness";
  private static final Duration MAX_LATENESS = Duration.ofDays(36_500);

  @Option(
      names = NAME,
      paramLabel = "SPAN",
      description =
          "When scanning unindexed offsets, assume that timestamps are out of order by at most"
              + " SPAN, such as 1h."
              + " This downloads less data, but the result is marked as bounded (possibly inexact).")
  private @Nullable String maxLatenessText;

  /** Returns the maximum lateness in milliseconds, or empty if the option was not given. */
  public OptionalLong millis() {
    String text = maxLatenessText;
    if (text == null) {
      return OptionalLong.empty();
    }
    return OptionalLong.of(
        TimeArgument.parseOption(
                NAME, text.strip().equals("0") ? "0s" : text, DurationParser::parse)
            .filter(duration -> duration.compareTo(MAX_LATENESS) <= 0)
            .orElseThrow(
                () ->
                    new BadInputException(
                        NAME,
                        "%s '%s': expected a duration of up to 100 years, such as 10m or 1h"
                            .formatted(NAME, DisplayText.truncate(text, 80))))
            .toMillis());
  }
}
