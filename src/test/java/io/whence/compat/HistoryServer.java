package io.whence.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whence.server.ServerProcess;
import io.whence.testkit.KafkaBroker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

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

  HistoryServer(Path home, KafkaBroker broker, String indexMemory) {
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
