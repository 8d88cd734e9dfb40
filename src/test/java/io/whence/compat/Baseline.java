package io.whence.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.testkit.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The files recorded from one release. The README in {@link #ROOT} describes them. */
record Baseline(String release) {
  static final Path ROOT = Path.of("src/test/resources/compat").toAbsolutePath();
  static final List<String> SNAPSHOTS = List.of("stopped", "killed");
  private static final String FIRST_RELEASE = "44194ec";
  private static final String SECOND_RELEASE = "b2346258";
  private static final Duration TAR_TIMEOUT = Duration.ofMinutes(1);

  static List<Baseline> all() throws IOException {
    try (Stream<Path> paths = Files.list(ROOT)) {
      return paths
          .filter(Files::isDirectory)
          .sorted()
          .map(path -> new Baseline(path.getFileName().toString()))
          .toList();
    }
  }

  /** Returns all baselines but the first, which had no cluster mode, HTTP API or libraries. */
  static List<Baseline> sinceClusterMode() throws IOException {
    return all().stream().filter(baseline -> !baseline.release.equals(FIRST_RELEASE)).toList();
  }

  /** Returns the baselines of the releases with event time, decoding and replay. */
  static List<Baseline> sinceEventTime() throws IOException {
    return sinceClusterMode().stream()
        .filter(baseline -> !baseline.release.equals(SECOND_RELEASE))
        .toList();
  }

  /** Returns the lines of a file in {@link #ROOT} that are neither blank nor comments. */
  static List<String> script(String name) throws IOException {
    return Files.readAllLines(ROOT.resolve(name)).stream()
        .filter(line -> !line.isBlank() && !line.startsWith("#"))
        .toList();
  }

  /**
   * Returns a {@link #script} in which each line with {@code EACH} is repeated for every source.
   */
  static List<String> commands(String name, List<String> sources) throws IOException {
    return script(name).stream()
        .flatMap(line -> sources.stream().map(source -> line.replace("EACH", source)).distinct())
        .toList();
  }

  Path file(String name) {
    return ROOT.resolve(release).resolve(name);
  }

  List<String> read(String name) throws IOException {
    List<String> lines = Files.readAllLines(file(name));
    assertThat(lines).as(name).isNotEmpty();
    return lines;
  }

  /** Asserts that each list contains all entries of the baseline file that its key names. */
  void assertContainedIn(Map<String, List<String>> current) throws IOException {
    for (Map.Entry<String, List<String>> names : current.entrySet()) {
      assertThat(read(names.getKey()))
          .filteredOn(name -> !names.getValue().contains(name))
          .as("entries of %s/%s that this build lacks", release, names.getKey())
          .isEmpty();
    }
  }

  void write(String name, Collection<String> lines) throws IOException {
    Files.write(file(name), lines);
  }

  void pack(String name, Path directory) {
    String tarball = file(name + ".tar.gz").toString();
    Command.run(
        List.of("tar", "--owner=0", "--group=0", "--numeric-owner", "-czf", tarball, "."),
        directory,
        TAR_TIMEOUT);
  }

  Path unpack(String name, Path parent) throws IOException {
    Path directory = Files.createDirectories(parent.resolve(name));
    Command.run(List.of("tar", "-xzf", file(name + ".tar.gz").toString()), directory, TAR_TIMEOUT);
    return directory;
  }
}
