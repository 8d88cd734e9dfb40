package io.whence.log.preload;

import io.whence.log.LogSnapshot;
import io.whence.model.TopicPartition;
import java.util.List;

/**
 * A source of topics, such as a Kafka cluster, whose {@linkplain io.whence.timeline.SegmentTimeline
 * timelines} are loaded into memory in advance. Implementations are thread-safe.
 */
public interface PreloadSource {
  String name();

  List<Log> preloadedLogs();

  /**
   * A partition's log.
   *
   * @param trimFirstTimeline a callback that runs after each timeline load and trims the first
   *     segment's timeline to the log start offset
   */
  record Log(TopicPartition partition, LogSnapshot snapshot, Runnable trimFirstTimeline) {}
}
