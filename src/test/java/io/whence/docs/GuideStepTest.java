package io.whence.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class GuideStepTest {
  @Test
  void parse_pairsCommandsWithTheirOutput() {
    String markdown =
        """
        <!-- not run -->
        ```sh
        kubectl apply
        ```

        <!-- exit 2 -->
        ```sh
        whence reset
        ```

        ```text
        rejected
        ```
        """;
    assertThat(GuideStep.parse(markdown))
        .containsExactly(new GuideStep("exit 2", "whence reset\n", "rejected\n"));
  }

  @Test
  void parseWithUnsupportedCodeBlock_throwsAssertionError() {
    assertThatThrownBy(() -> GuideStep.parse("```bash\nwhence topics\n```\n"))
        .isInstanceOf(AssertionError.class);
  }

  @Test
  void verifyOutput_ignoresWhitespaceButRejectsDifferentValues() {
    GuideStep step = new GuideStep("", "whence resolve\n", "0 found 60 …\n");
    step.verify("heading\n  0   found   60  02:00\n");
    assertThatThrownBy(() -> step.verify("0 found 600 02:00\n")).isInstanceOf(AssertionError.class);
  }
}
