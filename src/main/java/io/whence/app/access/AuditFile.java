package io.whence.app.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.InstantSource;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Locale;
import java.util.function.Consumer;
import org.jboss.logging.Logger;

/**
 * Adds a timestamp to each audit event and appends it to a JSON Lines file. The file is opened for
 * each event, so it can be rotated by renaming. Thread-safe.
 */
final class AuditFile implements Consumer<String> {
  private static final Logger LOG = Logger.getLogger("io.whence.access");
  private static final DateTimeFormatter TIME =
      new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

  private final Path path;
  private final InstantSource clock;
  private final Consumer<String> onWriteFailure;

  @GuardedBy("this")
  private boolean failing;

  private AuditFile(Path path, InstantSource clock, Consumer<String> onWriteFailure) {
    this.path = path;
    this.clock = clock;
    this.onWriteFailure = onWriteFailure;
  }

  /**
   * Creates the file if needed. {@code onWriteFailure} receives the events that cannot be written.
   */
  static AuditFile open(Path path, InstantSource clock, Consumer<String> onWriteFailure)
      throws IOException {
    new FileOutputStream(path.toFile(), true).close();
    return new AuditFile(path, clock, onWriteFailure);
  }

  /** Appends an event, which must be a JSON object with at least one field. */
  @Override
  public synchronized void accept(String event) {
    String line = "{\"time\":\"" + TIME.format(clock.instant()) + "\"," + event.substring(1);
    // A FileOutputStream, unlike a FileChannel, also works on an interrupted thread.
    try (OutputStream out = new FileOutputStream(path.toFile(), true)) {
      // A failed write may have left a partial line, so start this event on a new line.
      String separator = failing && path.toFile().length() > 0 ? "\n" : "";
      out.write((separator + line + "\n").getBytes(UTF_8));
      failing = false;
    } catch (IOException e) {
      if (!failing) {
        LOG.errorf(
            "cannot write the audit file; writing audit events to the server log instead: %s",
            e.getMessage());
      }
      failing = true;
      onWriteFailure.accept(line);
    }
  }
}
