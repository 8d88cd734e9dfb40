package io.whence.decode;

import io.whence.time.EpochUnit;
import io.whence.time.TimeFormatException;
import io.whence.time.ZoneParser;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Specifies where the event time is stored in a record and how to parse it. An example of the text
 * form is {@code value:/source/ts,unit=us,zone=UTC}. Immutable.
 *
 * @param path a header name, or an RFC 6901 JSON Pointer
 * @param unit the unit of epoch numbers; if empty, only 13-digit numbers are accepted, and they are
 *     read as milliseconds
 * @param zone the time zone for timestamps without a UTC offset; if empty, such timestamps are
 *     rejected
 */
public record EventTimeSpec(
    Part part, String path, Optional<EpochUnit> unit, Optional<ZoneId> zone) {
  private static final int MAX_CHARS = 1_024;
  private static final Pattern SPEC_PATTERN = Pattern.compile("(header|key|value):(\\P{Cc}+)");
  private static final Pattern LAST_OPTION = Pattern.compile("(.*),\\s*(\\w+)\\s*=([^,]*)");
  private static final Pattern BAD_ESCAPE = Pattern.compile("~(?![01])");

  /** The part of a record that contains the event time. */
  public enum Part {
    HEADER,
    KEY,
    VALUE
  }

  /** Throws {@link IllegalArgumentException} with a cause and a remedy if the text is invalid. */
  public static EventTimeSpec parse(String text) {
    Matcher matcher = SPEC_PATTERN.matcher(text.strip());
    if (text.length() > MAX_CHARS || !matcher.matches()) {
      throw new IllegalArgumentException(
          "expected header:NAME, value:/json/pointer or key:/json/pointer, optionally followed by"
              + " ,unit=s|ms|us|ns and ,zone=ZONE");
    }
    String path = matcher.group(2);
    Optional<EpochUnit> unit = Optional.empty();
    Optional<ZoneId> zone = Optional.empty();
    for (Matcher option = LAST_OPTION.matcher(path); option.matches(); option.reset(path)) {
      String name = option.group(2);
      if (name.equals("unit") && unit.isEmpty()) {
        unit = Optional.of(unit(option.group(3).strip()));
      } else if (name.equals("zone") && zone.isEmpty()) {
        zone = Optional.of(zone(option.group(3).strip()));
      } else {
        throw new IllegalArgumentException(
            "the option '" + name + "' is unknown or repeated; use unit and zone, once each");
      }
      path = option.group(1);
    }
    Part part = Part.valueOf(matcher.group(1).toUpperCase(Locale.ROOT));
    return new EventTimeSpec(part, validatedPath(part, path.strip()), unit, zone);
  }

  private static String validatedPath(Part part, String path) {
    if (path.matches(".*[;&? ](unit|zone)=.*")) {
      throw new IllegalArgumentException("separate options with commas, as in value:/ts,unit=s");
    } else if (part == Part.HEADER && path.isEmpty()) {
      throw new IllegalArgumentException("the header name is empty; write header:NAME");
    } else if (part != Part.HEADER && (!path.startsWith("/") || BAD_ESCAPE.matcher(path).find())) {
      throw new IllegalArgumentException(
          "'%s' is not a JSON Pointer; put / before each name, as in /source/ts_ms, and write ~ as ~0"
              .formatted(path));
    }
    return path;
  }

  private static EpochUnit unit(String text) {
    return Arrays.stream(EpochUnit.values())
        .filter(unit -> unit.name().equals(text))
        .findFirst()
        .orElseThrow(
            () -> new IllegalArgumentException("unit '" + text + "' is not s, ms, us or ns"));
  }

  private static ZoneId zone(String text) {
    try {
      return ZoneParser.parse(text);
    } catch (TimeFormatException e) {
      throw new IllegalArgumentException("zone '" + text + "' " + e.getMessage(), e);
    }
  }

  /** Returns the canonical text, which {@link #parse} accepts. */
  @Override
  public String toString() {
    return part.name().toLowerCase(Locale.ROOT)
        + ":"
        + path
        + unit.map(value -> ",unit=" + value).orElse("")
        + zone.map(value -> ",zone=" + value).orElse("");
  }
}
