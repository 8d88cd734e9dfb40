package io.whence.cli.options;

import io.whence.cli.output.BadInputException;
import io.whence.v1.LocalTime;
import io.whence.v1.LocalTimeChoice;
import io.whence.v1.TimePoint;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.zone.ZoneOffsetTransition;

/**
 * Converts a time argument to an instant on the client, using the same rules as the server. This is
 * needed for request fields that accept only absolute times.
 */
public final class ClientTime {
  // As epoch milliseconds, these limits fall in the years 1973 and 5138. Values outside this range
  // are probably seconds or microseconds.
  private static final long MIN_PLAUSIBLE_MS = 100_000_000_000L;
  private static final long MAX_PLAUSIBLE_MS = 100_000_000_000_000L;

  private ClientTime() {}

  /** Returns the value of the option {@code optionName} as epoch milliseconds, rounded down. */
  public static long epochMs(String optionName, String text, TimeOptions options, Instant now) {
    TimePoint point = TimeArgument.parse(optionName, text, options).point();
    try {
      return instant(optionName, point, options, now).toEpochMilli();
    } catch (DateTimeException | ArithmeticException e) {
      throw new BadInputException(optionName, optionName + " '" + text + "': " + e.getMessage());
    }
  }

  static Instant instant(String optionName, TimePoint point, TimeOptions options, Instant now) {
    return switch (point.getFormCase()) {
      case EPOCH_MS -> {
        requirePlausible(optionName, point.getEpochMs(), options);
        yield Instant.ofEpochMilli(point.getEpochMs());
      }
      case TIMESTAMP ->
          Instant.ofEpochSecond(point.getTimestamp().getSeconds(), point.getTimestamp().getNanos());
      case RFC3339 -> OffsetDateTime.parse(point.getRfc3339()).toInstant();
      case LOCAL_TIME -> resolveLocalTime(optionName, point.getLocalTime());
      case AGO ->
          now.minusSeconds(point.getAgo().getSeconds()).minusNanos(point.getAgo().getNanos());
      case FORM_NOT_SET -> throw new IllegalStateException(optionName + " has no time");
    };
  }

  static void requirePlausible(String optionName, long epochMs, TimeOptions options) {
    boolean plausible = epochMs >= MIN_PLAUSIBLE_MS && epochMs < MAX_PLAUSIBLE_MS;
    if (!plausible && !options.allowUnusualTime()) {
      throw new BadInputException(
          optionName,
          optionName
              + " "
              + epochMs
              + " would be "
              + Instant.ofEpochMilli(epochMs)
              + " in milliseconds; specify the unit with --unit, or accept this time with"
              + " --allow-unusual-time");
    }
  }

  private static Instant resolveLocalTime(String optionName, LocalTime time) {
    String text = time.getDateTime();
    ZoneId zone = ZoneId.of(time.getZone());
    LocalDateTime dateTime =
        text.contains("T") ? LocalDateTime.parse(text) : LocalDate.parse(text).atStartOfDay();
    ZoneOffsetTransition transition = zone.getRules().getTransition(dateTime);
    if (transition == null) {
      return dateTime.atZone(zone).toInstant();
    }
    if (time.getChoice() != LocalTimeChoice.LOCAL_TIME_CHOICE_UNSPECIFIED) {
      Instant withOffsetBefore = dateTime.toInstant(transition.getOffsetBefore());
      Instant withOffsetAfter = dateTime.toInstant(transition.getOffsetAfter());
      boolean earlier = time.getChoice() == LocalTimeChoice.LOCAL_TIME_CHOICE_EARLIER;
      return withOffsetBefore.isBefore(withOffsetAfter) == earlier
          ? withOffsetBefore
          : withOffsetAfter;
    }
    // A date without a time means the start of that day, even if the clocks change at midnight.
    ZonedDateTime start = dateTime.toLocalDate().atStartOfDay(zone);
    if (!text.contains("T") && start.toLocalDate().equals(dateTime.toLocalDate())) {
      return start.toInstant();
    }
    throw new BadInputException(
        optionName,
        optionName
            + " '"
            + text
            + "' "
            + (transition.isGap() ? "does not exist" : "occurs twice")
            + " in "
            + zone
            + " because of a clock change; add --on-clock-change earlier|later");
  }
}
