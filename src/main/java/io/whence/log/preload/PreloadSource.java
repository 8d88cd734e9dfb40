package io.whence.log.preload;

import io.whence.log.LogSnapshot;
import io.whence.model.TopicPartition;
import java.util.List;

/** A source whose timelines are preloaded. Implementations are thread-safe. */
public interface PreloadSource {
  String name();

  List<Log> preloadedLogs();

  /**
   * A log.
   *
   * @param partition the partition
   * @param snapshot the log
   * @param headLoaded is to be called when a timeline was loaded: if it is that of the segment that
   *     the log begins in the middle of, it is made to begin there
   */
  record Log(TopicPartition partition, LogSnapshot snapshot, Runnable headLoaded) {}
}
