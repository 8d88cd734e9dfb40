package io.whence.log.preload;

import io.whence.log.LogSnapshot;
import io.whence.model.TopicPartition;
import java.util.List;
import java.util.function.IntPredicate;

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
   * @param shrink deletes up to the given number of the oldest segments if their records are also
   *     available elsewhere, and returns whether it did
   */
  record Log(TopicPartition partition, LogSnapshot snapshot, IntPredicate shrink) {
    /** Describes a log that must keep all its segments. */
    public Log(TopicPartition partition, LogSnapshot snapshot) {
      this(partition, snapshot, count -> false);
    }
  }
}
