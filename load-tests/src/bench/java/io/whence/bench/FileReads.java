package io.whence.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Uses strace to list the files that a process opens, maps or reads by position, with one entry per
 * system call. Socket reads use other system calls and do not appear. Thread safety: thread-safe.
 */
public final class FileReads {
  private static final String CALLS = "trace=openat,pread64,preadv,preadv2,mmap";

  /** Matches a quoted path, or a file descriptor's path in angle brackets. */
  private static final Pattern FILE = Pattern.compile("(?:\"|\\d<)(/[^\">]*)[\">]");

  /** Pseudo-files, which the JVM reads to check the available memory. */
  private static final List<String> IGNORED_PREFIXES = List.of("/proc/", "/sys/", "/dev/");

  private static final long ATTACH_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(20);
  private static final int EXIT_TIMEOUT_SECONDS = 20;

  private FileReads() {}

  /**
   * Traces a process while an action runs.
   *
   * @return the paths, or empty if strace is missing or not permitted to attach
   */
  public static Optional<List<String>> during(long pid, Callable<?> action) throws Exception {
    Path output = Files.createTempFile("strace", ".out");
    try {
      Process strace = start(pid, output);
      try {
        if (!awaitAttached(pid, strace)) {
          return Optional.empty();
        }
        action.call();
      } finally {
        // SIGTERM lets strace detach from the process.
        strace.destroy();
        strace.waitFor(EXIT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
      }
      return Optional.of(files(Files.readAllLines(output)));
    } catch (IOException e) {
      Machine.progress("strace: " + e.getMessage());
      return Optional.empty();
    } finally {
      Files.deleteIfExists(output);
    }
  }

  private static List<String> files(List<String> lines) {
    List<String> files = new ArrayList<>();
    for (String line : lines) {
      Matcher file = FILE.matcher(line);
      if (file.find() && IGNORED_PREFIXES.stream().noneMatch(file.group(1)::startsWith)) {
        files.add(file.group(1));
      }
    }
    return files;
  }

  private static Process start(long pid, Path output) throws IOException {
    return new ProcessBuilder(
            List.of(
                "strace", "-f", "-y", "-qq", "-e", CALLS, "-o", output.toString(), "-p", pid + ""))
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .start();
  }

  /** Waits until strace has attached to every thread. Returns false if it exits or times out. */
  private static boolean awaitAttached(long pid, Process strace)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + ATTACH_TIMEOUT_NANOS;
    while (strace.isAlive() && System.nanoTime() < deadline) {
      if (areTraced(Path.of("/proc", String.valueOf(pid), "task"))) {
        return true;
      }
      strace.waitFor(20, TimeUnit.MILLISECONDS);
    }
    return false;
  }

  private static boolean areTraced(Path tasks) throws IOException {
    try (var threads = Files.newDirectoryStream(tasks)) {
      for (Path thread : threads) {
        if (Files.readString(thread.resolve("status")).contains("TracerPid:\t0\n")) {
          return false;
        }
      }
    }
    return true;
  }
}
