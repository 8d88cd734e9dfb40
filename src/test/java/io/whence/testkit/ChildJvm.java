package io.whence.testkit;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** A child JVM that exits with this one, even if this one is killed. Thread-safe. */
final class ChildJvm implements AutoCloseable {
  private static final Duration KILL_LIMIT = Duration.ofSeconds(30);
  private static final Path SETSID = Path.of("/usr/bin/setsid");
  private static final Set<ProcessHandle> RUNNING = ConcurrentHashMap.newKeySet();

  static {
    // A paused child cannot notice that its standard input was closed.
    Runtime.getRuntime()
        .addShutdownHook(new Thread(() -> RUNNING.forEach(ProcessHandle::destroyForcibly)));
  }

  private final Process process;

  private ChildJvm(Process process) {
    this.process = process;
    RUNNING.removeIf(child -> !child.isAlive());
    RUNNING.add(process.toHandle());
  }

  /**
   * Starts a main class.
   *
   * @param options options of the JVM
   * @param output where standard output goes; {@code PIPE} for {@link #process()}'s input stream
   * @param log the file to which standard error is appended
   */
  static ChildJvm start(
      String classPath,
      List<String> options,
      String mainClass,
      List<String> args,
      ProcessBuilder.Redirect output,
      Path log) {
    List<String> command = new ArrayList<>();
    // When the shell that started a background build exits, stopped processes in its group get
    // SIGHUP and SIGCONT, which shuts down a paused broker. A separate session prevents that.
    // Benchmarks opt out, because Linux may give each session its own share of the CPU.
    if (Files.isExecutable(SETSID) && !Boolean.getBoolean("test.shared-session")) {
      command.add(SETSID.toString());
    }
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(options);
    command.addAll(List.of("-cp", classPath + File.pathSeparator + ownClasses()));
    command.add(ChildMain.class.getName());
    command.add(mainClass);
    command.addAll(args);
    try {
      return new ChildJvm(
          new ProcessBuilder(command)
              .redirectOutput(output)
              .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
              .start());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Path ownClasses() {
    try {
      return Path.of(ChildJvm.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  Process process() {
    return process;
  }

  /** Returns whether the process exited within the limit. */
  boolean waitFor(Duration limit) {
    try {
      return process.waitFor(limit.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for " + process, e);
    }
  }

  /** Sends SIGTERM and returns whether the process exited within the limit. */
  boolean terminate(Duration limit) {
    // Process.destroy would also close the child's standard input, which halts it immediately.
    process.toHandle().destroy();
    return waitFor(limit);
  }

  /** Sends SIGKILL and waits for the exit. */
  void kill() {
    // Process.destroyForcibly would also close its output pipe and lose the last lines.
    process.toHandle().destroyForcibly();
    if (!waitFor(KILL_LIMIT)) {
      throw new IllegalStateException(process + " survived SIGKILL");
    }
  }

  /** Sends a signal, named without SIG. */
  void signal(String name) {
    Signals.send(process, name);
  }

  @Override
  public void close() {
    kill();
  }
}
