package io.whence.bench.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.multinode.Node;
import io.whence.multinode.Nodes;
import io.whence.testkit.Command;
import io.whence.testkit.Directories;
import io.whence.testkit.KafkaBroker;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Runs the embedded source's conformance cases with the Python client against each node of a Whence
 * cluster that has a writable Kafka source.
 */
final class ConformanceRun {
  private static final Path CLIENTS =
      Path.of(System.getProperty("basedir", ""), "clients").toAbsolutePath();
  private static final Path CASES = CLIENTS.resolve("conformance");
  private static final Duration LIMIT = Duration.ofMinutes(5);

  private ConformanceRun() {}

  static void run(int nodeCount) throws Exception {
    Path scratch = Directories.temporary("whence-conformance");
    Path archive = scratch.resolve("archive");
    Command.run(List.of(CLIENTS.resolve("python/build").toString()), scratch, LIMIT);
    Command.run(
        List.of("python3", CASES.resolve("archive.py").toString(), archive.toString()),
        scratch,
        LIMIT);
    Path cases = Files.createDirectory(scratch.resolve("cases"));
    try (DirectoryStream<Path> files = Files.newDirectoryStream(CASES.resolve("cases"))) {
      for (Path file : files) {
        copyForKafka(file, cases);
      }
    }
    Pattern known = knownDifferences();
    try (KafkaBroker broker = KafkaBroker.start(Map.of());
        Nodes nodes =
            new Nodes(
                List.of(),
                "whence.archive.archive.dirs=" + archive,
                "whence.kafka.kafka.refresh=1h")) {
      nodes.start(nodeCount, broker.bootstrapServers());
      assertThat(
              differences(
                  nodes.get(nodeCount - 1), copyForKafka(CASES.resolve("setup.json"), scratch)))
          .isEmpty();
      for (Node node : nodes.all()) {
        assertThat(differences(node, cases))
            .filteredOn(known.asPredicate().negate())
            .as("differences on %s", node)
            .isEmpty();
      }
      System.out.println("passed: all differences are listed in kafka-differences.txt");
    } finally {
      Directories.delete(scratch);
    }
  }

  private static Pattern knownDifferences() throws IOException {
    return Pattern.compile(
        Files.readAllLines(CASES.resolve("kafka-differences.txt")).stream()
            .filter(line -> !line.isBlank() && !line.startsWith("#"))
            .collect(Collectors.joining("|")));
  }

  private static Path copyForKafka(Path file, Path directory) throws IOException {
    return Files.writeString(
        directory.resolve(file.getFileName()),
        Files.readString(file)
            .replace("\"embedded\"", "\"kafka\"")
            .replace("\"stalenessMs\": \"0\"", "\"stalenessMs\": \"$any\""));
  }

  private static List<String> differences(Node node, Path cases) throws IOException {
    ProcessBuilder client =
        new ProcessBuilder(
                CLIENTS.resolve("python/whence-example").toString(),
                "conformance",
                cases.toString())
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    client.environment().put("WHENCE_SERVER", "127.0.0.1:" + node.port());
    try (BufferedReader output = client.start().inputReader(StandardCharsets.UTF_8)) {
      List<String> lines = output.lines().toList();
      assertThat(lines).last().asString().matches("[1-9]\\d* of \\d+ cases passed");
      System.out.println(
          node + " " + cases.getFileName() + ": " + lines.get(lines.size() - 1) + " identically");
      return lines.subList(0, lines.size() - 1);
    }
  }
}
