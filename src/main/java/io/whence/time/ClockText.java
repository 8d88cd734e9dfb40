package io.whence.time;

import java.time.LocalTime;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The result of parsing the text after a date: an optional time of day and a time zone. Immutable.
 *
 * @param zone the remaining text, which is empty or must name a time zone
 */
record ClockText(Optional<LocalTime> time, String zone) {
  private static final String FRACTION = "(?:[.,](?<fraction>\\d{1,9}))?";
  private static final String SUFFIX = "(?!\\d)(?: ?(?<amPm>[ap])\\.?m\\b\\.?)? ?(?<zone>.*)";
  private static final List<Pattern> LAYOUTS =
      List.of(
          Pattern.compile(
              "(?i)(?:[T_:]|,? (?:[@-] |at )?)?(?<hour>\\d{1,2})"
                  + "(?::(?<minute>\\d{2})(?::(?<second>\\d{2})"
                  + FRACTION
                  + ")?|(?= ?[ap]\\.?m\\b))"
                  + SUFFIX),
          // The ISO 8601 basic format, and times in file names. A hyphen must be followed by six
          // digits, because a hyphen with four digits could be a UTC offset.
          Pattern.compile(
              "(?i)(?:[T_ ]|-(?=\\d{6}))(?<hour>\\d{2})(?<minute>\\d{2})(?:(?<second>\\d{2})"
                  + FRACTION
                  + ")?"
                  + SUFFIX),
          Pattern.compile(
              "(?i)[T_ -](?<hour>\\d{2})[-.](?<minute>\\d{2})[-.](?<second>\\d{2})"
                  + FRACTION
                  + SUFFIX));

  static ClockText parse(String text) {
    for (Pattern layout : LAYOUTS) {
      Matcher fields = layout.matcher(text);
      if (fields.matches()) {
        String nanos = Objects.requireNonNullElse(fields.group("fraction"), "") + "000000000";
        LocalTime time =
            LocalTime.of(
                hour(fields),
                number(fields, "minute"),
                number(fields, "second"),
                Integer.parseInt(nanos.substring(0, 9)));
        return new ClockText(Optional.of(time), fields.group("zone"));
      }
    }
    if (text.matches("-\\d.*")) {
      throw new TimeFormatException(
          "is ambiguous: a time or a UTC offset could follow the date; put T before a time"
              + " or a space before an offset");
    }
    return new ClockText(Optional.empty(), text.strip());
  }

  private static int hour(Matcher fields) {
    int hour = number(fields, "hour");
    String amPm = fields.group("amPm");
    if (amPm == null) {
      return hour;
    }
    if (hour < 1 || hour > 12) {
      throw new TimeFormatException("combines AM or PM with an hour outside 1 to 12");
    }
    return hour % 12 + (amPm.equalsIgnoreCase("p") ? 12 : 0);
  }

  private static int number(Matcher fields, String name) {
    return Integer.parseInt(Objects.requireNonNullElse(fields.group(name), "0"));
  }
}
