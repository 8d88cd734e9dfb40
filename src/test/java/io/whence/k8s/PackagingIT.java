package io.whence.k8s;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.testkit.Command;
import io.whence.testkit.Tags;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the documents in the tarball and the CLI of the container image. */
@Tag(Tags.EXTERNAL_TOOLS)
class PackagingIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Pattern RELATIVE_LINK = Pattern.compile("]\\((?![a-z]+:)([^)#\\s]+)");

  @TempDir private Path directory;

  @Test
  void tarballDocuments_haveNoBrokenRelativeLinks() throws IOException {
    try (DirectoryStream<Path> found =
        Files.newDirectoryStream(Path.of("target"), "whence-*.tar.gz")) {
      String tarball = found.iterator().next().toAbsolutePath().toString();
      Command.run(
          List.of("tar", "-xzf", tarball, "--strip-components=1", "--exclude=libexec"),
          directory,
          TIMEOUT);
    }
    assertThat(directory.resolve("k8s/components/monitoring/alerts.yaml")).exists();
    assertThat(directory.resolve("k8s/overlays/sidecar/settings.env")).exists();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path page : files.filter(file -> file.toString().endsWith(".md")).toList()) {
        String prose = Files.readString(page).replaceAll("(?s)```.*?```", "");
        assertThat(RELATIVE_LINK.matcher(prose).results().map(link -> link.group(1)))
            .as("dead links in %s", directory.relativize(page))
            .filteredOn(link -> !Files.exists(page.resolveSibling(link)))
            .isEmpty();
      }
    }
  }

  @Test
  void imageBuild_passesArchitecturesToJib() {
    // A stand-in checkout, whose Maven only prints its arguments.
    String setUp =
        """
        mkdir -p k8s target/quarkus-app/{lib,app,quarkus}
        touch target/quarkus-app/quarkus-run.jar
        cp -r "$0/k8s/image" k8s
        ln -s "$0/src" src
        """;
    Command.run(
        List.of("bash", "-ec", setUp, Path.of("").toAbsolutePath().toString()), directory, TIMEOUT);

    assertThat(buildImage("")).contains("platforms=linux/amd64 jib:buildTar");
    assertThat(buildImage("--arch arm64")).contains("platforms=linux/arm64 jib:buildTar");
    assertThat(buildImage("--arch amd64,arm64 --push"))
        .contains("platforms=linux/amd64,linux/arm64 jib:build\n");
    assertThatThrownBy(() -> buildImage("--arch amd64,arm64")).hasMessageContaining("add --push");
    assertThatThrownBy(() -> buildImage("--arch x86")).hasMessageContaining("expected amd64");
  }

  private String buildImage(String options) {
    String script = "mvn() { echo \"$@\"; }; export -f mvn; bash k8s/image/build " + options;
    return Command.run(List.of("bash", "-c", script), directory, TIMEOUT);
  }

  @Test
  void cliInContainerImage_ignoresServerJvmOptions() throws IOException {
    Path app = Files.createDirectory(directory.resolve("app"));
    for (String name : List.of("app", "lib", "quarkus-run.jar")) {
      Files.createSymbolicLink(
          app.resolve(name), Path.of("target/quarkus-app", name).toAbsolutePath());
    }
    Files.copy(Path.of("src/main/dist/bin/whence"), app.resolve("launcher"));
    Path cli = Files.createDirectories(directory.resolve("usr/local/bin")).resolve("whence");
    Files.copy(Path.of("k8s/image/whence"), cli);
    Files.writeString(directory.resolve("policy.yaml"), "grants: []");

    // An unusable cache directory avoids a background process that would outlive the test.
    List<String> command =
        List.of(
            "env",
            "JDK_JAVA_OPTIONS=-XX:+NoSuchOption",
            "TMPDIR=/dev/null",
            "bash",
            cli.toString(),
            "policy",
            "check",
            "policy.yaml");
    assertThat(Command.run(command, directory, TIMEOUT)).contains("policy.yaml: valid");
  }
}
