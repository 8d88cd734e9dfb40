package io.whence.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs external commands to completion. Thread-safe. */
public final class Command {
  private Command() {}

  /**
   * Runs a command in a directory and returns its standard output and error.
   *
   * @throws IllegalStateException with the output, if the command fails or exceeds the limit
   */
  public static String run(List<String> command, Path directory, Duration limit) {
    try {
      // An unread pipe would block the command, so use a file.
      Path output = Files.createTempFile("command", ".out");
      try {
        return run(command, directory, limit, output);
      } finally {
        Files.delete(output);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while running " + command, e);
    }
  }

  private static String run(List<String> command, Path directory, Duration limit, Path output)
      throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    process.getOutputStream().close();
    if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
      process.destroyForcibly();
      throw new IllegalStateException(
          command + " took longer than " + limit + ":\n" + Files.readString(output));
    }
    if (process.exitValue() != 0) {
      throw new IllegalStateException(
          command + " exited with " + process.exitValue() + ":\n" + Files.readString(output));
    }
    return Files.readString(output);
  }
}
