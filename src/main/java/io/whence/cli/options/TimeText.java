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
 * A time argument converted for a request. Immutable.
 *
 * @param note how the argument was interpreted, or empty if that is obvious
 */
public record TimeText(TimePoint point, String note) {
  /** Parses the value of the option {@code field}. */
  public static TimeText parse(String field, String text, TimeOptions options) {
    ParsedTime time = parseOption(field, text, options::parse);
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
              .setDateTime(local.date() + local.time().map(clock -> "T" + clock).orElse(""))
              .setZone(local.zone().getId())
              .setChoice(options.choice()));
    } else {
      point.mergeFrom(ago(((ParsedTime.Ago) time).duration()));
    }
    return new TimeText(point.build(), DisplayText.printable(note));
  }

  /** Returns a time relative to the server's clock. */
  static TimePoint ago(Duration span) {
    return TimePoint.newBuilder()
        .setAgo(
            com.google.protobuf.Duration.newBuilder()
                .setSeconds(span.getSeconds())
                .setNanos(span.getNano()))
        .build();
  }

  /** Runs a parser and restates its error in terms of command-line options. */
  static <T> T parseOption(String field, String text, Function<String, T> parser) {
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
          field, field + " '" + DisplayText.truncate(text, 80) + "' " + e.getMessage() + remedy);
    }
  }
}
