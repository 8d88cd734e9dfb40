package io.whence.service.request;

import io.whence.model.WhenceException;
import io.whence.v1.LocalTime;
import io.whence.v1.LocalTimeChoice;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRulesProvider;
import java.util.regex.Pattern;

/** Converts a local date and time in a time zone to an instant. */
final class LocalTimes {
  private static final Pattern OFFSET = Pattern.compile("Z|[+-][0-9]{2}:[0-9]{2}");

  private LocalTimes() {}

  /**
   * Converts a local time. A malformed time is rejected. A time that is repeated or skipped by a
   * clock change, such as daylight saving time, is also rejected unless the request sets {@code
   * choice}.
   */
  static Instant instant(LocalTime time, FieldPath field) {
    ZoneId zone = zone(time.getZone(), field.child("zone"));
    FieldPath textField = field.child("date_time");
    if (time.getDateTime().isEmpty()) {
      throw BadRequests.missing(textField, "specify a date and time, such as 2024-03-09T14:00:00");
    }
    try {
      return instant(Rfc3339.local(time.getDateTime()), zone, time, textField);
    } catch (DateTimeException e) {
      throw BadRequests.invalidTime(textField, time.getDateTime(), String.valueOf(e.getMessage()));
    }
  }

  private static Instant instant(
      Rfc3339.Local local, ZoneId zone, LocalTime time, FieldPath field) {
    LocalDateTime dateTime = local.dateTime();
    if (local.dateOnly()) {
      ZonedDateTime start = dateTime.toLocalDate().atStartOfDay(zone);
      // A time zone can skip a whole date (Samoa skipped 2011-12-30). Such a date has no start of
      // day, and is handled below as a skipped time.
      if (start.toLocalDate().equals(dateTime.toLocalDate())) {
        return start.toInstant();
      }
    }
    ZoneOffsetTransition change = zone.getRules().getTransition(dateTime);
    return change == null
        ? dateTime.atZone(zone).toInstant()
        : resolveClockChange(dateTime, change, time, field);
  }

  private static Instant resolveClockChange(
      LocalDateTime dateTime, ZoneOffsetTransition change, LocalTime time, FieldPath field) {
    Instant withOffsetBefore = dateTime.toInstant(change.getOffsetBefore());
    Instant withOffsetAfter = dateTime.toInstant(change.getOffsetAfter());
    Instant earlier =
        withOffsetBefore.isBefore(withOffsetAfter) ? withOffsetBefore : withOffsetAfter;
    Instant later = withOffsetBefore.isBefore(withOffsetAfter) ? withOffsetAfter : withOffsetBefore;
    if (time.getChoice() == LocalTimeChoice.LOCAL_TIME_CHOICE_EARLIER) {
      return earlier;
    }
    if (time.getChoice() == LocalTimeChoice.LOCAL_TIME_CHOICE_LATER) {
      return later;
    }
    throw BadRequests.invalidTime(
        field,
        time.getDateTime(),
        "'"
            + time.getDateTime()
            + "' in "
            + time.getZone()
            + (change.isGap() ? " is skipped by" : " happens twice at")
            + " a clock change: it could mean "
            + earlier
            + " (EARLIER) or "
            + later
            + " (LATER); set choice");
  }

  private static ZoneId zone(String name, FieldPath field) {
    if (name.isEmpty()) {
      throw BadRequests.missing(field, "specify an IANA time zone, such as Asia/Shanghai or UTC");
    }
    try {
      if (OFFSET.matcher(name).matches()) {
        return ZoneOffset.of(name);
      }
      if (ZoneRulesProvider.getAvailableZoneIds().contains(name)) {
        return ZoneId.of(name);
      }
    } catch (DateTimeException e) {
      throw unknownZone(name, field);
    }
    throw unknownZone(name, field);
  }

  private static WhenceException unknownZone(String name, FieldPath field) {
    return BadRequests.invalidTime(
        field,
        name,
        "'"
            + BadRequests.truncateForDisplay(name)
            + "' is not a time zone; use an IANA name such as Asia/Shanghai (abbreviations are"
            + " ambiguous), UTC, or an offset such as +08:00");
  }
}
