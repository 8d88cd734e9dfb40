package io.whence.log.segment;

import io.whence.log.file.LogEvents;
import io.whence.log.file.SegmentFile;
import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import java.io.IOException;
import java.nio.file.Path;

/** The location, settings and environment of one writable log. Immutable. */
public record LogContext(
    Path directory, TopicPartition partition, LogConfig config, LogEnvironment environment) {
  public long nowMs() {
    return environment.clock().millis();
  }

  public LogEvents events() {
    return environment.events();
  }

  public void warn(String warning) {
    events().warned(partition, warning);
  }

  public SegmentFile writableFile(Path path) {
    return new SegmentFile(path, true, environment.disk(), events());
  }

  /**
   * Marks a segment as deleted by renaming its file, and deletes the file later, once readers of
   * older snapshots have finished.
   */
  public void deleteLater(LogSegment segment) throws IOException {
    environment.deleter().deleteLater(segment.markDeleted());
  }

  /**
   * Seals a segment (fsyncs it and writes its index files) and releases its block index, the sparse
   * index of file positions, from memory. A failure is only logged as a warning, because indexes
   * can be rebuilt from the log.
   *
   * @return whether the block index was released
   */
  public boolean seal(LogSegment segment) {
    try {
      segment.seal();
      return segment.releaseBlockIndex(environment.memory());
    } catch (IOException e) {
      warn("could not write indexes: " + e);
      return false;
    }
  }

  /**
   * Returns the error for a write after shutdown ({@code DRAINING}) or topic deletion ({@code
   * STALE_TOPIC}).
   */
  public WhenceException closedError(ErrorReason reason) {
    String cause =
        reason == ErrorReason.DRAINING ? "the server is shutting down" : "the topic was deleted";
    String message = partition + ": the log is closed because " + cause + "; nothing was written";
    return WhenceException.of(reason, message, "topic", partition.topic());
  }
}
