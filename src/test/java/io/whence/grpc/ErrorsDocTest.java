package io.whence.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.model.ErrorReason;
import io.whence.testkit.GeneratedTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that docs/errors.md matches the code. Regenerating its table keeps the last column. */
class ErrorsDocTest {
  private static final Path DOCUMENT = Path.of("docs/errors.md");

  @Test
  void documentedReasons_matchTheCode() throws IOException {
    String page = Files.readString(DOCUMENT);
    GeneratedTable table =
        new GeneratedTable(List.of("Reason", "gRPC status", "Retriable", "Meaning and remedy"));
    Arrays.stream(ErrorReason.values())
        .sorted(Comparator.comparing(ErrorReason::name))
        .forEach(reason -> table.add(row(reason, page)));
    table.verify(DOCUMENT, "reasons");
    assertThat(Files.readString(DOCUMENT)).as("explain every reason").doesNotContain("|  |");
  }

  private static List<String> row(ErrorReason reason, String page) {
    String name = "`" + reason + "`";
    Matcher existing = Pattern.compile("(?m)^\\| " + name + " .* \\| ([^|]*) \\|$").matcher(page);
    return List.of(
        name,
        "`" + GrpcErrors.code(reason) + "`",
        reason.isRetriable() ? "yes" : "no",
        existing.find() ? existing.group(1) : "");
  }
}
