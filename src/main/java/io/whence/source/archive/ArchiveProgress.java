package io.whence.source.archive;

import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;

/**
 * A listener for the progress of loading an archive (a broker's log directories, opened read-only).
 * Implementations must be thread-safe.
 */
public interface ArchiveProgress {
  ArchiveProgress NOOP = new ArchiveProgress() {};

  default void started(String source, int partitionCount) {}

  /**
   * A partition has finished loading.
   *
   * @param loadedCount the number of partitions finished so far, including this one and failed ones
   */
  default void loaded(TopicPartition partition, int loadedCount, int partitionCount) {}

  /** A partition could not be loaded; the others are still served. */
  default void failed(TopicPartition partition, WhenceException failure) {}

  /** All partitions are loaded or have failed; the source is ready. */
  default void finished(String source, int partitionCount, long elapsedMs) {}
}
