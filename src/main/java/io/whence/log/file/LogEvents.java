package io.whence.log.file;

import io.whence.model.TopicPartition;
import java.nio.file.Path;

/** A listener for log events. Called under the log's lock, so it must not block. */
public interface LogEvents {
  LogEvents NOOP = new LogEvents() {};

  /** Called after an fsync has made {@code batchCount} batches durable. */
  default void flushed(TopicPartition partition, int batchCount, long nanos) {}

  default void rolled(TopicPartition partition, long baseOffset) {}

  /** Called before an oversized segment of an earlier release is split and indexed again. */
  default void splitting(TopicPartition partition, long baseOffset, long sizeBytes) {}

  /** Called after the log start offset has advanced. */
  default void trimmed(TopicPartition partition, long logStartOffset, String reason) {}

  /**
   * Called when retention cannot delete a segment because it contains a timestamp in the future.
   */
  default void retentionBlocked(TopicPartition partition, long baseOffset, long timestampMs) {}

  /** Reports a warning, such as a repair during recovery or detected corruption. */
  default void warned(TopicPartition partition, String warning) {}

  /**
   * Called when a reader finds corruption in a .log file that was intact when opened. Reported once
   * per file.
   *
   * @param position the byte position in the file
   */
  default void corruptionFound(Path log, long position, String expected, String found) {}
}
