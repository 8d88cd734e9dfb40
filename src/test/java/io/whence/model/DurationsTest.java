package io.whence.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DurationsTest {
  @ParameterizedTest
  @CsvSource({
    "P7D, 7d",
    "PT25H, 25h",
    "PT5M, 5m",
    "PT90S, 90s",
    "PT1.5S, 1500ms",
    "PT0S, 0ms",
    "PT-30S, -30s",
    "PT-0.2S, -200ms",
    "PT0.0001S, PT0.0001S",
    "PT2562047788015215H0.5S, PT2562047788015215H0.5S"
  })
  void format_usesLargestUnitThatGivesWholeNumber(Duration duration, String expected) {
    assertThat(Durations.format(duration)).isEqualTo(expected);
  }
}
