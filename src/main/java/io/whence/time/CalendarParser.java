package io.whence.time;

import io.whence.time.TimeFormatException.Setting;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Parses text that consists of a date, an optional time of day and an optional time zone.
 * Immutable.
 */
record CalendarParser(Optional<ZoneId> defaultZone, Instant now) {
  private static final List<String> RELATIVE_DAY_NAMES = List.of("yesterday", "today", "tomorrow");
  private static final Pattern NAMED_DAY =
      Pattern.compile("(?i)(?:(.+) )?(" + String.join("|", RELATIVE_DAY_NAMES) + ")\\b(.*)");

  /**
   * Matches a UTC offset with an optional suffix. Java, JavaScript and Go print a zone name after
   * the offset, and Go also prints its monotonic clock reading.
   */
  private static final Pattern OFFSET =
      Pattern.compile(
          "(?i)\\(?("
              + ZoneParser.OFFSET
              + ")"
              + "(?:\\[[\\w/+:-]+| \\([\\p{L} ]+|(?<=\\d) (?![ap]m\\b)[a-z][a-z/_]+|(?<=\\d{4}) [+-]\\d{2,4})?"
              + "(?: m=[+-][\\d.]+)?");

  private static final Pattern REGION = Pattern.compile("(?i)[\\[(]?([a-z]+/[\\w/+-]+)");

  ParsedTime parse(String text) {
    Matcher namedDay = NAMED_DAY.matcher(text);
    if (!namedDay.matches()) {
      return parseDate(text);
    }
    String time = Objects.requireNonNullElse(namedDay.group(1), "") + namedDay.group(3);
    ClockText clock = ClockText.parse(time.replaceFirst("(?i)\\bnoon\\b", "12:00"));
    int dayOffset = RELATIVE_DAY_NAMES.indexOf(namedDay.group(2).toLowerCase(Locale.ROOT)) - 1;
    return combine(LocalDate.ofInstant(now, zone(clock.zone())).plusDays(dayOffset), clock);
  }

  /** Parses text that has a calendar date, and so does not depend on the current time. */
  ParsedTime parseDate(String text) {
    DateText date = DateText.parse(text);
    return combine(date.date(), ClockText.parse(date.rest()));
  }

  private ParsedTime combine(LocalDate date, ClockText clock) {
    ZoneId zone = zone(clock.zone());
    ZonedDateTime time = date.atTime(clock.time().orElse(LocalTime.MIDNIGHT)).atZone(zone);
    if (OFFSET.matcher(clock.zone()).matches()) {
      return new ParsedTime.Absolute(time.toOffsetDateTime());
    }
    if (!isAbbreviation(clock.zone())) {
      return new ParsedTime.Local(date, clock.time(), zone);
    }
    DateTimeFormatter abbreviation = DateTimeFormatter.ofPattern("z", Locale.US);
    List<ZonedDateTime> matches =
        Stream.of(time, time.withLaterOffsetAtOverlap())
            .distinct()
            .filter(candidate -> clock.time().map(candidate.toLocalTime()::equals).orElse(true))
            .filter(candidate -> abbreviation.format(candidate).equalsIgnoreCase(clock.zone()))
            .toList();
    if (matches.size() != 1) {
      throw ambiguousZoneError(clock.zone());
    }
    return new ParsedTime.Absolute(matches.get(0).toOffsetDateTime());
  }

  private ZoneId zone(String text) {
    Matcher offset = OFFSET.matcher(text);
    if (offset.matches()) {
      return ZoneParser.offset(offset.group(1));
    }
    Matcher region = REGION.matcher(text);
    if (region.matches()) {
      return ZoneParser.parse(region.group(1));
    }
    if (isAbbreviation(text)) {
      return defaultZone.orElseThrow(() -> ambiguousZoneError(text));
    }
    if (!text.isEmpty()) {
      throw TimeFormatException.unrecognized();
    }
    return defaultZone.orElseThrow(
        () ->
            new TimeFormatException(
                "has no time zone; append UTC or an offset such as +02:00", Setting.ZONE));
  }

  private static boolean isAbbreviation(String text) {
    return text.matches("[A-Za-z]{2,5}");
  }

  private static TimeFormatException ambiguousZoneError(String abbreviation) {
    return new TimeFormatException(
        "has the abbreviation "
            + abbreviation
            + ", which is ambiguous unless the selected time zone uses it at that time; replace it with an"
            + " offset such as +02:00",
        Setting.ZONE);
  }
}
