package io.whence.app.config;

import io.whence.lag.AllowedDelays;
import io.whence.time.DurationParser;
import io.whence.time.TimeFormatException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/** Parses {@link KafkaConfig#lagAllowedDelay}. */
public final class AllowedDelaySetting {
  private static final Duration MIN = Duration.ofSeconds(1);
  private static final Duration MAX = Duration.ofDays(365);

  private AllowedDelaySetting() {}

  /** Throws {@link IllegalArgumentException} for an invalid entry. */
  public static AllowedDelays of(KafkaConfig config) {
    return new AllowedDelays(
        config.lagAllowedDelay().orElse(List.of()).stream()
            .map(AllowedDelaySetting::parse)
            .toList());
  }

  private static Map.Entry<Pattern, Long> parse(String entry) {
    int split = entry.lastIndexOf('=');
    String regex = entry.substring(0, Math.max(0, split)).strip();
    Optional<Long> delayMs = millis(entry.substring(split + 1).strip().toLowerCase(Locale.ROOT));
    if (regex.isEmpty() || delayMs.isEmpty()) {
      throw new IllegalArgumentException(
          "'"
              + entry
              + "': expected REGEX=DELAY, such as etl-.*=90m, with a delay from 1s to 365d or none");
    }
    try {
      return Map.entry(Pattern.compile(regex, Pattern.DOTALL), delayMs.get());
    } catch (PatternSyntaxException e) {
      throw new IllegalArgumentException(
          "'" + regex + "': invalid regular expression: " + e.getDescription(), e);
    }
  }

  private static Optional<Long> millis(String text) {
    try {
      return text.equals("none")
          ? Optional.of(AllowedDelays.UNLIMITED)
          : DurationParser.parse(text)
              .filter(delay -> delay.compareTo(MIN) >= 0 && delay.compareTo(MAX) <= 0)
              .map(Duration::toMillis);
    } catch (TimeFormatException e) {
      return Optional.empty();
    }
  }
}
