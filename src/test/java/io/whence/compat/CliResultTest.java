package io.whence.compat;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CliResultTest {
  private static final CliResult RELEASED = result(0, "[{offset: '7', ids: [1]}]");

  @Test
  void addedJsonField_isCompatibleWithReleasedOutput() {
    result(0, "[{offset: '7', ids: [1], added: true}]").assertCompatibleWith(RELEASED, "test");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[{ids: [1]}]",
        "[{offset: '8', ids: [1]}]",
        "[{offset: 7, ids: [1]}]",
        "[{offset: '7', ids: [1, 2]}]",
        "[{offset: '7', ids: [1]}, {}]"
      })
  void removedOrChangedJsonValue_failsCompatibilityCheck(String output) {
    assertThatThrownBy(() -> result(0, output).assertCompatibleWith(RELEASED, "test"))
        .isInstanceOf(AssertionError.class);
  }

  @Test
  void changedExitCode_failsCompatibilityCheck() {
    CliResult failed = new CliResult("read", 1, RELEASED.output());
    assertThatThrownBy(() -> failed.assertCompatibleWith(RELEASED, "test"))
        .isInstanceOf(AssertionError.class);
  }

  private static CliResult result(int exitCode, String output) {
    return new CliResult("read", exitCode, JsonParser.parseString(output).getAsJsonArray());
  }
}
