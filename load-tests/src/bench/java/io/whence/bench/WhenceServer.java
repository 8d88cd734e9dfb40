package io.whence.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs the packaged server in a child process on free loopback ports, with a Kafka broker's default
 * heap size. The process is killed on close and when this JVM exits. Thread safety: thread-safe.
 */
public final class WhenceServer implements AutoCloseable {
  private static final Pattern PORT =
      Pattern.compile("gRPC listens: address=127\\.0\\.0\\.1:(\\d+)");
  private static final Pattern HTTP_PORT =
      Pattern.compile("Listening on: http://127\\.0\\.0\\.1:(\\d+)");
  private static final Pattern READY = Pattern.compile(" ready: .*\\bms=(\\d+)");
  private static final long START_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(300);
  private static final int STOP_LIMIT_SECONDS = 60;
  private static final int POLL_MS = 5;

  /** The compiler options of the launcher and the image. */
  private static final List<String> LAUNCHER_OPTIONS =
      List.of("-XX:FreqInlineSize=75", "-XX:InlineSmallCode=1000", "-XX:MaxInlineLevel=9");

  private final Process process;
  private final Path log;
  private final Thread shutdownHook;
  private long startupNanos;

  private WhenceServer(Process process, Path log) {
    this.process = process;
    this.log = log;
    shutdownHook = new Thread(process::destroyForcibly);
    Runtime.getRuntime().addShutdownHook(shutdownHook);
  }

  /**
   * Starts a server and waits until it is ready.
   *
   * @param data the data directory
   * @param settings additional settings, such as {@code whence.limits.calls-in-flight=10}
   */
  public static WhenceServer start(Path data, String... settings) {
    return startWith(Machine.SERVER_OPTIONS, data, settings);
  }

  /** Like {@link #start}, with other JVM options. */
  public static WhenceServer startWith(List<String> jvmOptions, Path data, String... settings) {
    long launchNanos = System.nanoTime();
    WhenceServer server =
        launch(Path.of(System.getProperty("whence.jar")), jvmOptions, Map.of(), data, settings);
    server.awaitStart(launchNanos);
    return server;
  }

  /** Starts a server without waiting for it, and so without measuring {@link #startMs}. */
  public static WhenceServer launch(
      Path jar,
      List<String> jvmOptions,
      Map<String, String> environment,
      Path data,
      String... settings) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(LAUNCHER_OPTIONS);
    command.addAll(jvmOptions);
    command.add("-Dwhence.data=" + data);
    command.addAll(List.of("-Dwhence.grpc.port=0", "-Dwhence.http.port=0"));
    for (String setting : settings) {
      command.add("-D" + setting);
    }
    command.addAll(List.of("-jar", jar.toString()));
    Path log = data.resolveSibling(data.getFileName() + ".log");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(data.toAbsolutePath().getParent().toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("WHENCE_"));
    builder.environment().putAll(environment);
    try {
      return new WhenceServer(builder.start(), log);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void awaitStart(long launchNanos) {
    try {
      while (startupNanos == 0 || !HTTP_PORT.matcher(log()).find()) {
        if (startupNanos == 0 && isReady()) {
          startupNanos = System.nanoTime() - launchNanos;
        }
        requireAlive();
        if (System.nanoTime() - launchNanos > START_LIMIT_NANOS) {
          throw new IllegalStateException("the server is not ready yet:\n" + log());
        }
        process.waitFor(POLL_MS, TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException e) {
      close();
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while the server starts", e);
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  /** Throws with the server's log if it has exited. */
  public void requireAlive() {
    if (!process.isAlive()) {
      throw new IllegalStateException("the server exited:\n" + log());
    }
  }

  /** Returns whether both ports are open. */
  public boolean isListening() {
    String text = log();
    return PORT.matcher(text).find() && HTTP_PORT.matcher(text).find();
  }

  public boolean isReady() {
    return READY.matcher(log()).find();
  }

  /** Returns the gRPC port. */
  public int port() {
    return Integer.parseInt(findInLog(PORT));
  }

  /** Returns the HTTP port, which serves health checks and metrics. */
  public int httpPort() {
    return Integer.parseInt(findInLog(HTTP_PORT));
  }

  /** Returns the time from process start to readiness. */
  public long startMs() {
    return TimeUnit.NANOSECONDS.toMillis(startupNanos);
  }

  public long pid() {
    return process.pid();
  }

  private String findInLog(Pattern pattern) {
    Matcher matcher = pattern.matcher(log());
    if (!matcher.find()) {
      throw new IllegalStateException("the server log does not match " + pattern + ":\n" + log());
    }
    return matcher.group(1);
  }

  private String log() {
    try {
      return Files.readString(log);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Shuts the server down gracefully, so that all data is flushed to disk. */
  public void stop() {
    process.destroy();
    awaitExit();
  }

  /** Kills the server if it is still running. */
  @Override
  public void close() {
    process.destroyForcibly();
    awaitExit();
  }

  private void awaitExit() {
    try {
      if (!process.waitFor(STOP_LIMIT_SECONDS, TimeUnit.SECONDS)) {
        throw new IllegalStateException("the server did not stop:\n" + log());
      }
      Runtime.getRuntime().removeShutdownHook(shutdownHook);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IllegalStateException e) {
      // removeShutdownHook throws during JVM shutdown, which is harmless once the server has
      // exited.
      if (process.isAlive()) {
        throw e;
      }
    }
  }
}
