package io.whence.log.index;

import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import java.nio.file.Path;

/**
 * A listener that is notified when {@linkplain io.whence.timeline.SegmentTimeline timelines} are
 * loaded into memory (preloaded) or evicted, and when index files are rebuilt. Implementations are
 * thread-safe.
 */
public interface PreloadEvents {
  PreloadEvents NOOP = new PreloadEvents() {};

  /**
   * Reports the progress of the initial preload, at intervals of about 5%.
   *
   * @param source the name of the data source, such as a Kafka cluster
   * @param loaded the number of the source's segments whose timelines have been loaded
   * @param total the number of the source's segments whose timelines must be loaded during startup
   * @param bytes the memory size of the timelines of all sources
   */
  default void onProgress(String source, int loaded, int total, long bytes) {}

  /** Called when the timeline of an already open segment has been loaded. */
  default void onLoaded(TopicPartition partition, long baseOffset) {}

  /** Called when a timeline has been evicted from memory. */
  default void onEvicted(TopicPartition partition, long baseOffset) {}

  /**
   * Called when a timeline's file could not be rebuilt. Queries on its segment then read the log
   * file instead.
   */
  default void onLoadFailed(TopicPartition partition, long baseOffset, WhenceException failure) {}

  /** Called when missing or corrupt index files have been rebuilt from the log. */
  default void onIndexRebuilt(Path log) {}

  /**
   * Called before the first timeline file of an earlier release is converted, and with 0 after the
   * last one.
   */
  default void onConverting(int remainingFiles) {}

  /** Called when the segment summaries exceed their limit, after any replicas were shortened. */
  default void onTooManySegments(int shrunkPartitions, long summaryLimitBytes) {}
}
