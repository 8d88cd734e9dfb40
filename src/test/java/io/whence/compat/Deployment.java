package io.whence.compat;

import io.whence.server.ServerProcess;
import io.whence.testkit.KafkaBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The packaged server with the sources {@code embedded}, {@code live} (Kafka) and {@code old}
 * (archive).
 */
final class Deployment implements AutoCloseable {
  private final Path home;
  private final Map<Path, Long> modifiedAtStartup = new HashMap<>();
  private final ServerProcess server;

  Deployment(Path home, KafkaBroker broker) throws IOException {
    this.home = home;
    try (Stream<Path> paths = Files.walk(home)) {
      paths
          .filter(
              path ->
                  home.relativize(path).toString().matches("data.*\\.(log|blockindex|timeline)"))

          // Offsets segments roll and compact by wall-clock time.
          .filter(path -> !home.relativize(path).toString().startsWith("data/__consumer_offsets"))
          .forEach(path -> modifiedAtStartup.put(path, path.toFile().lastModified()));
    }
    server =
        ServerProcess.start(
            home.resolve("data"),
            "whence.archive.old.dirs=" + home.resolve("archive"),
            "whence.kafka.live.bootstrap=" + broker.bootstrapServers(),
            "whence.kafka.live.request-timeout=30s",
            "whence.kafka.live.lag-interval=1s",
            // Recorded offsets and request IDs must not expire as the baseline ages.
            "whence.groups.retention=36500d",
            "whence.groups.request-window=36500d");
  }

  /** Starts the server on an unpacked snapshot. */
  static Deployment restore(Path home, KafkaBroker broker) throws IOException {
    ArchiveCache.rebind(home.resolve("data-cache/old"), home.resolve("archive"));
    return new Deployment(home, broker);
  }

  static KafkaBroker startBroker(Path directory) {
    return KafkaBroker.startOn(
        directory.resolve("logs"),
        directory.resolve("metadata"),
        Map.of("offsets.retention.minutes", String.valueOf(Integer.MAX_VALUE)));
  }

  ServerProcess server() {
    return server;
  }

  CliResult run(String command) {
    return CliResult.run(server.grpcPort(), command);
  }

  /** Returns the number of records fetched from the broker since startup. */
  long fetchedRecords() {
    return (long) server.metric("whence_kafka_records_total");
  }

  /** Returns the segment and index files that the server has neither rewritten nor deleted. */
  List<String> reusedFiles() {
    return modifiedAtStartup.entrySet().stream()
        .filter(file -> file.getKey().toFile().lastModified() == file.getValue())
        .map(file -> home.relativize(file.getKey()).toString())
        .map(name -> name.replaceFirst("/old/[^/]+/", "/old/*/"))
        .sorted()
        .toList();
  }

  @Override
  public void close() {
    server.close();
  }
}
