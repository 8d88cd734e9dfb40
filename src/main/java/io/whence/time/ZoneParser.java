package io.whence.time;

import java.time.DateTimeException;
import java.time.ZoneId;
import java.time.ZoneOffset;

/**
 * Parses UTC offsets and case-insensitive IANA zone names. {@code UTC+8} means eight hours ahead of
 * UTC, unlike in the POSIX {@code TZ} variable.
 */
public final class ZoneParser {
  static final String OFFSET =
      "(?:(?:UTC|GMT|UT) ?)?[+-](?:\\d{4}|\\d{1,2}(?::\\d{2})?)|UTC|GMT|UT|Z";

  private ZoneParser() {}

  /**
   * Parses a zone name or UTC offset.
   *
   * @throws TimeFormatException for an unknown name or an abbreviation such as CST
   */
  public static ZoneId parse(String text) {
    String name = PastedText.clean(text);
    try {
      if (name.equalsIgnoreCase("UTC")) {
        return ZoneId.of("UTC");
      }
      if (name.matches("(?i)" + OFFSET)) {
        return offset(name);
      }
      return ZoneId.of(
          ZoneId.getAvailableZoneIds().stream()
              .filter(name.replace(' ', '_')::equalsIgnoreCase)
              .findFirst()
              .orElse(name));
    } catch (DateTimeException e) {
      throw new TimeFormatException(
          "is not a valid time zone; use an IANA name such as Asia/Shanghai or an offset such as"
              + " +08:00 (abbreviations are ambiguous)");
    }
  }

  /** Converts text that matches {@link #OFFSET}. */
  static ZoneOffset offset(String text) {
    String signed = text.replaceFirst("^[^+-]*", "").replaceFirst("(?<=[+-])(?=\\d:)", "0");
    return signed.isEmpty() ? ZoneOffset.UTC : ZoneOffset.of(signed);
  }
}
