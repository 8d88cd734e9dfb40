package io.whence.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.model.WhenceException;
import java.time.Instant;
import java.time.InstantSource;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimeParsingEndpointTest {
  private final TimeParsingEndpoint times =
      new TimeParsingEndpoint(InstantSource.fixed(Instant.parse("2024-03-10T01:00:00Z")));

  @ParameterizedTest
  @ValueSource(
      strings = {
        "1709949600000",
        "@1709949600",
        "23h ago",
        "yesterday 03:00",
        "2024-03-09 10:00:00 +08:00",
        "2024-03-09T01:59:59.9995Z"
      })
  void eachSupportedTimeFormat_parsesToEpochMillis(String text) {
    assertThat(times.epochMs(text, "Europe/Berlin")).isEqualTo(1709949600000L);
  }

  @ParameterizedTest
  @CsvSource({"1709949600, UTC", "2024-10-27 02:30, Europe/Berlin", "'', UTC", "now, Nowhere"})
  void ambiguousOrInvalidTime_isRejected(String text, String zone) {
    assertThatThrownBy(() -> times.epochMs(text, zone)).isInstanceOf(WhenceException.class);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "1709949600       | for seconds, write @1709949600",
        "1709949600.5     | write @ before the number",
        "1709949600000000 | divide it by 1000",
        "2024-10-27 02:30 | paste one of these, with its UTC offset"
      })
  void invalidTime_errorSuggestsCorrectedTextAndDoesNotMentionApiFields(
      String text, String remedy) {
    assertThatThrownBy(() -> times.epochMs(text, "Europe/Berlin")).hasMessageEndingWith(remedy);
  }
}
