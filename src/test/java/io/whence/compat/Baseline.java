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
import java.util.function.Function;
import java.util.stream.Stream;

/** The files recorded from one release. The README in {@link #ROOT} describes them. */
record Baseline(String release) {
  static final Path ROOT = Path.of("src/test/resources/compat").toAbsolutePath();
  static final String LAST_SNAPSHOT = "killed";
  static final List<String> SNAPSHOTS = List.of("stopped", LAST_SNAPSHOT);
  private static final String FIRST_RELEASE = "44194ec";
  private static final String SECOND_RELEASE = "b2346258";
  private static final String THIRD_RELEASE = "28e913a1";
  private static final String RELEASE_1_0 = "f2d14eaf";
  private static final String RELEASE_1_1 = "77258854";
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

  /** Returns whether the release has cluster mode, the HTTP API and the client libraries. */
  boolean hasClusterMode() {
    return !release.equals(FIRST_RELEASE);
  }

  /** Returns whether the release has event time, decoding and replay. */
  boolean hasEventTime() {
    return hasClusterMode() && !release.equals(SECOND_RELEASE);
  }

  /** Returns whether the baseline has the snapshot of {@link HistoryWorkload}, as since 1.2.0. */
  boolean hasHistory() {
    return !predatesVersion1() && !List.of(RELEASE_1_0, RELEASE_1_1).contains(release);
  }

  /** Returns whether the release is older than 1.0.0. */
  boolean predatesVersion1() {
    return List.of(FIRST_RELEASE, SECOND_RELEASE, THIRD_RELEASE).contains(release);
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

  /** Runs the commands and writes their results to {@code NAME-results.jsonl}. */
  void writeResults(String name, List<String> commands, Function<String, CliResult> runner)
      throws IOException {
    write(name + "-results.jsonl", commands.stream().map(runner).map(CliResult::toJson).toList());
  }

  /** Repeats the commands of {@link #writeResults}, and compares their results. */
  void assertResults(String name, Function<String, CliResult> runner) throws IOException {
    for (String line : read(name + "-results.jsonl")) {
      CliResult released = CliResult.fromJson(line);
      runner
          .apply(released.command())
          .assertCompatibleWith(
              predatesVersion1() ? released.withVersion1Corrections() : released,
              release + " " + name);
    }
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
