package io.whence.testkit;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.utils.internals.AppInfoParser;

/**
 * The broker's class path, in the version of kafka-clients. Maven resolves it from {@code
 * src/test/kafka/pom.xml} once per build directory, and downloads about 60 MB the first time.
 * Thread-safe.
 */
final class KafkaLibraries {
  private static final Duration TIME_LIMIT = Duration.ofMinutes(10);
  private static final Path POM = Build.directory().resolve("src/test/kafka/pom.xml");

  private KafkaLibraries() {}

  /** Returns the class path in the form of {@code java -cp}. */
  static String classPath() {
    return classPath(AppInfoParser.getVersion());
  }

  /** Returns the class path of another release. */
  static synchronized String classPath(String version) {
    Path file = Build.directory().resolve("target/kafka").resolve(version + ".classpath");
    try {
      Files.createDirectories(file.getParent());
      // Test forks run in parallel, and concurrent downloads can corrupt Maven's repository.
      try (FileChannel lock =
              FileChannel.open(
                  file.resolveSibling(version + ".lock"),
                  StandardOpenOption.CREATE,
                  StandardOpenOption.WRITE);
          FileLock held = lock.lock()) {
        if (held.isValid() && !isUsable(file)) {
          resolve(version, file);
        }
      }
      return Files.readString(file).trim();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The local repository may have been cleared, or the POM edited, since the file was written. */
  private static boolean isUsable(Path file) throws IOException {
    return Files.exists(file)
        && Files.getLastModifiedTime(file).compareTo(Files.getLastModifiedTime(POM)) >= 0
        && Arrays.stream(Files.readString(file).trim().split(File.pathSeparator))
            .allMatch(jar -> Files.exists(Path.of(jar)));
  }

  private static void resolve(String version, Path file) throws IOException {
    Path fresh = file.resolveSibling(version + ".tmp");
    try {
      runMaven(version, fresh, List.of("-o"));
    } catch (IllegalStateException notDownloadedYet) {
      runMaven(version, fresh, List.of());
    }
    Files.move(fresh, file, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
  }

  private static void runMaven(String version, Path output, List<String> options) {
    List<String> command = new ArrayList<>(maven());
    command.addAll(List.of("-f", POM.toString()));
    command.addAll(options);
    command.add("-Dkafka.version=" + version);
    command.add("-Dmdep.outputFile=" + output);
    command.add("-DincludeScope=runtime");
    command.add("dependency:build-classpath");
    Command.run(command, Build.directory(), TIME_LIMIT);
  }

  /** Returns a quiet Maven command that uses the local repository of the running build. */
  static List<String> maven() {
    String program = File.separatorChar == '\\' ? "mvn.cmd" : "mvn";
    String repository = System.getProperty("localRepository", ""); // Set by Surefire.
    return repository.isEmpty()
        ? List.of(program, "-q", "-B")
        : List.of(program, "-q", "-B", "-Dmaven.repo.local=" + repository);
  }
}
