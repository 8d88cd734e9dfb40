package io.whence.testkit;

import java.nio.file.Files;
import java.nio.file.Path;

/** Locates the project directory. */
final class Build {
  private Build() {}

  /** Surefire sets {@code basedir}. An IDE uses the project as its working directory. */
  static Path directory() {
    return Path.of(System.getProperty("basedir", "")).toAbsolutePath();
  }

  /** Returns the directory for files that do not depend on this build and survive a clean one. */
  static Path cache() {
    Path home = Path.of(System.getProperty("user.home"));
    return Files.isWritable(home)
        ? home.resolve(".cache/whence-tests")
        : directory().resolve("target/cache");
  }
}
