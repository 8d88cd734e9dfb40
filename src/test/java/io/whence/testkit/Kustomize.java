package io.whence.testkit;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Runs Kustomize, which it builds below {@code target/} with the installed Go on first use.
 * Thread-safe.
 */
public final class Kustomize {
  /** The newest version that builds with Go 1.26. */
  private static final String VERSION = "v5.8.1";

  private static final Duration BUILD_LIMIT = Duration.ofMinutes(5);
  private static final Duration RUN_LIMIT = Duration.ofSeconds(30);
  private static final Path HOME = Build.directory().resolve("target/kustomize/" + VERSION);

  private Kustomize() {}

  /**
   * Renders a directory that has a kustomization.yaml, and returns the YAML documents.
   *
   * @throws IllegalStateException with the output, if the build or the rendering fails
   */
  public static String render(Path directory) {
    return Command.run(
        List.of(program().toString(), "build", directory.toString()), Build.directory(), RUN_LIMIT);
  }

  private static synchronized Path program() {
    Path program = HOME.resolve("kustomize");
    if (!Files.isExecutable(program)) {
      Command.run(
          List.of(
              "env",
              "GOBIN=" + HOME,
              "GOFLAGS=",
              "go",
              "install",
              "sigs.k8s.io/kustomize/kustomize/v5@" + VERSION),
          Build.directory(),
          BUILD_LIMIT);
    }
    return program;
  }
}
