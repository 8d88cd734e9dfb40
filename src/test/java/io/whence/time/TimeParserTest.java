package io.whence.time;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.testkit.Seeds;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimeParserTest {
  /** At this instant it is March 9 in UTC, but already March 10 in Shanghai. */
  private static final Instant NOW = Instant.parse("2024-03-09T20:00:00Z");

  private static final Instant EXPECTED_INSTANT = Instant.parse("2024-03-09T02:00:00Z");
  private static final List<String> PATTERNS =
      List.of(
          "uuuu-MM-dd'T'HH:mm:ssXXX'['VV']'",
          "uuuu-M-d H:mm:ss,SSSX",
          "EEE, dd MMM uuuu HH:mm:ss Z",
          "EEE MMM ppd HH:mm:ss uuuu Z",
          "EEE MMM dd HH:mm:ss z uuuu",
          "dd/MMM/uuuu:HH:mm:ss Z",
          "uuuuMMdd'T'HHmmssXX",
          "EEEE, MMMM d, uuuu 'at' h:mm:ss a O",
          "MMM d, uuuu @ HH:mm:ss.SSS XXX",
          "uuuu/MM/dd HH:mm:ss.SSSSSS Z z");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Mar 9, 2024 @ 10:00:00.000",
        "March 9th 2024, 10:00:00.000",
        "[2024-03-09 10:00:00,000]",
        "Sat Mar  9 02:00:00 UTC 2024",
        "Sat Mar  9 10:00:00 AM CST 2024",
        "Sat 09 Mar 2024 02:00:00 AM UTC",
        "Sat, 09 Mar 2024 10:00:00 +0800",
        "Sat Mar 09 2024 03:00:00 GMT+0100 (Central European Standard Time)",
        "Saturday, March 9, 2024 10:00:00\u202fAM",
        "2024-03-09 10:00:00+08",
        "2024-03-09 10:00:00 +0800 CST m=+0.000012",
        "2024-03-09 05:00:00 +0300 +03",
        "2024-03-09T10:00+08:00[Asia/Shanghai]",
        "2024-03-09T03:00:00 Europe/Berlin",
        "[09/Mar/2024:10:00:00 +0800]",
        "09-MAR-2024 10.00.00.000000 AM +08:00",
        "2024-03-09 02:00:00 (UTC)",
        "2024-03-09 7:30 UTC+5:30",
        "2024-03-08 21:00 −05:00",
        "2024-03-08 21:00-05:00",
        "2024-03-08T21:00−05:00",
        "2024-03-08T21:00:00–05:00",
        "2024-03-08T21:00-05:00[America/New_York]",
        "today 00:00 UTC-02:00",
        "2024/03/09 10:00:00",
        "2024-3-9 2:00z",
        "2024-03-09 -02:00",
        "2024年3月9日 10：00",
        "20240309T020000Z",
        "20240309-100000",
        "2024-03-09_10-00-00",
        "\"2024-03-09T02:00:00Z\",",
        "\u200e“2024-03-09\u00a010:00”\r\n",
        "2024-03-09T10%3A00%3A00%2B08%3A00",
        "1,709,949,600,000",
        "1.709.949.600.000",
        "1_709_949_600_000L",
        "CreateTime:1709949600000",
        "@1709949600",
        "now-18h",
        "now() - 18h",
        "-18h",
        "0.75d",
        "1080 mins ago",
        "17H60M",
        "last 18 hours",
        "17 hours and 60 minutes ago",
        "yesterday 10:00",
        "Yesterday at 10am",
        "10:00 yesterday",
        "today 02:00 UTC"
      })
  void timeFormatsFromLogsAndTools_allParseToTheSameInstant(String text) {
    assertThat(instant(text, "Asia/Shanghai")).isEqualTo(EXPECTED_INSTANT);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          2024-03-09 02:00:00,123 | utc | 2024-03-09T02:00:00.123Z
          2024-03-09 10:00 | UTC+8 | 2024-03-09T02:00:00Z
          2024-03-09 | america/new york | 2024-03-09T05:00:00Z
          2024-03-09Z | | 2024-03-09T00:00:00Z
          2024-03-09 UTC | | 2024-03-09T00:00:00Z
          2024-03-09+02:00 | | 2024-03-08T22:00:00Z
          25.03.2024 12:05 AM | UTC | 2024-03-25T00:05:00Z
          3/25/2024, 12:05 p.m. | UTC | 2024-03-25T12:05:00Z
          2024-10-27 02:30 CEST | Europe/Berlin | 2024-10-27T00:30:00Z
          2024-10-27 02:30 CET | Europe/Berlin | 2024-10-27T01:30:00Z
          @1709949600.123 | | 2024-03-09T02:00:00.123Z
          an hour ago | | 2024-03-09T19:00:00Z
          now+1.5h | | 2024-03-09T21:30:00Z
          tomorrow noon | UTC | 2024-03-10T12:00:00Z
          """)
  void timesWithZonesAndFractionalSeconds_parseToExpectedInstant(
      String text, String zone, Instant expected) {
    assertThat(instant(text, zone)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          202403090200 | UTC | calendar date
          20240309020000 | UTC | calendar date
          240309020000 | UTC | calendar date
          250320240200 | UTC | calendar date
          1M | | minutes or months
          now-6M | | minutes or months
          1 month ago | | vary in length
          now-1d/d | UTC | rounding
          1709949600s | | epoch time or a duration
          1709949600.123 | | no unit
          1.70995E+12 | | scientific notation
          03/09/2024 | UTC | day or the month
          Mar 9 02:00:00 | UTC | four-digit year
          14:00 | UTC | no date
          yesterday 15:00 | | no time zone
          2024-03-09 | CST | not a valid time zone
          2024-03-09 10:00 CST | UTC | abbreviation CST
          2024-07-09 10:00 CET | Europe/Berlin | abbreviation CET
          2024-03-09-02:00 | UTC | time or a UTC offset
          2024-03-09 02:00 - 02:30 | UTC | time range
          2024-03-09 02:00–02:30 | UTC | time range
          2024-03-09 2:00-2:30 | UTC | time range
          yesterday 14:00-15:00 | UTC | time range
          14:00-15:00 yesterday | UTC | time range
          Mar 9, 2024 2pm-3:30 | UTC | time range
          2024-03-09T10:00:00 08:00 | UTC | not a valid time
          2024-03-09 13:00 AM | UTC | AM or PM
          2024-02-30 | UTC | does not exist
          Fri, 09 Mar 2024 | UTC | weekday
          """)
  void ambiguousOrInvalidTime_errorExplainsTheCause(String text, String zone, String cause) {
    assertThatThrownBy(() -> instant(text, zone))
        .isInstanceOf(TimeFormatException.class)
        .hasMessageContaining(cause);
  }

  @Test
  void digitsThatLookLikeADate_withExplicitUnitOrDateCheckDisabled_parseAsEpochTime() {
    assertThat(new TimeParser(Optional.empty(), Optional.empty(), true, NOW).parse("202403090200"))
        .isEqualTo(new ParsedTime.EpochMillis(202403090200L));
    assertThat(
            new TimeParser(Optional.empty(), Optional.of(EpochUnit.s), false, NOW)
                .parse("2024030902"))
        .isEqualTo(new ParsedTime.Epoch(Instant.ofEpochSecond(2024030902), EpochUnit.s));
  }

  @Test
  void oversizedInput_errorIncludesLengthLimit() {
    assertThatThrownBy(() -> instant("1h".repeat(100_000), null))
        .hasMessageContaining("limit of 200");
  }

  @Test
  void randomInstants_formattedInEveryPattern_parseBackUnchanged() {
    Random random = Seeds.random();
    List<String> zones =
        List.of("UTC", "Europe/Berlin", "America/St_Johns", "Asia/Kolkata", "Australia/Sydney");
    for (int i = 0; i < 200; i++) {
      Instant expected = Instant.ofEpochSecond(random.nextLong(1_000_000_000, 4_000_000_000L));
      String zone = zones.get(random.nextInt(zones.size()));
      for (String pattern : PATTERNS) {
        String text =
            DateTimeFormatter.ofPattern(pattern, Locale.US)
                .format(expected.atZone(ZoneId.of(zone)));
        assertThat(instant(text, zone)).as(text).isEqualTo(expected);
      }
      assertThat(instant(String.format(Locale.US, "%,d", expected.toEpochMilli()), null))
          .isEqualTo(expected);
      Duration ago = Duration.ofSeconds(random.nextInt(10_000_000));
      assertThat(
              instant(
                  "now-"
                      + ago.toHours()
                      + "h"
                      + ago.toMinutesPart()
                      + "m "
                      + ago.toSecondsPart()
                      + " secs",
                  null))
          .isEqualTo(NOW.minus(ago));
    }
  }

  @Test
  void randomText_throwsNothingButTimeFormatException() {
    Random random = Seeds.random();
    String[] pieces =
        "2024-03-09|Mar|Sat| |T|02:00|:|-|+|.|,|9|99999999999999999999|h|w|P|now|today|pm|@|[|(|Z|a/b"
            .split("\\|");
    for (int i = 0; i < 5_000; i++) {
      String text =
          random
              .ints(random.nextInt(7), 0, pieces.length)
              .mapToObj(n -> pieces[n])
              .collect(Collectors.joining());
      try {
        parser("UTC").parse(text);
      } catch (RuntimeException e) {
        assertThat(e).as(text).isInstanceOf(TimeFormatException.class);
      }
    }
  }

  private static TimeParser parser(String zone) {
    return new TimeParser(
        Optional.ofNullable(zone).map(ZoneParser::parse), Optional.empty(), false, NOW);
  }

  private static Instant instant(String text, String zone) {
    ParsedTime time = parser(zone).parse(text);
    if (time instanceof ParsedTime.Local local) {
      return local
          .date()
          .atTime(local.time().orElse(LocalTime.MIDNIGHT))
          .atZone(local.zone())
          .toInstant();
    }
    if (time instanceof ParsedTime.Absolute absolute) {
      return absolute.dateTime().toInstant();
    }
    if (time instanceof ParsedTime.Ago ago) {
      return NOW.minus(ago.duration());
    }
    return time instanceof ParsedTime.Epoch epoch
        ? epoch.instant()
        : Instant.ofEpochMilli(((ParsedTime.EpochMillis) time).value());
  }
}
