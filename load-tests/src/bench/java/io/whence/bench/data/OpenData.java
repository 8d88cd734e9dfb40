package io.whence.bench.data;

import io.whence.log.file.LogEvents;
import io.whence.log.index.LogMemory;
import io.whence.source.embedded.EmbeddedOptions;
import io.whence.source.embedded.EmbeddedSource;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

/**
 * A data directory that is open in this JVM. Thread safety: immutable.
 *
 * @param opener loads the logs
 * @param scheduler runs file deletions, which are delayed by a day
 */
public record OpenData(
    EmbeddedSource source, ExecutorService opener, ScheduledExecutorService scheduler)
    implements AutoCloseable {
  /** Opens a directory, creating it if necessary. */
  public static OpenData open(Path data) throws IOException {
    ExecutorService opener =
        Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors() * 2);
    ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();
    try {
      EmbeddedOptions options =
          new EmbeddedOptions(
              data,
              InstantSource.system(),
              Runnable::run,
              opener,
              scheduler,
              Duration.ofDays(1),
              Duration.ofDays(1),
              LogEvents.NOOP,
              LogMemory.defaults());
      return new OpenData(EmbeddedSource.open("load", options), opener, scheduler);
    } catch (IOException | RuntimeException e) {
      opener.shutdownNow();
      scheduler.shutdownNow();
      throw e;
    }
  }

  /** Shuts down cleanly, so that everything is on disk. */
  @Override
  public void close() throws IOException {
    try {
      source.close();
    } finally {
      scheduler.shutdownNow();
      opener.shutdownNow();
    }
  }
}
