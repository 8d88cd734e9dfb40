package io.whence.log.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The file whose existence shows that a log directory was fully flushed at the last shutdown. It
 * must be deleted before anything in the directory changes. Not thread-safe.
 */
public final class CleanShutdownMarker {
  public static final String FILE_NAME = ".kafka_cleanshutdown";

  // Broker epoch -1 means "unknown", so a Kafka broker will not mistake this marker for its own.
  private static final String CONTENT = "{\"version\":0,\"brokerEpoch\":-1}";

  private final AtomicFile file;

  /** Creates a handle without accessing the file. */
  public CleanShutdownMarker(Path logDirectory) {
    file = new AtomicFile(logDirectory.resolve(FILE_NAME));
  }

  /** Returns whether the last shutdown was clean. */
  public boolean exists() {
    return Files.exists(file.path());
  }

  /** Durably records a clean shutdown. */
  public void write() throws IOException {
    file.writeText(CONTENT);
  }

  /** Durably deletes the marker, if it exists. */
  public void delete() throws IOException {
    file.delete();
  }
}
