package io.whence.testkit;

import java.nio.file.Path;

/** Locates the project directory. */
final class Build {
  private Build() {}

  /** Surefire sets {@code basedir}. An IDE uses the project as its working directory. */
  static Path directory() {
    return Path.of(System.getProperty("basedir", "")).toAbsolutePath();
  }
}
