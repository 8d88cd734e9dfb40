package io.whence.time;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.Optional;

/**
 * A parsed time. The service layer later resolves relative times and daylight saving transitions.
 * Immutable.
 */
public sealed interface ParsedTime {
  /**
   * An integer that was given without a unit. The caller must check that it is a plausible time in
   * epoch milliseconds.
   */
  record EpochMillis(long value) implements ParsedTime {}

  /** An epoch time with an explicit unit. */
  record Epoch(Instant instant, EpochUnit unit) implements ParsedTime {}

  /** A date and time with a UTC offset. */
  record Absolute(OffsetDateTime dateTime) implements ParsedTime {}

  /**
   * A wall-clock time, or the start of a day. A daylight saving transition can make it ambiguous or
   * nonexistent.
   */
  record Local(LocalDate date, Optional<LocalTime> time, ZoneId zone) implements ParsedTime {}

  /** A non-negative duration before the current time. */
  record Ago(Duration duration) implements ParsedTime {}
}
