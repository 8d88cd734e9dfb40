package io.whence.time;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses times from logs, dashboards, databases and shells. Rejects input with more than one
 * plausible meaning. Immutable.
 *
 * @param zone the zone for times that do not specify one
 * @param unit the unit of epoch times
 * @param allowDateLikeDigits whether to read digits as epoch milliseconds even if they look like a
 *     calendar date
 * @param now the current time, against which {@code yesterday}, {@code today} and times such as
 *     {@code in 1h} are resolved
 */
public record TimeParser(
    Optional<ZoneId> zone, Optional<EpochUnit> unit, boolean allowDateLikeDigits, Instant now) {
  private static final Pattern FUTURE = Pattern.compile("(?i)(?:(?:now(?:\\(\\))? ?)?\\+|in )(.+)");
  private static final Pattern PAST_MARKER =
      Pattern.compile("(?i)^(?:(?:now(?:\\(\\))? ?)?-|last |past )|ago$");

  /**
   * Parses a time.
   *
   * @throws TimeFormatException if the text is invalid or ambiguous
   */
  public ParsedTime parse(String text) {
    return parse(
        text,
        cleaned ->
            parseRelative(cleaned).orElseGet(() -> new CalendarParser(zone, now).parse(cleaned)));
  }

  /** Like {@link #parse}, but rejects times that are relative to the current time. */
  public ParsedTime parseFixed(String text) {
    return parse(text, new CalendarParser(zone, now)::parseDate);
  }

  private ParsedTime parse(String text, Function<String, ParsedTime> unlessEpoch) {
    String cleaned = PastedText.clean(text);
    PastedText.rejectRange(text, cleaned);
    try {
      return new EpochParser(unit, allowDateLikeDigits)
          .parse(cleaned)
          .orElseGet(() -> unlessEpoch.apply(cleaned));
    } catch (DateTimeException | ArithmeticException e) {
      throw new TimeFormatException("does not exist: " + e.getMessage());
    }
  }

  /**
   * Parses a duration before now, such as {@code 1h}, {@code -1h}, {@code now-1h} or {@code 1h
   * ago}.
   */
  public static Optional<Duration> ago(String text) {
    return DurationParser.parse(PAST_MARKER.matcher(PastedText.clean(text)).replaceFirst(""));
  }

  private Optional<ParsedTime> parseRelative(String text) {
    // PastedText.clean has already removed the closing parenthesis of now().
    if (text.matches("(?i)now\\(?")) {
      return Optional.of(new ParsedTime.Ago(Duration.ZERO));
    }
    if (text.matches("(?i)(now|-\\d).*[/@][a-z]+")) {
      throw new TimeFormatException(
          "uses rounding, which is not supported; use 'today', 'yesterday' or an absolute time");
    }
    if (text.matches("(?i)\\d{10,} ?s[a-z]*|\\d{13,} ?(ms|milli)[a-z]*")) {
      throw new TimeFormatException(
          "is ambiguous: it could be an epoch time or a duration; remove the unit or add 'ago'",
          TimeFormatException.Setting.UNIT);
    }
    Matcher future = FUTURE.matcher(text);
    return future.matches()
        ? DurationParser.parse(future.group(1))
            .map(duration -> new ParsedTime.Absolute(now.plus(duration).atOffset(ZoneOffset.UTC)))
        : ago(text).map(ParsedTime.Ago::new);
  }
}
