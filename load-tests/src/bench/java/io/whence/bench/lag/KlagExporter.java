package io.whence.bench.lag;

import io.whence.testkit.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;

/** A klag-exporter process on a loopback port. It is killed on close and when this JVM exits. */
final class KlagExporter implements AutoCloseable {
  private static final String CONFIG =
      """
      [exporter]
      poll_interval = "%ds"
      staleness_threshold = "10m"
      http_host = "127.0.0.1"
      http_port = %d
      [exporter.timestamp_sampling]
      mode = "%s"
      [[clusters]]
      name = "prod"
      bootstrap_servers = "%s"
      """;

  private final Process process;
  private final int port;
  private final Thread hook;

  private KlagExporter(Process process, int port) {
    this.process = process;
    this.port = port;
    hook = new Thread(process::destroyForcibly);
    Runtime.getRuntime().addShutdownHook(hook);
  }

  /** The mode is {@code rate}, the default estimate, or {@code message}, which fetches records. */
  static KlagExporter start(String program, String bootstrap, String mode) throws IOException {
    int port = FreePorts.next();
    Path config = Files.createTempFile("klag", ".toml");
    Files.writeString(
        config, CONFIG.formatted(Monitor.INTERVAL.toSeconds(), port, mode, bootstrap));
    Process process =
        new ProcessBuilder(program, "--config", config.toString(), "--log-level", "warn")
            .redirectErrorStream(true)
            .redirectOutput(Files.createTempFile("klag", ".log").toFile())
            .start();
    return new KlagExporter(process, port);
  }

  URI metrics() {
    return URI.create("http://127.0.0.1:" + port + "/metrics");
  }

  long pid() {
    return process.pid();
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
    Runtime.getRuntime().removeShutdownHook(hook);
  }
}
