package io.whence.cli.demo;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.cli.output.BadInputException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DemoBrokerTest {
  @Test
  void demoBrokerOutsideSourceCheckout_failsWithErrorSuggestingAFix(@TempDir Path installation) {
    assertThatThrownBy(() -> new DemoBroker(installation))
        .isInstanceOf(BadInputException.class)
        .hasMessageContaining("from a source checkout");
  }
}
