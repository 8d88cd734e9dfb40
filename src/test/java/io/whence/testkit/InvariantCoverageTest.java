package io.whence.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class InvariantCoverageTest {
  private static final Pattern INVARIANT = Pattern.compile("(?m)^\\| I\\d+ \\|.*`(\\w+)` \\|$");
  private static final String CLASS_OUTSIDE_CI = "(?m)^@Tag\\(Tags\\.(ENDURANCE|CAMPAIGN)\\)";

  @Test
  void everyInvariantInArchitectureDoc_refersToATestClassThatRunsInCi() throws IOException {
    String architecture = Files.readString(Build.directory().resolve("docs/ARCHITECTURE.md"));
    List<String> tests =
        INVARIANT.matcher(architecture).results().map(row -> row.group(1)).toList();
    List<Path> sources;
    try (Stream<Path> files = Files.walk(Build.directory().resolve("src/test/java"))) {
      sources = files.toList();
    }

    assertThat(tests).isNotEmpty();
    for (String test : tests) {
      List<Path> matches = sources.stream().filter(file -> file.endsWith(test + ".java")).toList();
      assertThat(matches).as(test).hasSize(1);
      assertThat(Files.readString(matches.get(0))).as(test).doesNotContainPattern(CLASS_OUTSIDE_CI);
    }
  }
}
