package io.whence.log.preload;

import io.whence.log.LogSnapshot;
import io.whence.model.TopicPartition;
import java.util.List;

/** A source whose timelines are preloaded. Implementations are thread-safe. */
public interface PreloadSource {
  String name();

  List<Log> preloadedLogs();

  /**
   * A partition's log.
   *
   * @param headLoaded run after each load; trims the first timeline to the log start
   */
  record Log(TopicPartition partition, LogSnapshot snapshot, Runnable headLoaded) {}
}
