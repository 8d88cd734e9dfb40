package io.whence.time;

import java.math.BigDecimal;
import java.time.Instant;

/** The unit of an epoch time, named by its symbol. */
public enum EpochUnit {
  s("seconds", 0),
  ms("milliseconds", 3),
  us("microseconds", 6),
  ns("nanoseconds", 9);

  private static final BigDecimal YEAR_1 = BigDecimal.valueOf(-62_135_596_800L);
  private static final BigDecimal YEAR_10000 = BigDecimal.valueOf(253_402_300_800L);

  private final String plural;
  private final int scale;

  EpochUnit(String plural, int scale) {
    this.plural = plural;
    this.scale = scale;
  }

  public String plural() {
    return plural;
  }

  Instant instant(BigDecimal count) {
    BigDecimal seconds = count.movePointLeft(scale);
    if (seconds.compareTo(YEAR_1) < 0 || seconds.compareTo(YEAR_10000) >= 0) {
      throw new TimeFormatException(
          "is outside the years 1 to 9999 in " + plural, TimeFormatException.Setting.UNIT);
    }
    return Instant.EPOCH.plus(DurationParser.ofSeconds(seconds));
  }
}
