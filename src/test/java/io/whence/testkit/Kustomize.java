package io.whence.testkit;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Runs Kustomize. Thread-safe. */
public final class Kustomize {
  private static final Duration RUN_LIMIT = Duration.ofSeconds(30);

  private Kustomize() {}

  /**
   * Renders a directory that has a kustomization.yaml, and returns the YAML documents.
   *
   * @throws IllegalStateException with the output, if the build or the rendering fails
   */
  public static String render(Path directory) {
    return Command.run(
        List.of(GoProgram.KUSTOMIZE.path().toString(), "build", directory.toString()),
        Build.directory(),
        RUN_LIMIT);
  }
}
