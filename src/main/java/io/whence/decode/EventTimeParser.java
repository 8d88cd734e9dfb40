package io.whence.decode;

import io.whence.decode.EventTime.Unusable;
import io.whence.time.EpochUnit;
import io.whence.time.ParsedTime;
import io.whence.time.TimeFormatException;
import io.whence.time.TimeParser;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalQueries;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Converts epoch numbers and text to event times, without guessing a unit or a zone. Numbers and
 * ISO 8601 have a fast path, and other text goes to the {@link TimeParser} of the command line.
 * Immutable.
 */
record EventTimeParser(Optional<EpochUnit> unit, Optional<ZoneId> zone) {
  /** The maximum length of text that is parsed as a time. */
  static final int MAX_CHARS = 200;

  /**
   * The smallest number that is accepted as milliseconds without an explicit unit. If no unit is
   * configured, only 13-digit numbers are accepted. Such numbers are unambiguous, because in any
   * other unit they would denote a time in early 1970 or after the year 33,000.
   */
  private static final long MIN_MS_WITHOUT_UNIT = 1_000_000_000_000L;

  private static final long MAX_MS_WITHOUT_UNIT = 10 * MIN_MS_WITHOUT_UNIT - 1;
  private static final long YEAR_10000_MS = 253_402_300_800_000L;
  private static final Pattern NUMBER = Pattern.compile("-?\\d+(\\.\\d+)?([eE][+-]?\\d{1,2})?");
  private static final DateTimeFormatter ISO =
      new DateTimeFormatterBuilder()
          .parseCaseInsensitive()
          .append(DateTimeFormatter.ISO_LOCAL_DATE)
          .optionalStart()
          .appendLiteral('T')
          .append(DateTimeFormatter.ISO_LOCAL_TIME)
          .optionalStart()
          .parseLenient() // Accepts +01, +0100 and +01:00.
          .appendOffset("+HH", "Z")
          .parseStrict()
          .appendPattern("['['VV']']")
          .toFormatter(Locale.ROOT)
          .withResolverStyle(ResolverStyle.STRICT);

  /** Treats 0 as missing, because Protobuf and many producers write it for an unset field. */
  EventTime ofNumber(long epochValue) {
    if (epochValue == 0) {
      return Unusable.MISSING;
    } else if (unit.isEmpty()) {
      return epochValue >= MIN_MS_WITHOUT_UNIT && epochValue <= MAX_MS_WITHOUT_UNIT
          ? ofMillis(epochValue)
          : Unusable.NEEDS_UNIT;
    }
    return ofMillis(
        switch (unit.get()) {
          case s -> Math.max(-1, Math.min(epochValue, YEAR_10000_MS)) * 1_000;
          case ms -> epochValue;
          case us -> Math.floorDiv(epochValue, 1_000);
          case ns -> Math.floorDiv(epochValue, 1_000_000);
        });
  }

  EventTime ofText(String raw) {
    String text = raw.strip();
    if (text.isEmpty()) {
      return Unusable.MISSING;
    } else if (text.length() > MAX_CHARS) {
      return Unusable.NOT_A_TIME;
    } else if (NUMBER.matcher(text).matches()) {
      return ofDecimal(new BigDecimal(text));
    }
    try {
      // SQL and RFC 3339 allow a space in place of the T, and ISO 8601 allows a decimal comma.
      return ofIso(ISO.parse(text.replace(' ', 'T').replace(',', '.')));
    } catch (DateTimeException | ArithmeticException e) {
      return ofOtherSpelling(text);
    }
  }

  private EventTime ofOtherSpelling(String text) {
    ParsedTime parsed;
    try {
      parsed = new TimeParser(zone, unit, false, Instant.EPOCH).parseFixed(text);
    } catch (TimeFormatException e) {
      return switch (e.setting()) {
        case UNIT -> Unusable.NEEDS_UNIT;
        case ZONE -> zone.isEmpty() ? Unusable.NEEDS_ZONE : Unusable.NOT_A_TIME;
        case NONE -> Unusable.NOT_A_TIME;
      };
    }
    if (parsed instanceof ParsedTime.EpochMillis number) {
      return ofNumber(number.value());
    } else if (parsed instanceof ParsedTime.Epoch epoch) {
      return ofInstant(epoch.instant());
    } else if (parsed instanceof ParsedTime.Local local) {
      return ofLocal(local);
    }
    return ofInstant(((ParsedTime.Absolute) parsed).dateTime().toInstant());
  }

  private EventTime ofDecimal(BigDecimal epochValue) {
    if (epochValue.signum() < 0 || epochValue.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) > 0) {
      return unit.isEmpty() ? Unusable.NEEDS_UNIT : Unusable.OUT_OF_RANGE;
    }
    // The fractional part matters only for seconds. In other units, it is below one millisecond.
    EventTime truncated = ofNumber(epochValue.longValue());
    return truncated instanceof EventTime.Found && unit.equals(Optional.of(EpochUnit.s))
        ? ofMillis(epochValue.movePointRight(3).longValue())
        : truncated;
  }

  private EventTime ofIso(TemporalAccessor parsed) {
    LocalDate date = LocalDate.from(parsed);
    LocalTime time = parsed.query(TemporalQueries.localTime());
    ZoneOffset offset = parsed.query(TemporalQueries.offset());
    if (offset != null) {
      return ofInstant(date.atTime(time).toInstant(offset));
    }
    return zone.map(id -> ofLocal(new ParsedTime.Local(date, Optional.ofNullable(time), id)))
        .orElse(Unusable.NEEDS_ZONE);
  }

  private static EventTime ofLocal(ParsedTime.Local local) {
    if (local.time().isEmpty()) {
      return ofInstant(local.date().atStartOfDay(local.zone()).toInstant());
    }
    LocalDateTime time = local.date().atTime(local.time().get());
    List<ZoneOffset> offsets = local.zone().getRules().getValidOffsets(time);
    return offsets.size() == 1 ? ofInstant(time.toInstant(offsets.get(0))) : Unusable.AMBIGUOUS;
  }

  private static EventTime ofInstant(Instant time) {
    return Math.abs(time.getEpochSecond()) > YEAR_10000_MS / 1_000
        ? Unusable.OUT_OF_RANGE
        : ofMillis(time.toEpochMilli());
  }

  private static EventTime ofMillis(long ms) {
    if (ms == 0) {
      return Unusable.MISSING;
    }
    return ms > 0 && ms < YEAR_10000_MS ? new EventTime.Found(ms) : Unusable.OUT_OF_RANGE;
  }
}
