package io.whence.cli.options;

import com.google.protobuf.Timestamp;
import io.whence.cli.output.BadInputException;
import io.whence.cli.output.DisplayText;
import io.whence.time.ParsedTime;
import io.whence.time.TimeFormatException;
import io.whence.v1.LocalTime;
import io.whence.v1.TimePoint;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.function.Function;

/**
 * A command-line time argument, parsed into the {@code TimePoint} that requests use. Immutable.
 *
 * @param note an explanation of how the argument was interpreted, or empty if the argument was
 *     unambiguous
 */
public record TimeArgument(TimePoint point, String note) {
  /** Parses the value of the option {@code optionName}. */
  public static TimeArgument parse(String optionName, String text, TimeOptions options) {
    ParsedTime time = parseOption(optionName, text, options::parse);
    TimePoint.Builder point = TimePoint.newBuilder();
    String note = "";
    if (time instanceof ParsedTime.EpochMillis millis) {
      point.setEpochMs(millis.value());
    } else if (time instanceof ParsedTime.Epoch epoch) {
      Instant instant = epoch.instant();
      point.setTimestamp(
          Timestamp.newBuilder().setSeconds(instant.getEpochSecond()).setNanos(instant.getNano()));
      note = text.strip() + " interpreted as " + epoch.unit().plural() + " = " + instant;
    } else if (time instanceof ParsedTime.Absolute absolute) {
      point.setRfc3339(DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(absolute.dateTime()));
    } else if (time instanceof ParsedTime.Local local) {
      point.setLocalTime(
          LocalTime.newBuilder()
              .setDateTime(local.date() + local.time().map(timeOfDay -> "T" + timeOfDay).orElse(""))
              .setZone(local.zone().getId())
              .setChoice(options.localTimeChoice()));
    } else {
      point.mergeFrom(ago(((ParsedTime.Ago) time).duration()));
    }
    return new TimeArgument(point.build(), DisplayText.printable(note));
  }

  /** Returns a time point that is the given duration before the server's current time. */
  static TimePoint ago(Duration duration) {
    return TimePoint.newBuilder()
        .setAgo(
            com.google.protobuf.Duration.newBuilder()
                .setSeconds(duration.getSeconds())
                .setNanos(duration.getNano()))
        .build();
  }

  /**
   * Parses an option's value. If parsing fails, the error message names the option and, where
   * relevant, suggests --zone or --unit.
   */
  static <T> T parseOption(String optionName, String text, Function<String, T> parser) {
    try {
      return parser.apply(text);
    } catch (TimeFormatException e) {
      String remedy =
          switch (e.setting()) {
            case ZONE -> ", or set the zone, such as --zone Europe/Berlin";
            case UNIT -> "; for an epoch time, check --unit s|ms|us|ns";
            case NONE -> "";
          };
      throw new BadInputException(
          optionName,
          optionName + " '" + DisplayText.truncate(text, 80) + "' " + e.getMessage() + remedy);
    }
  }
}
