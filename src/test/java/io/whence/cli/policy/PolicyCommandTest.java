package io.whence.cli.policy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class PolicyCommandTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();
  @TempDir private Path directory;

  @Test
  void check_grantRefersToUndefinedToken_warnsByDefaultAndFailsInStrictMode() throws IOException {
    String file =
        write(
            "a.yaml", "grants: {principals: token:ci, permissions: lookup, sources: a, topics: a}");

    assertThat(run("check", file)).isZero();
    assertThat(out.toString()).isEqualToIgnoringNewLines(file + ": valid, 1 warning");
    assertThat(err.toString()).startsWith("warning: " + file + ": line 1, column 22: principals:");
    assertThat(run("check", "--strict", file)).isEqualTo(1);
  }

  @Test
  void check_invalidOrMissingFile_checksRemainingFilesAndExits2() throws IOException {
    String invalid = write("invalid.yaml", "grants: []\ntypo: 1");
    String missing = directory.resolve("missing.yaml").toString();
    String valid = write("valid.yaml", "grants: []");

    assertThat(run("check", "--strict", invalid, missing, valid)).isEqualTo(2);
    assertThat(err.toString())
        .contains(invalid + ": line 2: policy: unknown key", missing + ": not a readable file");
    assertThat(out.toString()).isEqualToIgnoringNewLines(valid + ": valid, 0 warnings");
  }

  private String write(String name, String yaml) throws IOException {
    return Files.writeString(directory.resolve(name), yaml).toString();
  }

  private int run(String... args) {
    return new CommandLine(new PolicyCommand())
        .setOut(new PrintWriter(out))
        .setErr(new PrintWriter(err))
        .execute(args);
  }
}
