package io.whence.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * An {@code sh} block of a guide.
 *
 * @param directive the HTML comment on the line before the block: {@code exit N}, {@code
 *     eventually} (poll until the output matches), {@code not run}, or empty
 * @param script the commands
 * @param excerpt the {@code text} block directly after the commands, or empty
 */
record GuideStep(String directive, String script, String excerpt) {
  private static final Pattern BLOCK =
      Pattern.compile(
          "(?s)(?:<!-- (exit \\d+|eventually|not run) -->\n)?```sh\n(.*?)```\n"
              + "(?:\n```text\n(.*?)```\n)?");

  /** Returns the steps to run. Fails on any other code block, which would go unchecked. */
  static List<GuideStep> parse(String markdown) {
    assertThat(BLOCK.matcher(markdown).replaceAll("")).doesNotContain("```", "<!--");
    return BLOCK
        .matcher(markdown)
        .results()
        .map(
            block ->
                new GuideStep(
                    Objects.toString(block.group(1), ""),
                    block.group(2),
                    Objects.toString(block.group(3), "")))
        .filter(step -> !step.directive.equals("not run"))
        .toList();
  }

  int exitCode() {
    return directive.startsWith("exit ") ? Integer.parseInt(directive.split(" ")[1]) : 0;
  }

  /**
   * Requires each line of the excerpt in the output. Alignment is ignored and "…" is a wildcard.
   */
  void verify(String output) {
    List<String> actual = normalize(output);
    for (String line : normalize(excerpt)) {
      String pattern =
          Arrays.stream(line.split("…", -1)).map(Pattern::quote).collect(Collectors.joining(".*"));
      assertThat(actual)
          .withFailMessage("%sdid not print%n%s%nbut%n%s", script, line, output)
          .anyMatch(candidate -> candidate.matches(pattern));
    }
  }

  private static List<String> normalize(String text) {
    return text.lines().map(line -> line.strip().replaceAll("\\s+", " ")).toList();
  }
}
