package io.whence.testkit;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Runs a test main class in a child JVM, collects its output, and kills it with SIGKILL. Each
 * complete line reports an operation that the child has finished. Not thread-safe.
 *
 * <pre>{@code
 * KillHarness harness = new KillHarness(Writer.class, List.of(dir.toString()), dir.resolve("err"));
 * for (int round = 0; round < 200; round++) {
 *   Duration after = Duration.ofNanos(random.nextLong(Duration.ofMillis(300).toNanos()));
 *   KillHarness.Round killed = harness.killAfterFirstLine(after);
 *   // Everything in killed.lines() must be found on disk.
 * }
 * }</pre>
 */
public final class KillHarness {
  private static final Duration FIRST_LINE_LIMIT = Duration.ofSeconds(60);

  /** The child is too short-lived to repay C2 compilation. */
  private static final List<String> JVM_OPTIONS = ShortLivedJvm.options("-Xmx256m");

  private final Class<?> mainClass;
  private final List<String> args;
  private final Path errorFile;

  /**
   * Creates a harness.
   *
   * @param mainClass prints one line after each completed operation
   * @param errorFile receives the standard error of all rounds
   */
  public KillHarness(Class<?> mainClass, List<String> args, Path errorFile) {
    this.mainClass = mainClass;
    this.args = List.copyOf(args);
    this.errorFile = errorFile;
  }

  /**
   * One run of the child.
   *
   * @param lines the complete lines that it printed
   * @param killed false if it exited by itself
   */
  public record Round(List<String> lines, boolean killed) {
    public Round {
      lines = List.copyOf(lines);
    }
  }

  /**
   * Starts the child, and kills it {@code delay} after its first line.
   *
   * @throws IllegalStateException with its standard error, if it fails
   */
  public Round killAfterFirstLine(Duration delay) {
    return killAfterLines(1, delay);
  }

  /**
   * Starts the child, and kills it {@code delay} after it has printed {@code lineCount} lines.
   *
   * @throws IllegalStateException with its standard error, if it fails or is silent for a minute
   */
  public Round killAfterLines(int lineCount, Duration delay) {
    try (ChildJvm child = start()) {
      LineReader reader = LineReader.to(child.process().getInputStream());
      List<String> lines = new ArrayList<>();
      boolean atEof = false;
      while (!atEof && lines.size() < lineCount) {
        Optional<String> line = reader.next(FIRST_LINE_LIMIT);
        line.ifPresent(lines::add);
        atEof = line.isEmpty();
      }
      boolean exited = child.waitFor(atEof ? FIRST_LINE_LIMIT : delay);
      child.kill();
      boolean hasFailed = exited ? child.process().exitValue() != 0 : atEof;
      if (hasFailed) {
        throw new IllegalStateException(mainClass.getName() + " failed:\n" + errors());
      }
      if (!atEof) {
        reader.drainTo(lines);
      }
      return new Round(lines, !exited);
    }
  }

  private ChildJvm start() {
    return ChildJvm.start(
        System.getProperty("java.class.path"),
        JVM_OPTIONS,
        mainClass.getName(),
        args,
        ProcessBuilder.Redirect.PIPE,
        errorFile);
  }

  private String errors() {
    try {
      return Files.exists(errorFile) ? Files.readString(errorFile) : "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Reads complete lines on its own thread, so that a full pipe never blocks the child. An empty
   * value marks EOF.
   */
  private record LineReader(BlockingQueue<Optional<String>> lines) {
    static LineReader to(InputStream output) {
      LineReader reader = new LineReader(new LinkedBlockingQueue<>());
      Thread thread = new Thread(() -> reader.readAll(output), "child-listener");
      thread.setDaemon(true);
      thread.start();
      return reader;
    }

    private void readAll(InputStream output) {
      ByteArrayOutputStream line = new ByteArrayOutputStream();
      try (InputStream in = new BufferedInputStream(output)) {
        for (int b = in.read(); b >= 0; b = in.read()) {
          if (b == '\n') {
            lines.add(Optional.of(line.toString(StandardCharsets.UTF_8)));
            line.reset();
          } else {
            line.write(b);
          }
        }
      } catch (IOException e) {
        // The pipe of a killed process may break instead of ending.
      } finally {
        lines.add(Optional.empty());
      }
    }

    /** Returns the next line, or empty at EOF or after the limit. */
    Optional<String> next(Duration limit) {
      try {
        Optional<String> line = lines.poll(limit.toNanos(), TimeUnit.NANOSECONDS);
        return line == null ? Optional.empty() : line;
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("interrupted while listening to a child", e);
      }
    }

    /** Adds the remaining lines. The child must have exited. */
    void drainTo(List<String> target) {
      for (Optional<String> line = next(FIRST_LINE_LIMIT);
          line.isPresent();
          line = next(FIRST_LINE_LIMIT)) {
        target.add(line.get());
      }
    }
  }
}
