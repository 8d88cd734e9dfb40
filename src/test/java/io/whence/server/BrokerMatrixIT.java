package io.whence.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.testkit.KafkaRelease;
import io.whence.testkit.ReleaseBroker;
import io.whence.testkit.Tags;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the packaged server against each {@link KafkaRelease} and prints the compatibility table for
 * docs/kafka-source.md. {@code -Dbrokers=REGEX} selects releases by name. A failed release keeps
 * its temporary directory.
 */
@Tag(Tags.CAMPAIGN)
@EnabledIfSystemProperty(
    named = "brokers",
    matches = ".+",
    disabledReason = "run load-tests/brokers")
class BrokerMatrixIT {
  private static final List<String> SOURCES = List.of("indexed", "unindexed");
  private static final List<String> ROWS = new ArrayList<>();

  private final List<String> cells = new ArrayList<>();
  private final List<Throwable> failures = new ArrayList<>();

  /** Checks one source and returns the table cell. */
  private interface Check {
    String run(String source) throws Exception;
  }

  static Stream<KafkaRelease> releases() {
    Pattern selected = Pattern.compile(System.getProperty("brokers"));
    return KafkaRelease.MATRIX.stream()
        .filter(release -> selected.matcher(release.toString()).find());
  }

  @AfterAll
  static void printTable() {
    System.out.println(
        "| Apache Kafka | Resolve | Window | Offset time | Lag | Commit | Reset | Groups | Archive"
            + " | Recreated topic |");
    System.out.println("|" + "---|".repeat(10));
    ROWS.forEach(System.out::println);
  }

  @ParameterizedTest
  @MethodSource("releases")
  void eachKafkaRelease_supportsTheFeaturesListedInTheManual(
      KafkaRelease release, @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path home) throws Exception {
    try (ReleaseBroker broker = new ReleaseBroker(release, home)) {
      broker.start();
      try (MatrixData data = new MatrixData(release, broker.bootstrapServers())) {
        data.write();
        try (ServerProcess server = startServer(broker, home);
            Client client = server.client()) {
          checkAll(client, data);
          Files.writeString(home.resolve("whence.log"), server.log());
          assertThat(failures).as("%s, with logs in %s", release, home).isEmpty();
          assertThat(ManualTable.row(release.toString())).isEqualTo(cells);
          assertThat(server.log().lines()).noneMatch(line -> line.contains(" ERROR "));
        }
      }
    } finally {
      ROWS.add(
          "| "
              + release
              + " | "
              + (cells.isEmpty() ? "SETUP FAILED" : String.join(" | ", cells))
              + " |");
    }
  }

  private static ServerProcess startServer(ReleaseBroker broker, Path home) {
    List<String> settings =
        new ArrayList<>(
            List.of(
                "whence.embedded.enabled=false",
                "whence.archive.copy.dirs=" + broker.snapshot(),
                "whence.kafka.indexed.refresh=1s",
                "whence.kafka.unindexed.start=never"));
    for (String source : SOURCES) {
      settings.add("whence.kafka." + source + ".bootstrap=" + broker.bootstrapServers());
      settings.add("whence.kafka." + source + ".request-timeout=20s");
    }
    return ServerProcess.start(Map.of(), home.resolve("whence"), settings.toArray(String[]::new));
  }

  private void checkAll(Client client, MatrixData data) {
    List<Consumer<MatrixReads>> reads =
        List.of(
            MatrixReads::resolve, MatrixReads::window, MatrixReads::offsetTime, MatrixReads::lag);
    for (Consumer<MatrixReads> read : reads) {
      addCell(
          SOURCES,
          source -> {
            read.accept(new MatrixReads(client, source, data));
            return "Yes";
          });
    }
    addCell(SOURCES, source -> new MatrixGroups(client, source, data).commit());
    addCell(SOURCES, source -> new MatrixGroups(client, source, data).reset());
    addCell(List.of("indexed"), source -> new MatrixGroups(client, source, data).listAndDelete());
    addCell(List.of("copy"), source -> new MatrixReads(client, source, data).archive());
    addCell(List.of("indexed"), source -> new MatrixReads(client, source, data).recreation());
  }

  private void addCell(List<String> sources, Check check) {
    Set<String> results = new LinkedHashSet<>();
    for (String source : sources) {
      try {
        results.add(check.run(source));
      } catch (Exception | AssertionError e) {
        failures.add(
            new AssertionError(
                "column " + (cells.size() + 2) + ", source " + source + ": " + e, e));
        results.add("FAILED (" + source + ")");
      }
    }
    cells.add(String.join(", ", results));
  }
}
