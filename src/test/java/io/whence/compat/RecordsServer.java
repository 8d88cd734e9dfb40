package io.whence.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whence.cli.Invocation;
import io.whence.server.ServerProcess;
import io.whence.testkit.KafkaBroker;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The packaged server with the sources that read the contents of records: {@code live} for decoding
 * and replays, and three that index event time.
 */
final class RecordsServer implements AutoCloseable {
  /** The event-time sources. Each indexes the topic {@code by-SOURCE}. */
  static final List<String> EVENT_TIME_SOURCES = List.of("json", "header", "avro");

  private static final Map<String, String> EVENT_TIMES =
      Map.of("json", "value:/at", "header", "header:at,unit=ms", "avro", "value:/at");

  private final Path home;
  private final RecordedRegistry registry;
  private final ServerProcess server;

  RecordsServer(Baseline baseline, Path home, KafkaBroker broker) throws IOException {
    this.home = home;
    registry = new RecordedRegistry(baseline.file("schemas.json"));
    List<String> settings =
        new ArrayList<>(
            List.of(
                "whence.embedded.enabled=false",
                "whence.kafka.live.start=never",
                "whence.kafka.live.writable=true"));
    for (String source : List.of("live", "json", "header", "avro")) {
      String prefix = "whence.kafka." + source;
      settings.add(prefix + ".bootstrap=" + broker.bootstrapServers());
      settings.add(prefix + ".request-timeout=30s");
      if (!source.equals("json")) {
        settings.add(prefix + ".schema-registry.url=" + registry.url());
      }
      if (EVENT_TIMES.containsKey(source)) {
        settings.add(prefix + ".topics=by-" + source);
        settings.add(prefix + ".event-time=" + EVENT_TIMES.get(source));
      }
    }
    server = ServerProcess.start(home.resolve("data"), settings.toArray(String[]::new));
  }

  String address() {
    return "127.0.0.1:" + server.grpcPort();
  }

  String registryUrl() {
    return registry.url();
  }

  /** Runs a CLI command, or an anonymous request in the form of {@link HttpCalls}. */
  CliResult run(String command) {
    return command.startsWith("anonymous ")
        ? new HttpCalls(server, Map.of()).run(command)
        : CliResult.run(server.grpcPort(), command);
  }

  /** Runs a replay, in whose options {@code HOME} stands for the server's directory. */
  void replay(String options, int expectedExitCode) {
    String command = "replay " + options + " --apply --source live --timeout 60s";
    StringWriter output = new StringWriter();
    String[] args = command.replace("HOME", home.toString()).split(" ");
    int exitCode = Invocation.run(address(), output, output, args);
    assertThat(exitCode).as("%s%n%s", command, output).isEqualTo(expectedExitCode);
  }

  /** Waits until every event-time index has reached the end of its topic. */
  void awaitIndexed() {
    for (String source : EVENT_TIME_SOURCES) {
      String lookup = "resolve --source %s --topic by-%<s --max-timestamp".formatted(source);
      await()
          .atMost(Duration.ofMinutes(2))
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofMillis(200))
          .until(() -> run(lookup), result -> result.exitCode() == 0);
    }
  }

  /** Returns the number of records that a source has fetched since startup. */
  long fetchedRecords(String source) {
    return (long) server.metric("whence_kafka_records_total(?=[^}]*source=\"" + source + "\")");
  }

  /** Shuts the server down cleanly. */
  void stop() {
    server.terminate();
    assertThat(server.exitCode()).isZero();
  }

  @Override
  public void close() {
    try (registry) {
      server.close();
    }
  }
}
