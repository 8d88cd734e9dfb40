package io.whence.cli.demo;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A child process and its temporary directory. When the demo exits, the process is stopped and the
 * directory is deleted. Thread-safe.
 */
final class DemoProcess implements AutoCloseable {
  private static final long START_TIMEOUT_SECONDS = 180;
  private static final long STOP_TIMEOUT_SECONDS = 15;
  private static final long POLL_MS = 50;
  private static final int LOG_LINES_SHOWN = 30;

  private final Path directory;

  // Guarded by this, because the shutdown hook may run during startup.
  private Optional<Process> process = Optional.empty();
  private boolean finished;

  private DemoProcess(Path directory) {
    this.directory = directory;
  }

  static DemoProcess prepare() throws IOException {
    DemoProcess child = new DemoProcess(Files.createTempDirectory("whence-demo-"));
    Runtime.getRuntime().addShutdownHook(new Thread(child::close, "demo-clean-up"));
    return child;
  }

  /** Starts a command. The previous command, if any, must have exited. */
  synchronized void start(List<String> command) throws IOException {
    if (finished) {
      throw new IOException("interrupted");
    }
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().put("WHENCE_SKIP_BUILD", "1");
    builder.redirectErrorStream(true).redirectOutput(directory.resolve("server.log").toFile());
    Process started = builder.start();
    process = Optional.of(started);
    started.getOutputStream().close();
  }

  /** Runs a command to completion. */
  void run(String name, List<String> command) throws IOException, InterruptedException {
    start(command);
    if (currentProcess().waitFor() != 0) {
      throw new IOException(name + " failed\n" + logTail());
    }
  }

  void awaitReady(String name, BooleanSupplier isReady) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_TIMEOUT_SECONDS);
    while (!isReady.getAsBoolean()) {
      if (currentProcess().waitFor(POLL_MS, TimeUnit.MILLISECONDS)) {
        throw new IOException(
            name + " exited with code " + currentProcess().exitValue() + "\n" + logTail());
      }
      if (System.nanoTime() - deadline > 0) {
        throw new IOException(
            name + " did not become ready within " + START_TIMEOUT_SECONDS + "s\n" + logTail());
      }
    }
  }

  void kill() throws InterruptedException {
    currentProcess().destroyForcibly().waitFor();
  }

  synchronized long pid() {
    return process.orElseThrow().pid();
  }

  Path directory() {
    return directory;
  }

  synchronized boolean isFinished() {
    return finished;
  }

  /** Leaves the process running and keeps its directory. */
  synchronized void keep() {
    finished = true;
  }

  @Override
  public synchronized void close() {
    if (finished) {
      return;
    }
    finished = true;
    process.ifPresent(DemoProcess::terminate);
    remove(directory);
  }

  private static void terminate(Process process) {
    process.destroy();
    try {
      if (!process.waitFor(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        process.destroyForcibly().waitFor(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS);
      }
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }

  private synchronized Process currentProcess() {
    return process.orElseThrow();
  }

  private static void remove(Path directory) {
    try {
      Files.walkFileTree(directory, new DeletingVisitor());
    } catch (IOException e) {
      // The demo has finished, and a leftover temporary directory is harmless.
    }
  }

  private String logTail() throws IOException {
    List<String> lines =
        new String(Files.readAllBytes(directory.resolve("server.log")), StandardCharsets.UTF_8)
            .lines()
            .toList();
    return String.join(
        "\n", lines.subList(Math.max(0, lines.size() - LOG_LINES_SHOWN), lines.size()));
  }

  private static final class DeletingVisitor extends SimpleFileVisitor<Path> {
    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
      Files.deleteIfExists(file);
      return FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult visitFileFailed(Path file, IOException failure) {
      return FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult postVisitDirectory(Path directory, @Nullable IOException failure)
        throws IOException {
      Files.deleteIfExists(directory);
      return FileVisitResult.CONTINUE;
    }
  }
}
