package io.whence.time;

import io.whence.time.TimeFormatException.Setting;
import java.math.BigDecimal;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses epoch times, and rejects numbers that are probably not exact epoch times, such as the date
 * 20240309. If {@code allowDateLikeDigits} is true, digits that look like a date are accepted as
 * epoch milliseconds. Immutable.
 */
record EpochParser(Optional<EpochUnit> unit, boolean allowDateLikeDigits) {
  private static final Pattern NUMBER =
      Pattern.compile(
          "(?:CreateTime: ?|LogAppendTime: ?|@)?"
              + "(?<whole>[+-]?(?:\\d{1,3}(?<separator>[,._ '’])\\d{3}(?:\\k<separator>\\d{3})+|\\d+))"
              + "(?:[.,](?<fraction>\\d+)|L)?");
  private static final String YEAR = "(19[7-9]\\d|20\\d\\d)";
  private static final String MONTH = "(0[1-9]|1[0-2])";
  private static final String DAY = "(0[1-9]|[12]\\d|3[01])";
  private static final String HOUR_AND_MINUTE = "([01]\\d|2[0-4])[0-5]\\d";

  /**
   * Matches digit strings that look like a calendar date, such as 20240309. It never matches 13
   * digits, which is the length of epoch milliseconds from 2001 to 2286.
   */
  private static final Pattern DATE_LIKE_DIGITS =
      Pattern.compile(
          String.join(
              "|",
              YEAR + MONTH + DAY + "(\\d{2}|\\d{4}|\\d{6}|\\d{9})?",
              DAY + DAY + YEAR + HOUR_AND_MINUTE + "(\\d{2})?",
              "\\d{2}" + MONTH + DAY + HOUR_AND_MINUTE + "[0-5]\\d"));

  Optional<ParsedTime> parse(String text) {
    if (text.matches("\\d[.,]\\d+[Ee]\\+?\\d+")) {
      throw new TimeFormatException(
          "is in scientific notation and may be rounded; copy all digits");
    }
    Matcher number = NUMBER.matcher(text);
    if (!number.matches()) {
      return Optional.empty();
    }
    String whole = number.group("whole").replaceAll("[^\\d-]", "");
    String fraction = number.group("fraction");
    BigDecimal count = new BigDecimal(fraction == null ? whole : whole + "." + fraction);
    // GNU date and systemd write epoch seconds as @1709949600.
    Optional<EpochUnit> explicitUnit =
        text.startsWith("@") ? Optional.of(unit.orElse(EpochUnit.s)) : unit;
    if (explicitUnit.isPresent()) {
      return Optional.of(
          new ParsedTime.Epoch(explicitUnit.get().instant(count), explicitUnit.get()));
    }
    if (!allowDateLikeDigits && DATE_LIKE_DIGITS.matcher(whole).matches()) {
      throw new TimeFormatException(
          "looks like a calendar date, but digits are read as epoch time; write a date as"
              + " 2024-03-09T02:00",
          Setting.UNIT);
    }
    try {
      return Optional.of(new ParsedTime.EpochMillis(count.longValueExact()));
    } catch (ArithmeticException e) {
      throw new TimeFormatException(
          fraction == null ? "is too large for milliseconds" : "has a fraction but no unit",
          Setting.UNIT);
    }
  }
}
