package io.whence.testkit;

import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Builds earlier releases of Whence from the Git history, once per user. */
public final class Release {
  /** The newest release. Its nodes must work in one cluster with those of this build. */
  public static final String PREVIOUS = "a7367873";

  private static final String JAR = "quarkus-app/quarkus-run.jar";
  private static final Duration TIMEOUT = Duration.ofMinutes(20);

  private Release() {}

  /** Returns the server jar of {@link #PREVIOUS}, or {@code -Dwhence.previous.jar} if set. */
  public static Path previousJar() throws IOException {
    String existing = System.getProperty("whence.previous.jar");
    if (existing != null) {
      return Path.of(existing).toAbsolutePath();
    }
    Path home = Build.cache().resolve("releases").resolve(PREVIOUS);
    // Other checkouts share the cache.
    Path lockFile = Files.createDirectories(home.getParent()).resolve("lock");
    try (FileChannel channel =
            FileChannel.open(lockFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock lock = channel.lock()) {
      if (lock.isValid() && !Files.exists(home.resolve(JAR))) {
        build(PREVIOUS, home);
      }
    }
    return home.resolve(JAR);
  }

  private static void build(String commit, Path home) throws IOException {
    assumeFalse(
        git("rev-list", "--ignore-missing", "--max-count=1", commit).isBlank()
            && git("rev-parse", "--is-shallow-repository").strip().equals("true"),
        () -> "this shallow clone lacks release " + commit + "; run 'git fetch --unshallow'");
    // Outside the checkout, so that neither build sees the other's files.
    Path source = Directories.temporary("whence-release");
    try {
      git("archive", "--output=" + source.resolve("source.tar"), commit);
      Command.run(List.of("tar", "-xf", "source.tar"), source, TIMEOUT);
      List<String> maven = new ArrayList<>(List.of("env", "MAVEN_OPTS=-XX:TieredStopAtLevel=1"));
      maven.addAll(KafkaLibraries.maven());
      maven.addAll(List.of("-Pquick", "-Dassembly.skipAssembly", "package"));
      Command.run(maven, source, TIMEOUT);
      // The final rename keeps an interrupted copy from being taken for a complete build.
      Directories.delete(home);
      Path partial = Files.createDirectories(home).resolve("partial");
      Directories.copy(source.resolve("target").resolve(JAR).getParent(), partial);
      Files.move(partial, home.resolve(JAR).getParent());
    } finally {
      Directories.delete(source);
    }
  }

  private static String git(String... arguments) {
    List<String> command = new ArrayList<>(List.of("git"));
    command.addAll(List.of(arguments));
    return Command.run(command, Build.directory(), TIMEOUT);
  }
}
