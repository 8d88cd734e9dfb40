package io.whence.time;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.DateTimeException;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses durations such as {@code 1h30m}, {@code 1.5 hours} and {@code PT2H}. A day is 24 hours.
 */
public final class DurationParser {
  private static final Pattern AMOUNT_AND_UNIT =
      Pattern.compile("(?i)\\G(\\d*\\.\\d+|\\d+(?:,\\d{1,2})?|an?(?= )) ?([a-z]+),? ?(?:and )?");

  /**
   * Matches an uppercase M that could mean minutes or months. Grafana and Elasticsearch use it for
   * months. An M that follows hours or precedes seconds can only mean minutes.
   */
  private static final Pattern AMBIGUOUS_M =
      Pattern.compile("[^hH]*\\d ?M(?![a-zA-Z]| ?\\d+ ?[sS]).*");

  private DurationParser() {}

  /**
   * Returns a non-negative duration, or empty if the text is not one.
   *
   * @throws TimeFormatException if the text is too long or its unit is ambiguous
   */
  public static Optional<Duration> parse(String text) {
    String cleaned = PastedText.clean(text);
    try {
      return cleaned.matches("[Pp].*")
          ? Optional.of(Duration.parse(cleaned)).filter(duration -> !duration.isNegative())
          : sumComponents(cleaned);
    } catch (DateTimeException | ArithmeticException e) {
      return Optional.empty();
    }
  }

  static Duration ofSeconds(BigDecimal seconds) {
    BigDecimal whole = seconds.setScale(0, RoundingMode.FLOOR);
    return Duration.ofSeconds(
        whole.longValueExact(), seconds.subtract(whole).movePointRight(9).longValue());
  }

  private static Optional<Duration> sumComponents(String text) {
    BigDecimal millis = BigDecimal.ZERO;
    Matcher component = AMOUNT_AND_UNIT.matcher(text);
    do {
      OptionalLong unit = component.find() ? unitMillis(component.group(2)) : OptionalLong.empty();
      if (unit.isEmpty()) {
        return Optional.empty();
      }
      BigDecimal count =
          new BigDecimal(component.group(1).replaceFirst("(?i)an?", "1").replace(',', '.'));
      millis = millis.add(count.multiply(BigDecimal.valueOf(unit.getAsLong())));
    } while (component.end() < text.length());
    if (AMBIGUOUS_M.matcher(text).matches()) {
      throw new TimeFormatException(
          "is ambiguous: M can mean minutes or months; use m for minutes, or days such as 30d");
    }
    return Optional.of(ofSeconds(millis.movePointLeft(3)));
  }

  private static OptionalLong unitMillis(String name) {
    return switch (name.toLowerCase(Locale.ROOT)) {
      case "ms", "msec", "millis", "millisecond", "milliseconds" -> OptionalLong.of(1);
      case "s", "sec", "secs", "second", "seconds" -> OptionalLong.of(1_000);
      case "m", "min", "mins", "minute", "minutes" -> OptionalLong.of(60_000);
      case "h", "hr", "hrs", "hour", "hours" -> OptionalLong.of(3_600_000);
      case "d", "day", "days" -> OptionalLong.of(86_400_000);
      case "w", "wk", "wks", "week", "weeks" -> OptionalLong.of(604_800_000);
      case "mo", "mon", "month", "months", "y", "yr", "yrs", "year", "years" ->
          throw new TimeFormatException(
              "is ambiguous: months and years vary in length; use days, such as 30d");
      default -> OptionalLong.empty();
    };
  }
}
