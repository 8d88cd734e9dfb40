package io.whence.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whence.log.index.OutdatedFiles;
import io.whence.server.ServerProcess;
import io.whence.testkit.KafkaBroker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The packaged server with the sources {@code embedded} and {@code live} (Kafka), which both have
 * the topic of {@link HistoryWorkload}.
 */
final class HistoryServer implements AutoCloseable {
  /** So little that segments are sealed at the minimum size, and most timelines stay on disk. */
  static final String SMALL_MEMORY = "64K";

  /** Enough for every timeline. */
  static final String LARGE_MEMORY = "32M";

  private static final String LATEST =
      "anonymous whence.v1.ResolverService/ResolveTimestamp {'source':'live','localOnly':true,"
          + "'queries':[{'topic':'history','position':{'latest':{}}}]}";

  private final ServerProcess server;
  private final HttpCalls http;
  private final Path home;

  HistoryServer(Path home, KafkaBroker broker, String indexMemory) {
    this.home = home;
    server =
        ServerProcess.start(
            home.resolve("data"),
            "whence.kafka.live.bootstrap=" + broker.bootstrapServers(),
            "whence.kafka.live.request-timeout=30s",
            "whence.preload.memory=" + indexMemory);
    http = new HttpCalls(server, Map.of());
  }

  HttpCalls http() {
    return http;
  }

  /** Waits until every replica has reached the end of its partition. */
  void awaitIndexed() {
    await()
        .atMost(Duration.ofMinutes(2))
        .pollDelay(Duration.ZERO)
        .until(() -> http.run(LATEST), result -> result.exitCode() == 200);
  }

  /** Waits for the conversion of the sealed segments, none of whose files may count as corrupt. */
  void awaitConverted() {
    await()
        .atMost(Duration.ofMinutes(2))
        // A temporary file can vanish while the directory is listed.
        .ignoreExceptionsInstanceOf(UncheckedIOException.class)
        .until(
            () ->
                server.metric("whence_preload_pending_rebuilds") == 0
                    && outdatedCommittedFiles() == 0);
    assertThat(server.metric("whence_preload_rebuilds_total")).isZero();
    assertThat(server.metric("whence_preload_failures_total")).isZero();
  }

  /** Only sealed segments have these files, so all of them are converted. */
  private long outdatedCommittedFiles() throws IOException {
    long count = 0;
    try (Stream<Path> files =
        Files.find(
            home,
            Integer.MAX_VALUE,
            (file, attributes) -> file.toString().endsWith(".committed"))) {
      for (Path file : files.toList()) {
        count += OutdatedFiles.versionOf(file) < 3 ? 1 : 0;
      }
    }
    return count;
  }

  /** Returns the number of records fetched from the broker since startup. */
  long fetchedRecords() {
    return (long) server.metric("whence_kafka_records_total");
  }

  /** Shuts the server down cleanly. */
  void stop() {
    server.terminate();
    assertThat(server.exitCode()).isZero();
  }

  @Override
  public void close() {
    server.close();
  }
}
