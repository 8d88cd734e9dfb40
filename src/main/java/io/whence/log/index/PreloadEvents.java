package io.whence.log.index;

import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import java.nio.file.Path;

/**
 * Receives events about timelines and index files. Implementations are thread-safe.
 *
 * <p>A <i>timeline</i> is a segment's exact timestamp-to-offset index.
 */
public interface PreloadEvents {
  PreloadEvents NOOP = new PreloadEvents() {};

  /**
   * Reports the progress of the initial preload, at intervals of about 5%.
   *
   * @param loaded the number of the source's segments that have been loaded
   * @param total the number of the source's segments that startup waits for
   * @param bytes the memory size of the timelines of all sources
   */
  default void progressed(String source, int loaded, int total, long bytes) {}

  /** A timeline was loaded, or replaced with a complete one, after its segment was opened. */
  default void loaded(TopicPartition partition, long baseOffset) {}

  /** A timeline was evicted. */
  default void dropped(TopicPartition partition, long baseOffset) {}

  /** A timeline failed to load, so queries on its segment read the log file instead. */
  default void failed(TopicPartition partition, long baseOffset, WhenceException failure) {}

  /** Missing or corrupt index files were rebuilt from the log. */
  default void rebuilt(Path log) {}
}
