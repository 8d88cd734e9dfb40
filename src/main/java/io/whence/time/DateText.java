package io.whence.time;

import java.time.LocalDate;
import java.time.Month;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A calendar date parsed from the start of a string. Immutable.
 *
 * @param rest the text after the date
 */
record DateText(LocalDate date, String rest) {
  private static final String YEAR = "(?<year>\\d{4})";
  private static final String DAY = "(?<day>\\d{1,2})(?:st|nd|rd|th)?";
  private static final String MONTH_NAME = "(?<month>[a-z]{3,9})\\.?";
  private static final Pattern WEEKDAY =
      Pattern.compile("(?i)(mon|tue|wed|thu|fri|sat|sun)[a-z]*\\.?,? ");

  /**
   * Matches the output of the date command, git log and java.util.Date, which print the year after
   * the time.
   */
  private static final Pattern YEAR_AFTER_TIME =
      Pattern.compile("(?i)^([a-z]+ \\d{1,2}|\\d{1,2} [a-z]+) (\\d{1,2}:.*?) (\\d{4})\\b");

  private static final Pattern YEAR_LAST = layout("(\\d{1,2})[-/.](\\d{1,2})[-/.]" + YEAR);
  private static final List<Pattern> LAYOUTS =
      List.of(
          layout(YEAR + "[-/.年](?<month>\\d{1,2}|[a-z]{3})[-/.月]" + DAY + "日?"),
          layout(YEAR + "(?<month>\\d{2})(?<day>\\d{2})"),
          layout(MONTH_NAME + " " + DAY + ",? " + YEAR),
          layout(DAY + "\\.?[-/ ]" + MONTH_NAME + ",?[-/ ]" + YEAR));

  private static Pattern layout(String regex) {
    return Pattern.compile("(?i)" + regex + "(?<rest>(?:(?<=日)|(?!\\d)).*)");
  }

  static DateText parse(String text) {
    Matcher weekday = WEEKDAY.matcher(text);
    if (!weekday.lookingAt()) {
      return withoutWeekday(text);
    }
    DateText parsed = withoutWeekday(text.substring(weekday.end()));
    if (!abbreviates(weekday.group(1), parsed.date.getDayOfWeek())) {
      throw new TimeFormatException(
          "has a weekday that does not match " + parsed.date + "; correct or remove it");
    }
    return parsed;
  }

  private static DateText withoutWeekday(String text) {
    String yearBeforeTime = YEAR_AFTER_TIME.matcher(text).replaceFirst("$1 $3 $2");
    for (Pattern layout : LAYOUTS) {
      Matcher fields = layout.matcher(yearBeforeTime);
      if (fields.matches()) {
        return of(fields, month(fields.group("month")), Integer.parseInt(fields.group("day")));
      }
    }
    Matcher fields = YEAR_LAST.matcher(text);
    if (!fields.matches()) {
      throw incompleteDateError(text);
    }
    int first = Integer.parseInt(fields.group(1));
    int second = Integer.parseInt(fields.group(2));
    if (first != second && Math.max(first, second) <= 12) {
      throw new TimeFormatException(
          "is ambiguous: the day or the month could come first; write the date as YYYY-MM-DD");
    }
    return of(fields, Math.min(first, second), Math.max(first, second));
  }

  private static DateText of(Matcher fields, int month, int day) {
    return new DateText(
        LocalDate.of(Integer.parseInt(fields.group("year")), month, day), fields.group("rest"));
  }

  private static TimeFormatException incompleteDateError(String text) {
    if (text.matches("(?i)\\d{1,2}(:\\d{2}| ?[ap]m).*")) {
      return new TimeFormatException("has no date; start it with a date, 'today' or 'yesterday'");
    }
    if (text.matches("(?i)([a-z]{3} \\d{1,2}|\\d{1,2}[-/.]\\w{1,3}([-/.]\\d{2})?)(,? .*)?")) {
      return new TimeFormatException("has no four-digit year; write the date as YYYY-MM-DD");
    }
    return TimeFormatException.unrecognized();
  }

  private static int month(String text) {
    return Character.isDigit(text.charAt(0))
        ? Integer.parseInt(text)
        : Stream.of(Month.values())
            .filter(month -> abbreviates(text, month))
            .findFirst()
            .orElseThrow(TimeFormatException::unrecognized)
            .getValue();
  }

  private static boolean abbreviates(String text, Enum<?> value) {
    return value.name().startsWith(text.toUpperCase(Locale.ROOT));
  }
}
