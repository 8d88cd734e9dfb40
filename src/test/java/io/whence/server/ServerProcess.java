package io.whence.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.whence.testkit.ClassArchive;
import io.whence.testkit.Directories;
import io.whence.testkit.ShortLivedJvm;
import io.whence.testkit.Signals;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;

/**
 * The packaged server in a child process, on free loopback ports. It is killed on close, or when
 * this JVM exits.
 */
public final class ServerProcess implements AutoCloseable {
  private static final Path JAR =
      Path.of(System.getProperty("whence.jar", "target/quarkus-app/quarkus-run.jar"))
          .toAbsolutePath();
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private static final List<String> JVM_OPTIONS =
      ShortLivedJvm.options(
          "-Xmx128m",
          // On a busy machine, blocked-thread warnings would otherwise pollute the checked logs.
          "-Dquarkus.vertx.max-event-loop-execute-time=60s",
          "-XX:+ExitOnOutOfMemoryError");

  /** Shared, because each client starts its own threads and tests poll often. */
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private final Process process;
  private final Path log;
  private final Thread hook;

  private ServerProcess(Process process, Path log) {
    this.process = process;
    this.log = log;
    this.hook = new Thread(process::destroyForcibly);
    Runtime.getRuntime().addShutdownHook(hook);
  }

  /** Starts a server; returns before it is ready. */
  static ServerProcess launch(Path data, String... settings) {
    return launch(List.of(), data, settings);
  }

  /** Starts a server with JVM options that override the defaults; returns before it is ready. */
  public static ServerProcess launch(List<String> jvmOptions, Path data, String... settings) {
    String version = String.valueOf(JAR.toFile().lastModified());
    List<String> options =
        new ArrayList<>(ClassArchive.options("server", version, ServerProcess::dumpClasses));
    options.add("-Dwhence.preload.warm-up=0s"); // It would keep both cores busy for ten seconds.
    options.addAll(jvmOptions);
    return launch(JAR, options, Map.of(), data, settings);
  }

  /** Starts another build of the server, such as an earlier release; returns before it is ready. */
  public static ServerProcess launchJar(
      Path jar, List<String> jvmOptions, Path data, String... settings) {
    return launch(jar, jvmOptions, Map.of(), data, settings);
  }

  private static void dumpClasses(Path archive) {
    List<String> options = List.of("-XX:ArchiveClassesAtExit=" + archive);
    try (ServerProcess server =
        awaitLog(" ready: ", launch(JAR, options, Map.of(), archive.resolveSibling("data")))) {
      server.terminate();
      assertThat(server.exitCode()).as(server.log()).isZero();
    }
  }

  private static ServerProcess launch(
      Path jar,
      List<String> options,
      Map<String, String> environment,
      Path data,
      String... settings) {
    Path home = Directories.temporary("whence-process");
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(JVM_OPTIONS);
    command.addAll(options);
    // Later settings override these.
    command.addAll(List.of("-Dwhence.grpc.port=0", "-Dwhence.http.port=0"));
    command.add("-Dwhence.data=" + data);
    Arrays.stream(settings).map(setting -> "-D" + setting).forEach(command::add);
    command.addAll(List.of("-jar", jar.toString()));
    Path log = home.resolve("server.log");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(home.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    builder
        .environment()
        .keySet()
        .removeIf(name -> name.startsWith("WHENCE_") || name.startsWith("OTEL_"));
    builder.environment().putAll(environment);
    try {
      return new ServerProcess(builder.start(), log);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Starts a server and waits until it is ready. */
  public static ServerProcess start(Path data, String... settings) {
    return awaitLog(" ready: ", launch(data, settings));
  }

  static ServerProcess startWith(List<String> jvmOptions, Path data, String... settings) {
    return awaitLog(" ready: ", launch(jvmOptions, data, settings));
  }

  /** Starts a server with additional environment variables and waits until it is ready. */
  public static ServerProcess start(
      Map<String, String> environment, Path data, String... settings) {
    return awaitLog(" ready: ", launch(JAR, List.of(), environment, data, settings));
  }

  /**
   * Starts a server and waits until it has opened its sources and logged that it is not ready yet.
   */
  static ServerProcess startUnready(Path data, String... settings) {
    return awaitLog(" not ready yet: ", launch(data, settings));
  }

  private static ServerProcess awaitLog(String line, ServerProcess server) {
    try {
      Awaitility.await()
          .pollInterval(Duration.ofMillis(20))
          .atMost(LIMIT)
          .failFast(
              () -> assertThat(server.process.isAlive()).as("ended:%n%s", server.log()).isTrue())
          .until(() -> server.log().contains(line) && server.log().contains("Listening on: "));
      return server;
    } catch (RuntimeException e) {
      server.close();
      throw e;
    }
  }

  /** Asserts that startup fails with exit code 1, and returns the output. */
  static String startupFailure(Path data, String... settings) {
    try (ServerProcess server = launch(data, settings)) {
      assertThat(server.exitCode()).as(server.log()).isEqualTo(1);
      return server.log();
    }
  }

  /** Opens a client and waits for the health status SERVING. */
  Client client() {
    return new Client(grpcPort());
  }

  /** Opens a client without waiting for readiness. */
  Client clientWithoutHealthWait() {
    return Client.impatient(grpcPort());
  }

  public int grpcPort() {
    return port("gRPC listens: address=127\\.0\\.0\\.1:(\\d+)");
  }

  private int port(String pattern) {
    Matcher matcher = Pattern.compile(pattern).matcher(log());
    assertThat(matcher.find()).as(log()).isTrue();
    return Integer.parseInt(matcher.group(1));
  }

  public HttpResponse<String> get(String path) {
    return send(path, HttpRequest.newBuilder().timeout(Duration.ofSeconds(10)), UTF_8);
  }

  /** Sends a request to a path on the server's HTTP port, and decodes the response. */
  public HttpResponse<String> send(String path, HttpRequest.Builder builder, Charset charset) {
    int port = port("Listening on: http://127\\.0\\.0\\.1:(\\d+)");
    HttpRequest request = builder.uri(URI.create("http://127.0.0.1:" + port + path)).build();
    try {
      return HTTP.send(request, HttpResponse.BodyHandlers.ofString(charset));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  /** Returns the sum of all series that match a regular expression. */
  public double metric(String pattern) {
    Matcher matcher =
        Pattern.compile("(?m)^" + pattern + "(?:\\{[^}]*})? (\\S+)$")
            .matcher(get("/q/metrics").body());
    double sum = 0;
    int found = 0;
    while (matcher.find()) {
      sum += Double.parseDouble(matcher.group(1));
      found++;
    }
    assertThat(found).as(pattern).isPositive();
    return sum;
  }

  /** Returns the standard output and error so far. */
  public String log() {
    try {
      return Files.readString(log);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Sends a signal, named without SIG. */
  public void signal(String name) {
    Signals.send(process, name);
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  /** Sends SIGTERM. */
  public void terminate() {
    process.destroy();
  }

  /** Waits for the process to exit. */
  public int exitCode() {
    try {
      assertThat(process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)).as(log()).isTrue();
      return process.exitValue();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  /** Sends SIGKILL and waits for the exit. */
  public void kill() {
    process.destroyForcibly();
    exitCode();
  }

  @Override
  public void close() {
    if (process.isAlive()) {
      kill();
    }
    Directories.delete(log.getParent());
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      return; // The JVM is already shutting down.
    }
  }
}
